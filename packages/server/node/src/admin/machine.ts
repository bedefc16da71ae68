import { userName } from '@tranca/storage'
import type { Sentence } from '@tranca/tool/sentences'
import { commonSettings, recoverySettings } from '../config/common-settings.ts'
import { addedMembers, mistakeOf } from '../config/reload.ts'
import type { Config } from '../config/schema.ts'
import { probeHttp } from '../environment/http-probe.ts'
import { descriptorFacts, diskFacts, foreignFiles, isSameDevice } from '../environment/machine-facts.ts'
import { containerJobs, disabledUnits, idleTimers } from '../environment/systemd-units.ts'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import type { Restriction } from '../security/rights.ts'
import type { Security } from '../security/security.ts'
import { say } from '../texts/reports.ts'

const DISK_TIMEOUT_MS = 2_000

/** Collects the facts about this member's machine and configuration that `tranca doctor` needs. */
export class Machine implements Part {
  readonly #context: NodeContext
  readonly #security: Pick<Security, 'certificateEnds'>
  readonly #startedMs: number
  /** The sections of the configuration that a reload can change. */
  #reloaded: Pick<Config, 'access' | 'backup'> | undefined
  #addedMembers: Config['members'] = []
  #mistake: string | undefined

  constructor(context: NodeContext, security: Pick<Security, 'certificateEnds'>) {
    this.#context = context
    this.#security = security
    this.#startedMs = context.environment.clock.nowMs()
  }

  reloaded(config: Config): void {
    this.#reloaded = { access: config.access, backup: config.backup }
    this.#addedMembers = addedMembers(this.#context.config, config)
    this.#mistake = undefined
  }

  reloadRefused(error: Error): void {
    this.#mistake = mistakeOf(error)
  }

  warnings(restriction?: Restriction): Sentence[] {
    if (this.#mistake === undefined) return []
    // Hide the details of the configuration error from callers with restricted rights, because the error may quote the
    // name of a client or a namespace.
    return [say('reloadRefused', { mistake: restriction ? say('mistakeHidden') : this.#mistake })]
  }

  async examine(): Promise<object> {
    const { backupFolder, config, environment, ledger, replica } = this.#context
    const folders = { data: config.data, ...(backupFolder && { backup: backupFolder }) }
    // Each query of the file system gets a timeout and a fallback value, so that a hung disk does not block the rest of
    // the report.
    const inTime = <T>(asked: Promise<T>, otherwise: T) =>
      new Promise<T>((resolve, reject) => {
        const cancel = environment.clock.after(DISK_TIMEOUT_MS, () => resolve(otherwise))
        asked.finally(cancel).then(resolve, reject)
      })
    const times = { nowMs: environment.clock.wallMs(), uptimeMs: environment.clock.nowMs() - this.#startedMs }
    const [http, units, timers, container, descriptors, foreign, isBackupWithData, ...disks] =
      await Promise.all([
        probeHttp(config.listen.http, {
          isSecure: config.tls !== undefined,
          gatewayStarted: environment.gatewayStarted,
        }),
        inTime(disabledUnits(), []),
        inTime(idleTimers(times), []),
        inTime(containerJobs(times), undefined),
        inTime(descriptorFacts(), undefined),
        inTime(foreignFiles(config.data), []),
        backupFolder && inTime(isSameDevice(config.data, backupFolder), false),
        ...Object.entries(folders).map(async ([use, path]) => ({
          use,
          facts: await inTime(diskFacts(path), undefined),
        })),
      ])
    const ends = this.#security.certificateEnds?.() ?? {}
    const servers = environment.directoryServers?.()
    const current = { ...config, ...this.#reloaded }
    const members = [...config.members, ...this.#addedMembers]
    const written = replica() && ledger().history.recoveryFile
    return {
      wallMs: environment.clock.wallMs(),
      runtime: process.version,
      platform: process.platform,
      user: userName(),
      configured: members.map(({ id, name, peer, client }) => ({ id, name, peer, client })),
      settings: commonSettings(current),
      ...(written && { recoveryFile: { ...written, current: recoverySettings(current) } }),
      ...(isBackupWithData && { isBackupWithData }),
      certificates: Object.entries(ends).map(([use, endMs]) => ({ use, endMs })),
      ...(descriptors && { descriptors }),
      disks: disks.flatMap(({ use, facts }) => (facts ? [{ use, ...facts }] : [])),
      foreignFiles: foreign,
      ...(http && { http }),
      ...(servers && { directory: { servers, hasLocalAdmin: this.#hasLocalAdmin() } }),
      disabledUnits: units,
      idleTimers: timers,
      ...(container && { container }),
    }
  }

  #hasLocalAdmin(): boolean {
    const { ledger, replica } = this.#context
    return replica() !== undefined && ledger().hasAdminUser
  }
}
