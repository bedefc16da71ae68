import { open, stat } from 'node:fs/promises'
import { connect } from 'node:net'
import { HardlockError } from '../errors.ts'
import { limits } from '../limits.ts'
import { say } from '../texts.ts'
import { openTbs } from './tbs.ts'
import type { TpmTransport } from './wire.ts'

/** The TPM of this machine: Linux has a device for it, and Windows a service. */
export const MACHINE_TPM = '/dev/tpmrm0'

const HEAD_SIZE = 10

/**
 * Opens a TPM by its path: the kernel's device (`/dev/tpmrm0`), which takes one command with a write and gives one
 * answer with a read; or the Unix socket of a TPM in software. On Windows, `MACHINE_TPM` means the TPM Base Services,
 * so that one configuration fits both systems.
 *
 * @throws {HardlockError} NOT_FOUND, NO_PERMISSION
 */
export async function openTpm(path: string): Promise<TpmTransport> {
  if (process.platform === 'win32' && path === MACHINE_TPM) return openTbs()
  try {
    return await ((await stat(path)).isCharacterDevice() ? openDevice(path) : openSocket(path))
  } catch (cause) {
    const { code } = cause as NodeJS.ErrnoException
    if (code === 'EACCES' || code === 'EPERM') {
      throw new HardlockError('NO_PERMISSION', say('cannotOpen', { path }), { cause })
    }
    if (code === 'EBUSY') throw new HardlockError('IN_USE', say('inUse', { path }), { cause })
    throw new HardlockError('NOT_FOUND', say('noTpm', { path }), { cause })
  }
}

async function openDevice(path: string): Promise<TpmTransport> {
  const file = await open(path, 'r+')
  return {
    async exchange(command) {
      try {
        await file.write(command)
        const { bytesRead, buffer } = await file.read(Buffer.alloc(limits.tpmResponseSizeMax))
        return buffer.subarray(0, bytesRead)
      } catch (cause) {
        throw new HardlockError('LOST', say('silent', { path }), { cause })
      }
    },
    close: () => file.close(),
  }
}

async function openSocket(path: string): Promise<TpmTransport> {
  const socket = connect(path)
  await new Promise<void>((resolve, reject) => {
    socket.once('connect', resolve)
    socket.once('error', reject)
  })
  let held = Buffer.alloc(0)
  let waiting: { resolve(answer: Buffer): void; reject(error: HardlockError): void } | undefined
  let lost: HardlockError | undefined
  socket.on('data', (chunk: Buffer) => {
    held = Buffer.concat([held, chunk])
    if (held.length < HEAD_SIZE) return
    const size = held.readUInt32BE(2)
    if (size > limits.tpmResponseSizeMax) return socket.destroy()
    if (held.length < size) return
    const answer = held.subarray(0, size)
    held = held.subarray(size)
    waiting?.resolve(answer)
    waiting = undefined
  })
  socket.on('error', () => undefined)
  socket.on('close', () => {
    lost = new HardlockError('LOST', say('silent', { path }))
    waiting?.reject(lost)
  })
  return {
    exchange(command) {
      if (lost) return Promise.reject(lost)
      return new Promise((resolve, reject) => {
        waiting = { resolve, reject }
        socket.write(command)
      })
    },
    async close() {
      socket.destroy()
    },
  }
}
