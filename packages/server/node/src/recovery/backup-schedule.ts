import { join } from 'node:path'
import {
  type BackupHead,
  type Disk,
  readBackupFile,
  readBackupHead,
  StorageError,
  writeBackup,
} from '@tranca/storage'
import type { Sentence } from '@tranca/tool/sentences'
import type { Logger } from 'pino'
import type { Cancel, Clock } from '../environment/clock.ts'
import { NodeError } from '../errors.ts'
import { limits } from '../limits.ts'
import { say } from '../texts/reports.ts'
import type { OpenBackup } from './backup.ts'

const hourMs = 3_600_000

/**
 * Matches the time and the log index at the end of a backup's file name, such as
 * `<cluster>-<member>-20261201T040000Z-i84213.tranca`. Sorting these names sorts the backups by time.
 */
const SUFFIX = /^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z-i\d+\.tranca$/

/** The suffix that a backup's file name has while the file is being written. */
const UNFINISHED = '.part'

/** A finished backup in this member's backup directory. */
export interface BackupFile {
  readonly name: string
  readonly path: string
  readonly writtenMs: number
}

/**
 * Writes a backup of this member to a directory every few hours, and keeps only the latest backups. Each member
 * writes its own backups.
 */
export class BackupSchedule {
  readonly #directory: string
  readonly #everyMs: number
  readonly #keep: number
  readonly #prefix: string
  readonly #open: () => Promise<OpenBackup>
  readonly #incarnation: () => string
  readonly #onWritten: (() => void) | undefined
  readonly #disk: Disk
  readonly #clock: Clock
  readonly #logger: Logger
  readonly #startedMs: number
  #lastMs: number | undefined
  #failures = 0
  /** The error message of the last attempt to write a backup. Undefined if that attempt did not fail. */
  #failure: string | undefined
  /**
   * The backup files that were already verified in full, by name, with their size at that time. `head` (the backup's
   * header) is absent for a damaged file.
   */
  readonly #checked = new Map<string, { readonly size: number; readonly head?: BackupHead }>()
  #search: { readonly sinceMs: number; readonly done: Promise<void> } | undefined
  #written = 0
  #timer: Cancel | undefined
  #running: Promise<void> = Promise.resolve()
  #isStopped = false

  constructor(options: {
    config: { readonly directory: string; readonly everyHours: number; readonly keep: number }
    cluster: string
    name: string
    open: () => Promise<OpenBackup>
    /**
     * Returns the id of the cluster's incarnation (its life between two restores), or '' while the member has no data.
     */
    incarnation: () => string
    /** Called after each new backup, when the oldest ones have been deleted. */
    onWritten?: () => void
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
    this.#onWritten = options.onWritten
    this.#disk = options.disk
    this.#clock = options.clock
    this.#logger = options.logger
    this.#startedMs = options.clock.wallMs()
  }

  /**
   * The wall-clock time at which the last good backup was written. Undefined if no backup is readable, or if the check
   * of the backup directory hangs.
   */
  get lastMs(): number | undefined {
    const isHanging = this.#search && this.#clock.nowMs() - this.#search.sinceMs > limits.backupHangsMs
    return isHanging ? undefined : this.#lastMs
  }

  /** The number of attempts to write a backup that have failed since this member started. */
  get failures(): number {
    return this.#failures
  }

  /**
   * The warning about scheduled backups, or undefined if all is well. There is a warning if the last attempt failed, if
   * the last good backup is too old, or if the first backup is overdue.
   */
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
    this.#running = this.#findLastBackup().then(() => this.#scheduleNext())
  }

  /** Checks that the last backup still exists and is readable. If not, the next backup is scheduled sooner. */
  check(): Promise<void> {
    return this.#waitFor(this.#findLastBackup(), limits.backupLookMs)
  }

