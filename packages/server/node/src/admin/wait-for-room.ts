import { existsSync } from 'node:fs'
import { dirname } from 'node:path'
import { encodeRefused, Writer } from '@tranca/protocol'
import { listenAddresses } from '../config/load.ts'
import type { Config } from '../config/schema.ts'
import { systemClock } from '../environment/clock.ts'
import { type DiskFacts, diskFacts } from '../environment/machine-facts.ts'
import { type Stream, tcpTransport } from '../environment/transport.ts'
import { logFor } from '../security/for-gateway.ts'
import { makeSecurity } from '../security/security.ts'

const LOOK_MS = 2_000
/**
 * The free disk space that a member needs to start again, in segments (files) of the Raft log. It covers two log files,
 * and the reserve that the storage leaves for other programs.
 */
const SEGMENTS_NEEDED = 4
const FILES_NEEDED = 100

/**
 * Waits until a member that stopped because of a full disk has enough free space to start again. The wait also ends if
 * `signal` is aborted, or if the free space cannot be read. Meanwhile, the client port refuses all clients with the
 * reason `diskFull`, so that `tranca doctor` can show that reason from any machine.
 */
export async function waitForRoom(
  config: Config,
  signal: AbortSignal,
  look: (path: string) => Promise<DiskFacts | undefined> = diskFacts,
): Promise<void> {
  const logger = logFor(config, 'disk')
  const neededBytes = SEGMENTS_NEEDED * config.storage.segmentSize
  logger.error({ data: config.data, neededBytes }, 'the disk is full: the member waits for room')
  const { clientTransport } = makeSecurity(config, tcpTransport, logger)
  const listener = await clientTransport
    .listen(listenAddresses(config).client, refuse)
    .catch((err: unknown) => {
      logger.warn({ err }, 'clients cannot be told that the disk is full')
    })
  try {
    while (await pause(signal)) {
      const disk = await look(existsSync(config.data) ? config.data : dirname(config.data))
      if (disk === undefined) return
      if (disk.freeBytes >= neededBytes && (disk.totalFiles === 0 || disk.freeFiles >= FILES_NEEDED)) return
    }
  } finally {
    await listener?.close()
  }
}

/**
 * Refuses a client with the reason `diskFull`, once the client's first message has been read. Closing a socket with
 * unread data could reset the connection before the refusal arrives.
 */
function refuse(stream: Stream): void {
  const cancel = systemClock.after(LOOK_MS, () => stream.close())
  stream.onClose = cancel
  stream.onData = () => {
    stream.onData = undefined
    const writer = new Writer()
    encodeRefused(writer, 0, 'busy', { field: 'disk', why: 'diskFull' })
    stream.write(writer.take())
  }
}

/** Waits for one polling interval. Resolves to true after the wait, or to false as soon as `signal` is aborted. */
function pause(signal: AbortSignal): Promise<boolean> {
  return new Promise((resolve) => {
    const end = () => {
      cancel()
      signal.removeEventListener('abort', end)
      resolve(!signal.aborted)
    }
    const cancel = systemClock.after(signal.aborted ? 0 : LOOK_MS, end)
    signal.addEventListener('abort', end)
  })
}
