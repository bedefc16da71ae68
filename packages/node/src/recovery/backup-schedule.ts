import { type BackupHead, type Disk, readBackupFile, StorageError, writeBackup } from '@tranca/storage'
import type { Sentence } from '@tranca/tool/sentences'
import type { Logger } from 'pino'
import type { Cancel, Clock } from '../environment/clock.ts'
import { NodeError } from '../errors.ts'
import { limits } from '../limits.ts'
import { say } from '../texts/reports.ts'
import type { OpenBackup } from './backup.ts'

const hourMs = 3_600_000

/** `<cluster>-<member>-20261201T040000Z-i84213.tranca`: the newest name is the newest backup. */
const SUFFIX = /^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z-i\d+\.tranca$/

/** Behind the name of a backup while it is written. */
const UNFINISHED = '.part'

/**
 * Writes backups of this member into a directory, every few hours, and keeps the last ones. Each member that is
 * configured so writes its own: where they lie, and whether two do, is the administrator's choice.
 */
export class BackupSchedule {
  readonly #directory: string
  readonly #everyMs: number
  readonly #keep: number
  readonly #prefix: string
  readonly #open: () => Promise<OpenBackup>
  readonly #incarnation: () => string
  readonly #disk: Disk
  readonly #clock: Clock
  readonly #logger: Logger
  readonly #startedMs: number
  #lastMs: number | undefined
  #failures = 0
  /** Why the last attempt failed; undefined: it did not. */
  #failure: string | undefined
  /** The files that were read whole, with their size at that time. A damaged one has no head. */
  readonly #checked = new Map<string, { readonly size: number; readonly head?: BackupHead }>()
  #look: { readonly sinceMs: number; readonly done: Promise<void> } | undefined
  #written = 0
  #timer: Cancel | undefined
  #running: Promise<void> = Promise.resolve()
  #isStopped = false

  constructor(options: {
    config: { readonly directory: string; readonly everyHours: number; readonly keep: number }
    cluster: string
    name: string
    open: () => Promise<OpenBackup>
    /** Empty while the member has no data. */
    incarnation: () => string
    disk: Disk
    clock: Clock
    logger: Logger
  }) {
    const { directory, everyHours, keep } = options.config
    this.#directory = directory
    this.#everyMs = everyHours * hourMs
    this.#keep = keep
    this.#prefix = `${options.cluster}-${options.name}-`
    this.#open = options.open
    this.#incarnation = options.incarnation
    this.#disk = options.disk
    this.#clock = options.clock
    this.#logger = options.logger
    this.#startedMs = options.clock.wallMs()
  }

  /** When the last good one was written, by the wall clock; undefined: there is none that can be read. */
  get lastMs(): number | undefined {
    const isHanging = this.#look && this.#clock.nowMs() - this.#look.sinceMs > limits.backupHangsMs
    return isHanging ? undefined : this.#lastMs
  }

  /** Attempts that failed since the start. */
  get failures(): number {
    return this.#failures
  }