  /** Lists this member's finished backups, the newest first. */
  async files(): Promise<BackupFile[]> {
    const names = await this.#listOwnBackups()
    return names
      .toReversed()
      .map((name) => ({ name, path: join(this.#directory, name), writtenMs: this.#timeOf(name)! }))
  }

  /** Returns false for a backup that is damaged or cannot be read. */
  async isReadable(name: string): Promise<boolean> {
    return (await this.#headOf(name)) !== undefined
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    this.#timer?.()
    await this.#waitFor(this.#running, limits.backupStopMs)
  }

  /** Waits for `work`, but at most for `ms`, because the backup directory may be on a drive that hangs. */
  async #waitFor(work: Promise<void>, ms: number): Promise<void> {
    let cancel: Cancel | undefined
    const late = new Promise<void>((resolve) => {
      cancel = this.#clock.after(ms, resolve)
    })
    await Promise.race([work, late])
    cancel?.()
  }

  /**
   * Finds the last readable backup, and reschedules the next backup if the result has changed. Only one search runs at
   * a time, and concurrent callers share it.
   */
  #findLastBackup(): Promise<void> {
    const written = this.#written
    this.#search ??= {
      sinceMs: this.#clock.nowMs(),
      done: this.#lastReadable().then((lastMs) => {
        this.#search = undefined
        if (written !== this.#written || lastMs === this.#lastMs) return
        this.#lastMs = lastMs
        // Reschedule the next backup only if a timer is set. Without a timer, a backup is being written or the schedule
        // is starting, and both set the timer when they finish.
        if (this.#timer !== undefined) this.#scheduleNext()
      }),
    }
    return this.#search.done
  }

  async #lastReadable(): Promise<number | undefined> {
    try {
      const names = await this.#listOwnBackups()
      for (const name of this.#checked.keys()) if (!names.includes(name)) this.#checked.delete(name)
      for (const name of names.toReversed()) {
        const timeMs = this.#timeOf(name)!
        // Skip a backup that is dated in the future. It would suppress the warning about old backups until that date.
        if (timeMs > this.#clock.wallMs()) continue
        const head = await this.#headOf(name)
        if (head === undefined) continue
        // A backup counts only if it belongs to the cluster's current incarnation, that is, if it was written after the
        // last restore.
        const own = this.#incarnation()
        return own === '' || own === head.incarnation ? timeMs : undefined
      }
    } catch (error) {
      // Only log the error, because the member works without the list of backups. The next backup will show whether the
      // directory is usable.
      this.#logger.error({ err: error, directory: this.#directory }, 'the backups cannot be listed')
    }
    return undefined
  }

  /**
   * Returns the header of a backup file, or undefined if the file is damaged or unreadable. A file is verified in full
   * only once. Later calls check only that its size is unchanged and that its first byte is readable.
   */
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

  #scheduleNext(afterMs?: number): void {
    this.#timer?.()
    if (this.#isStopped) return
    const due = this.#lastMs === undefined ? 0 : this.#lastMs + this.#everyMs - this.#clock.wallMs()
    // Wait at least `backupPauseMs` and at most one backup interval for the next backup, even if the wall clock has
    // jumped.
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
      await this.#prune(backup.head.incarnation)
      this.#onWritten?.()
      this.#scheduleNext()
    } catch (error) {
      if (this.#isStopped) return this.#logger.info('a backup was given up, because the member stops')
      this.#failures += 1
      // A backup that failed because the member has no data yet causes no warning, since there is nothing to lose.
      const isEmpty = error instanceof NodeError && error.code === 'NOTHING_APPLIED'
      // Replace the time and the index in the backup's file name with `*`, so that the same problem gives the same
      // message at each attempt.
      if (!isEmpty) this.#failure = (error as Error).message.replace(/\d{8}T\d{6}Z-i\d+/g, '*')
      this.#logger.error({ err: error, directory: this.#directory }, 'a backup could not be written')
      this.#scheduleNext(limits.backupRetryMs)
    }
  }

  /**
   * Passes the chunks of a backup through, and throws once the member is stopping. Writing a backup of many gigabytes
   * takes longer than the time that a member has to stop.
   */
  async *#untilStop(pieces: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    for await (const piece of pieces) {
      if (this.#isStopped) throw new Error('the member stops')
      yield piece
    }
  }

  /**
   * Deletes unfinished backup files, and all but the newest `keep` backups of this incarnation of the cluster. Errors
   * are only logged, because a file that cannot be deleted is no reason to write the next backup sooner.
   */
  async #prune(incarnation: string): Promise<void> {
    try {
      const names: string[] = []
      for (const name of await this.#listOwnBackups())
        if (await this.#mayDelete(name, incarnation)) names.push(name)
      const unfinished = await this.#listOwnBackups(UNFINISHED)
      for (const name of [...unfinished, ...names.slice(0, -this.#keep)]) {
        await this.#disk.remove(`${this.#directory}/${name}`)
        this.#checked.delete(name)
      }
    } catch (error) {
      this.#logger.error({ err: error, directory: this.#directory }, 'an old backup could not be removed')
    }
  }

  /**
   * Returns true for a backup of this incarnation, and for a file whose header is damaged. A backup of an earlier
   * cluster may be the only copy of that cluster's data, and an unreadable file may be such a backup.
   */
  #mayDelete(name: string, incarnation: string): Promise<boolean> {
    return readBackupHead(this.#disk, `${this.#directory}/${name}`).then(
      (head) => head.incarnation === incarnation,
      (error: unknown) => error instanceof StorageError && error.code === 'BACKUP_DAMAGED',
    )
  }

  /**
   * Lists the file names of this member's backups, oldest first. With `ending`, lists the leftover files of unfinished
   * backups instead. Names dated in the future count as the oldest: they come from a clock that was ahead, and every
   * backup written since is newer.
   */
  async #listOwnBackups(ending = ''): Promise<string[]> {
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
