import { createHash } from 'node:crypto'
import { dirname } from 'node:path'
import type { Disk } from '@tranca/storage'
import type { CommandFailure, runUserCommand } from '@tranca/tool/internal/user-command'
import type { Logger } from 'pino'
import { z } from 'zod'
import { backupCommandWords } from '../config/backup-command.ts'
import type { Config } from '../config/schema.ts'
import type { Cancel, Clock } from '../environment/clock.ts'
import { limits } from '../limits.ts'
import type { BackupSchedule } from './backup-schedule.ts'

type Settings = Pick<Config['backup'], 'command' | 'commandMinutes'>

const recordSchema = z.object({
  /** A hash of the command. Another command may send to another place, so it starts with an empty record. */
  command: z.string(),
  /** The names of the backups that the command has taken, and that still exist. */
  sent: z.array(z.string()),
  /** When the newest of all sent backups was written, and when it was sent. */
  last: z.object({ writtenMs: z.int().min(0), sentMs: z.int().min(0) }).optional(),
})
type SentRecord = z.infer<typeof recordSchema>

interface Options {
  readonly settings: Settings
  /** The file that records which backups were sent, so that a restarted member sends only the others. */
  readonly recordFile: string
  readonly backups: Pick<BackupSchedule, 'files' | 'isReadable'>
  readonly run: typeof runUserCommand
  readonly disk: Disk
  readonly clock: Clock
  readonly logger: Logger
}

/**
 * Gives each scheduled backup of this member to `backup.command`, one at a time and the newest first. The command and
 * its output may contain secrets, so neither is ever logged or reported.
 */
export class BackupSender {
  readonly #options: Options
  #settings: Settings
  #record: SentRecord | undefined
  /** Why the command failed at its last run. Undefined after a success. */
  #failure: { readonly cause: string; readonly code: string } | undefined
  #retryMs: number = limits.backupPauseMs
  #retry: Cancel | undefined
  /** Aborts the running pass over the backups. Undefined while none runs. */
  #pass: AbortController | undefined
  #isWanted = false
  #isStopped = false

  constructor(options: Options) {
    this.#options = options
    this.#settings = options.settings
  }

  /** The facts for `tranca doctor`. Undefined if no command is configured. */
  get report() {
    const { command, commandMinutes: minutes } = this.#settings
    if (command === undefined) return undefined
    const last = this.#record?.last
    return { minutes, ...(last && { last }), ...(this.#failure && { failure: this.#failure }) }
  }

  /** Sends the backups that the command has not taken yet. It returns at once. */
  wake(): void {
    this.#retry?.()
    this.#isWanted = true
    if (this.#pass === undefined) void this.#work()
  }

  /** Applies reloaded settings. It also retries at once, because the administrator may have repaired the cause. */
  configure(settings: Settings): void {
    if (settings.command !== this.#settings.command) {
      this.#pass?.abort()
      this.#record = undefined
      this.#failure = undefined
    }
    this.#settings = settings
    this.#retryMs = limits.backupPauseMs
    this.wake()
  }

  /** Kills a running command. Its backup is sent again after the next start. */
  stop(): void {
    this.#isStopped = true
    this.#retry?.()
    this.#pass?.abort()
  }

  async #work(): Promise<void> {
    const { clock, logger } = this.#options
    let isDone = true
    while (this.#isWanted && !this.#isStopped) {
      this.#isWanted = false
      this.#pass = new AbortController()
      isDone = await this.#sendAll(this.#pass.signal).catch((error: unknown) => {
        logger.error({ err: error }, 'the backups for backup.command cannot be listed')
        return false
      })
    }
    this.#pass = undefined
    if (isDone || this.#isStopped) return
    this.#retry = clock.after(this.#retryMs, () => this.wake())
    this.#retryMs = Math.min(2 * this.#retryMs, limits.backupRetryMs)
  }

  /** Returns false if a backup is left that must be tried again. */
  async #sendAll(signal: AbortSignal): Promise<boolean> {
    const { backups, clock, logger } = this.#options
    const { command } = this.#settings
    if (command === undefined) return true
    const record = this.#record ?? (await this.#readRecord(command))
    if (signal.aborted) return false
    this.#record = record
    const files = await backups.files()
    record.sent = record.sent.filter((sent) => files.some(({ name }) => name === sent))
    for (const { name, path, writtenMs } of files) {
      if (record.sent.includes(name) || !(await backups.isReadable(name))) continue
      const failure = await this.#run(command, path, signal)
      if (signal.aborted) return false
      this.#failure = failure && {
        cause: failure.cause === 'aborted' ? 'time' : failure.cause,
        code: failure.code,
      }
      if (failure !== undefined) {
        logger.error({ path, failure: this.#failure }, 'backup.command has failed, and will be repeated')
        return false
      }
      this.#retryMs = limits.backupPauseMs
      const sentMs = clock.wallMs()
      // A date in the future comes from a wrong clock. It must not hide that later backups are not sent.
      const knownMs = record.last && record.last.writtenMs <= sentMs ? record.last.writtenMs : 0
      if (writtenMs >= knownMs && writtenMs <= sentMs) record.last = { writtenMs, sentMs }
      record.sent.push(name)
      await this.#writeRecord(record)
      logger.info({ path }, 'backup sent')
      // A new backup goes before the remaining old ones, so the pass starts again.
      if (this.#isWanted) return true
    }
    this.#failure = undefined
    return true
  }

  #run(command: string, path: string, signal: AbortSignal): Promise<CommandFailure | undefined> {
    const { clock, run } = this.#options
    const limit = new AbortController()
    const cancel = clock.after(this.#settings.commandMinutes * 60_000, () => limit.abort())
    const options = { signal: AbortSignal.any([signal, limit.signal]), isBackground: true }
    return run(backupCommandWords(command, path), options).finally(cancel)
  }

  /** A missing or damaged record counts as empty, which only means that backups are sent again. */
  async #readRecord(line: string): Promise<SentRecord> {
    const { disk, logger, recordFile } = this.#options
    const command = createHash('sha256').update(line).digest('hex')
    try {
      if (await disk.exists(recordFile)) {
        const record = recordSchema.parse(JSON.parse(String(await disk.read(recordFile))))
        if (record.command === command) return record
      }
    } catch (error) {
      logger.error({ err: error, path: recordFile }, 'the record of sent backups cannot be read')
    }
    return { command, sent: [] }
  }

  async #writeRecord(record: SentRecord): Promise<void> {
    const { disk, logger, recordFile } = this.#options
    const draft = `${recordFile}.new`
    try {
      await disk.remove(draft)
      const file = await disk.open(draft, { durable: false, create: true, isPrivate: true })
      try {
        await file.write(Buffer.from(`${JSON.stringify(record)}\n`), 0)
        await file.sync()
      } finally {
        await file.close()
      }
      await disk.rename(draft, recordFile)
      await disk.syncDirectory(dirname(recordFile))
    } catch (error) {
      logger.error({ err: error, path: recordFile }, 'the record of sent backups cannot be written')
    }
  }
}