  /** In words, when the last attempt failed, the last good one is too old, or there is none though there should be. */
  get warning(): Sentence | undefined {
    if (this.#failure !== undefined)
      return say('backupFailed', { directory: this.#directory, reason: this.#failure })
    const sinceMs = this.#clock.wallMs() - (this.#lastMs ?? this.#startedMs)
    if (sinceMs < this.#everyMs * limits.backupOverdue) return undefined
    const hours = Math.floor(sinceMs / hourMs)
    return this.#lastMs === undefined
      ? say('noBackup', { directory: this.#directory, hours })
      : say('oldBackup', { directory: this.#directory, hours })
  }

  start(): void {
    this.#running = this.#lookBack().then(() => this.#plan())
  }

  /** Looks whether the last backup is still there and can be read. If it is not, the next one comes soon. */
  check(): Promise<void> {
    return this.#waitFor(this.#lookBack(), limits.backupLookMs)
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    this.#timer?.()
    await this.#waitFor(this.#running, limits.backupStopMs)
  }

  /** The directory may be on a drive that hangs. */
  async #waitFor(work: Promise<void>, ms: number): Promise<void> {
    let cancel: Cancel | undefined
    const late = new Promise<void>((resolve) => {
      cancel = this.#clock.after(ms, resolve)
    })
    await Promise.race([work, late])
    cancel?.()
  }

  /** One look at a time, for all who ask meanwhile. */
  #lookBack(): Promise<void> {
    const written = this.#written
    this.#look ??= {
      sinceMs: this.#clock.nowMs(),
      done: this.#lastReadable().then((lastMs) => {
        this.#look = undefined
        if (written !== this.#written || lastMs === this.#lastMs) return
        this.#lastMs = lastMs
        // Without a timer, a backup is being written or the schedule is starting. Both plan the next one.
        if (this.#timer !== undefined) this.#plan()
      }),
    }
    return this.#look.done
  }

  async #lastReadable(): Promise<number | undefined> {
    try {
      const names = await this.#own()
      for (const name of this.#checked.keys()) if (!names.includes(name)) this.#checked.delete(name)
      for (const name of names.toReversed()) {
        const timeMs = this.#timeOf(name)!
        // One of the future says nothing: nobody would be warned until then.
        if (timeMs > this.#clock.wallMs()) continue
        const head = await this.#headOf(name)
        if (head === undefined) continue
        // A backup from before a restore does not count.
        const own = this.#incarnation()
        return own === '' || own === head.incarnation ? timeMs : undefined
      }
    } catch (error) {
      // The member works without it: the next backup finds out whether the directory can be used.
      this.#logger.error({ err: error, directory: this.#directory }, 'the backups cannot be listed')
    }
    return undefined
  }

  /** A file is read whole once. From then on it must keep its size, and its first byte must be readable. */
  async #headOf(name: string): Promise<BackupHead | undefined> {
    const path = `${this.#directory}/${name}`
    let size = 0
    try {
      size = await this.#disk.size(path)
      await this.#disk.read(path, { position: 0, length: 1 })
      const known = this.#checked.get(name)
      if (known?.size === size) return known.head
      const head = await readBackupFile(this.#disk, path)
      this.#checked.set(name, { size, head })
      return head
    } catch (error) {
      const isDamaged = error instanceof StorageError && error.code === 'BACKUP_DAMAGED'
      if (isDamaged) this.#checked.set(name, { size })
      this.#logger.error({ err: error, path }, 'a backup cannot be read')
      return undefined
    }
  }

  #plan(afterMs?: number): void {
    this.#timer?.()
    if (this.#isStopped) return
    const due = this.#lastMs === undefined ? 0 : this.#lastMs + this.#everyMs - this.#clock.wallMs()
    // Also where a wall clock has jumped: never at once, never later than one turn.
    const waitMs = Math.min(Math.max(afterMs ?? due, limits.backupPauseMs), this.#everyMs)
    this.#timer = this.#clock.after(waitMs, () => {
      this.#timer = undefined
      this.#running = this.#write()
    })
  }

  async #write(): Promise<void> {
    try {
      const backup = await this.#open()
      try {
        await this.#disk.makeDirectory(this.#directory)
        const nowMs = this.#clock.wallMs()
        const moment = new Date(nowMs).toISOString().replace(/[-:]|\.\d+/g, '')
        const name = `${this.#prefix}${moment}-i${backup.head.index}.tranca`
        const path = `${this.#directory}/${name}`
        const { size } = await writeBackup(this.#disk, path, this.#untilStop(backup.bytes))
        this.#checked.set(name, { size, head: backup.head })
        this.#written += 1
        this.#lastMs = this.#timeOf(name)
        this.#failure = undefined
        this.#logger.info({ path, size, index: backup.head.index }, 'backup written')
      } finally {
        await backup.close()
      }
      await this.#prune()
      this.#plan()
    } catch (error) {
      if (this.#isStopped) return this.#logger.info('a backup was given up, because the member stops')
      this.#failures += 1
      // A member that has no data yet has nothing to lose.
      const isEmpty = error instanceof NodeError && error.code === 'NOTHING_APPLIED'
      // Without the name of the file, so that one trouble has the same words at each attempt.
      if (!isEmpty) this.#failure = (error as Error).message.replace(/\d{8}T\d{6}Z-i\d+/g, '*')
      this.#logger.error({ err: error, directory: this.#directory }, 'a backup could not be written')
      this.#plan(limits.backupRetryMs)
    }
  }

  /** One of many gigabytes takes longer than a member has to stop. */
  async *#untilStop(pieces: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    for await (const piece of pieces) {
      if (this.#isStopped) throw new Error('the member stops')
      yield piece
    }
  }

  /** A backup that nobody may remove is no reason to write the next one sooner. */
  async #prune(): Promise<void> {
    try {
      const names = await this.#own()
      const unfinished = await this.#own(UNFINISHED)
      for (const name of [...unfinished, ...names.slice(0, -this.#keep)]) {
        await this.#disk.remove(`${this.#directory}/${name}`)
        this.#checked.delete(name)
      }
    } catch (error) {
      this.#logger.error({ err: error, directory: this.#directory }, 'an old backup could not be removed')
    }
  }

  /**
   * This member's backups, oldest first; or what is left of those that did not come to their end. A name of the future is of
   * a clock that was ahead: each later one is newer.
   */
  async #own(ending = ''): Promise<string[]> {
    if (!(await this.#disk.exists(this.#directory))) return []
    const names = await this.#disk.list(this.#directory)
    const timeOf = (name: string) => this.#timeOf(name.slice(0, name.length - ending.length))
    const own = names.filter((name) => name.endsWith(ending) && timeOf(name) !== undefined).sort()
    const isLater = (name: string) => timeOf(name)! > this.#clock.wallMs()
    return [...own.filter(isLater), ...own.filter((name) => !isLater(name))]
  }

  #timeOf(name: string): number | undefined {
    if (!name.startsWith(this.#prefix)) return undefined
    const found = SUFFIX.exec(name.slice(this.#prefix.length))
    if (found === null) return undefined
    const [, year, month, day, hour, minute, second] = found.map(Number) as [
      number,
      number,
      number,
      number,
      number,
      number,
      number,
    ]
    return Date.UTC(year, month - 1, day, hour, minute, second)
  }
}
