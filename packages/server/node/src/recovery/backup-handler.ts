import type { Refusal, Result } from '@tranca/ledger'
import { type RequestOf, limits as wireLimits } from '@tranca/protocol'
import type { Cancel, Clock } from '../environment/clock.ts'
import { NodeError } from '../errors.ts'
import { limits } from '../limits.ts'
import type { OpenBackup } from './backup.ts'

interface Reading {
  readonly id: string
  readonly backup: OpenBackup
  /**
   * The number of the backup piece that was sent last. That piece is kept in `bytes`, in case the client requests it
   * again.
   */
  piece: number
  bytes: Buffer
  isLast: boolean
  /** True when the backup's stream of bytes has been read to its end. */
  isOver: boolean
  /** The bytes that were read from the backup, but not yet sent to the client. */
  rest: Buffer[]
  idle: Cancel | undefined
  isBusy: boolean
}

/**
 * Handles the download of backups by administrators, piece by piece. The latest piece can be requested again if its
 * response was lost.
 */
export class BackupHandler {
  readonly #open: () => Promise<OpenBackup>
  readonly #clock: Clock
  readonly #newId: () => string
  readonly #readings = new Map<string, Reading>()
  #opening = 0

  constructor(options: { open: () => Promise<OpenBackup>; clock: Clock; newId: () => string }) {
    this.#open = options.open
    this.#clock = options.clock
    this.#newId = options.newId
  }

  async read({ backup, piece }: RequestOf<'backup.read'>): Promise<Result> {
    // A new download (empty backup id) must start at piece 0. Refuse any other piece before a backup is opened: the
    // client would never get the backup's id, and the backup would stay open.
    if (backup === '' && piece !== 0) return refuse('unknownBackup')
    const reading = backup === '' ? await this.#begin() : this.#readings.get(backup)
    if (reading === undefined) return refuse('unknownBackup')
    if ('cause' in reading) return reading
    const isAgain = piece === reading.piece
    const isNext = piece === reading.piece + 1 && !reading.isLast
    if (!isAgain && !isNext) return refuse('unknownBackup')
    if (reading.isBusy) return refuse('busy')
    reading.isBusy = true
    try {
      if (isNext) await this.#advance(reading)
    } catch (error) {
      await this.#end(reading)
      throw error
    } finally {
      reading.isBusy = false
    }
    const { id, bytes, isLast } = reading
    this.#expire(reading)
    return { ok: true, value: { backup: id, bytes, isLast } }
  }

  async close(): Promise<void> {
    await Promise.all([...this.#readings.values()].map((reading) => this.#end(reading)))
  }

  async #begin(): Promise<Reading | Refusal> {
    const isFull = this.#readings.size + this.#opening >= limits.backupsMax
    // At the limit of open downloads, find a completed download to close. A completed download is kept only in case its
    // last response was lost.
    const finished = isFull
      ? [...this.#readings.values()].find(({ isLast, isBusy }) => isLast && !isBusy)
      : undefined
    if (isFull && finished === undefined) return refuse('busy', { max: limits.backupsMax })
    this.#opening += 1
    try {
      if (finished !== undefined) await this.#end(finished)
      const backup = await this.#open()
      const reading: Reading = {
        id: this.#newId(),
        backup,
        piece: -1,
        bytes: Buffer.alloc(0),
        isLast: false,
        isOver: false,
        rest: [],
        idle: undefined,
        isBusy: false,
      }
      this.#readings.set(reading.id, reading)
      return reading
    } catch (error) {
      if (error instanceof NodeError && error.code === 'NOTHING_APPLIED') return refuse('noState')
      throw error
    } finally {
      this.#opening -= 1
    }
  }

  /**
   * Prepares the next piece of a backup download. Small chunks are joined up to the maximum size of a piece, because
   * each piece costs a round trip.
   */
  async #advance(reading: Reading): Promise<void> {
    const { backup } = reading
    const sizeMax = wireLimits.backupPieceSizeMax
    let size = reading.rest.reduce((sum, part) => sum + part.length, 0)
    let isOver = reading.isOver
    while (size < sizeMax && !isOver) {
      const next = await backup.bytes.next()
      if (next.done) isOver = true
      else {
        reading.rest.push(next.value)
        size += next.value.length
      }
    }
    const all = Buffer.concat(reading.rest)
    reading.bytes = all.subarray(0, sizeMax)
    reading.rest = all.length > sizeMax ? [all.subarray(sizeMax)] : []
    reading.isOver = isOver
    reading.isLast = isOver && all.length <= sizeMax
    reading.piece += 1
  }

  #expire(reading: Reading): void {
    reading.idle?.()
    reading.idle = this.#clock.after(limits.backupIdleMs, () => {
      this.#end(reading).catch(() => {})
    })
  }

  async #end(reading: Reading): Promise<void> {
    reading.idle?.()
    if (!this.#readings.delete(reading.id)) return
    await reading.backup.bytes.return(undefined)
    await reading.backup.close()
  }
}

function refuse(cause: string, detail: object = {}): Refusal {
  return { ok: false, cause: cause as Refusal['cause'], detail: { ...detail } }
}
