import type { Result } from '@tranca/ledger'
import type { RequestOf } from '@tranca/protocol'
import { runUserCommand } from '@tranca/tool/internal/user-command'
import type { Sentence } from '@tranca/tool/sentences'
import type { Config } from '../config/schema.ts'
import { randomHex } from '../environment/environment.ts'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import { openBackup } from './backup.ts'
import { BackupHandler } from './backup-handler.ts'
import { BackupSchedule } from './backup-schedule.ts'
import { BackupSender } from './backup-sender.ts'

/**
 * Provides the backups of this member: those that an administrator downloads, and those that the member writes to its
 * backup folder and gives to `backup.command`.
 */
export class Backups implements Part {
  readonly #everyHours: number
  readonly #handler: BackupHandler
  readonly #schedule: BackupSchedule | undefined
  readonly #sender: BackupSender | undefined
  readonly #incarnation: () => string
  #checkedIncarnation: string

  constructor(context: NodeContext) {
    const { backupFolder, config, environment, ledger, logger, metrics, name, replica, storage } = context
    const { clock, disk } = environment
    this.#everyHours = config.backup.everyHours
    const open = () => openBackup({ config, name, storage, clock, replica, ledger })
    this.#handler = new BackupHandler({ open, clock, newId: () => randomHex(environment, 8) })
    this.#incarnation = () => ledger().incarnation
    this.#checkedIncarnation = this.#incarnation()
    this.#schedule =
      disk &&
      new BackupSchedule({
        config: { ...config.backup, directory: backupFolder! },
        cluster: config.cluster,
        name,
        open,
        incarnation: this.#incarnation,
        onWritten: () => this.#sender?.wake(),
        disk,
        clock,
        logger,
      })
    this.#sender =
      disk &&
      new BackupSender({
        settings: config.backup,
        recordFile: `${backupFolder}/${config.cluster}-${name}-sent.json`,
        backups: this.#schedule!,
        run: runUserCommand,
        disk,
        clock,
        logger,
      })
    metrics.gauge(
      'tranca_backup_last_success_seconds',
      'When the last good scheduled backup was written, seconds since 1970; 0: none is known',
      () => Math.floor((this.#schedule?.lastMs ?? 0) / 1000),
    )
    metrics.gauge(
      'tranca_backup_failures',
      'Scheduled backups that failed since the start',
      () => this.#schedule?.failures ?? 0,
    )
  }

  /** Handles a request for one piece of a backup download. */
  read(request: RequestOf<'backup.read'>): Promise<Result> {
    return this.#handler.read(request)
  }

  start(): void {
    this.#schedule?.start()
    this.#sender?.wake()
  }

  reloaded({ backup }: Config): void {
    this.#sender?.configure(backup)
  }

  /**
   * Checks the last backup again when the cluster's incarnation (the id that changes with each restore) has changed. A
   * member that joins a restored cluster gets the incarnation only after its start.
   */
  tick(): void {
    if (this.#checkedIncarnation === this.#incarnation()) return
    this.#checkedIncarnation = this.#incarnation()
    void this.#schedule?.check()
  }

  warnings(): Sentence[] {
    return [this.#schedule?.warning ?? []].flat()
  }

  async examine(): Promise<object> {
    await this.#schedule?.check()
    const { lastMs = 0, failures = 0 } = this.#schedule ?? {}
    const command = this.#sender?.report
    const backup = { everyHours: this.#everyHours, lastMs, failures, ...(command && { command }) }
    return this.#schedule === undefined ? {} : { backup }
  }

  async stop(): Promise<void> {
    this.#sender?.stop()
    await this.#handler.close()
    await this.#schedule?.stop()
  }
}
