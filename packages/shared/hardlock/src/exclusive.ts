import { createHash } from 'node:crypto'
import { readdir, readFile } from 'node:fs/promises'
import { createServer, type Server } from 'node:net'
import { HardlockError } from './errors.ts'

/** Of an abstract socket, behind its first byte. */
const NAME_SIZE = 107
const PIPES = '\\\\.\\pipe\\'
const hasNames = process.platform === 'linux' || process.platform === 'win32'

/**
 * Two programs on one device disturb each other, and the system does not separate them. So a process that
 * opens a device also holds a name in the kernel: an abstract Unix socket. The kernel gives this name only
 * once, and takes it back when the process ends. Nobody can reach it over a network, and nobody needs to
 * connect to it. A second name contains the serial, so that other programs can list the device without a
 * question to it. Windows gets a named pipe instead, which drops every connection. On other systems nothing is held.
 */
export interface Hold {
  /** Says which device it is that is held. */
  tell(serial: string): Promise<void>
  /** Idempotent. */
  release(): Promise<void>
}

/**
 * @param place where the system shows the device
 * @throws {HardlockError} IN_USE
 */
export async function holdDevice(place: string): Promise<Hold> {
  if (!hasNames) return { tell: async () => undefined, release: async () => undefined }
  const name = nameOf(place)
  const servers = [
    await take(name).catch((cause: unknown) => {
      const text = `${place} is used by another program, or this one still waits for its answer`
      throw new HardlockError('IN_USE', text, { cause })
    }),
  ]
  let isReleased = false
  const release = async () => {
    isReleased = true
    await Promise.all(
      servers.splice(0).map((server) => new Promise<void>((resolve) => server.close(() => resolve()))),
    )
  }
  return {
    async tell(serial) {
      servers.push(await take(`${name}=${serial}`))
      // Whoever opened the device gave up meanwhile.
      if (isReleased) await release()
    },
    release,
  }
}

/**
 * The serial of the device that another process has open there. Undefined: no process has it open, or it has
 * not published the serial yet.
 */
export async function heldSerial(place: string): Promise<string | undefined> {
  if (!hasNames) return undefined
  const names =
    process.platform === 'linux'
      ? await readFile('/proc/net/unix', 'utf8')
      : (await readdir(PIPES).catch(() => [])).join('\n')
  return new RegExp(`${nameOf(place)}=([^=\\s]+)`).exec(names)?.[1]
}

function nameOf(place: string): string {
  return `tranca-hardlock-${createHash('sha256').update(place).digest('hex').slice(0, 24)}`
}

function take(name: string): Promise<Server> {
  const server = createServer((socket) => socket.destroy())
  return new Promise((resolve, reject) => {
    server.once('error', reject)
    // The name fills the whole socket address, so that it does not depend on how Node pads a shorter name.
    const path = process.platform === 'linux' ? `\0${name.padEnd(NAME_SIZE, '=')}` : PIPES + name
    server.listen(path, () => resolve(server.unref()))
  })
}
