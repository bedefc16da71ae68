import type { Result } from '@tranca/ledger'
import type { DutyRequest, ResultOf } from '@tranca/protocol'
import type { Sentence } from '@tranca/tool/sentences'
import { usageReport } from '../licenses/usage-report.ts'
import type { ValidationFailure } from '../licenses/validation-answer.ts'
import type { Vendor } from '../licenses/vendor-key.ts'
import { VendorClient } from '../licenses/vendor-line.ts'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import { say } from '../texts/reports.ts'
import { VERSION } from '../version.ts'
import {
  type ActivationAdminRequest,
  ActivationHandler,
  type ActivationOutcome,
  hasActiveInstallationId,
} from './activation-handler.ts'
import { dueMs, RefreshSchedule } from './refresh-schedule.ts'
import { type Configured, urlsInForce } from './vendor-choice.ts'

/** The interval at which the leader checks whether the daily refresh of the license key is due. */
const DUE_CHECK_INTERVAL_MS = 1_000
/**
 * The hour of the daily license key refresh if the configuration has no `license.validation`. It equals the default in
 * the configuration schema.
 */
const DEFAULT_HOUR = 3
const DAY_MS = 86_400_000
/** The number of days without a successful refresh of the license key after which the member reports a warning. */
const LATE_DAYS = 3

export interface ActivationPorts {
  /** Appends a command to the Raft log, and resolves when the ledger has applied the command. */
  readonly propose: (command: DutyRequest) => Promise<Result>
  readonly installKey: (request: { file: string; dryRun: boolean }, by: string) => Promise<Result>
  /**
   * Returns true once the leader has reported the current date to the ledger. After an outage, the ledger's date is
   * stale until then.
   */
  readonly isCalendarReported: () => boolean
  readonly ended: (result: 'validated' | ValidationFailure) => void
}

/**
 * Manages the activation of the cluster at the vendor's license service. The leader fetches a new license key once a
 * day. So a cluster whose contract has ended, or a copy of a cluster, cannot run for long, and nobody has to install
 * key files by hand. While users are refused for lack of units, the leader also asks whether the vendor has more.
 */
export class Activation implements Part {
  readonly #context: NodeContext
  readonly #ports: ActivationPorts
  readonly #handler: ActivationHandler
  readonly #line: VendorClient
  readonly #schedule = new RefreshSchedule()
  readonly #configured: Configured
  readonly #hour: number
  #lastDueCheckMs = Number.NEGATIVE_INFINITY
  #isRefreshing = false
  #openRequests = 0

  constructor(context: NodeContext, vendor: Vendor | undefined, ports: ActivationPorts) {
    this.#context = context
    this.#ports = ports
    const { config, environment, ledger, members } = context
    const { clock, fetch, random } = environment
    const service = config.license?.validation
    const { url, alternativeUrl, hour = DEFAULT_HOUR, sendUsage, timeoutMs = 10_000 } = service ?? {}
    this.#hour = hour
    this.#configured = { vendor, urls: [url, alternativeUrl].filter((each) => each !== undefined) }
    this.#line = new VendorClient({ clock, fetch, proxy: vendor?.proxy, timeoutMs })
    this.#handler = new ActivationHandler({
      ledger,
      configured: this.#configured,
      line: this.#line,
      sendsUsage: sendUsage,
      sender: () => ({
        cluster: config.cluster,
        members: members.all().map(({ name, client }) => ({ name, ...hostAndPort(client) })),
        version: VERSION,
      }),
      usage: () => usageReport(ledger(), this.#validity(), { isDetailed: true }),
      wallMs: () => clock.wallMs(),
      randomBytes: (count) => Uint8Array.from({ length: count }, () => random(256)),
      propose: ports.propose,
      installKey: ports.installKey,
    })
  }

  async handle(request: ActivationAdminRequest, by: string): Promise<Result> {
    const outcome = await this.#withRefreshSuspended(() => this.#handler.handle(request, by))
    if (request.op !== 'activation.refresh') return outcome
    if (outcome.ok && !request.dryRun) this.#schedule.succeeded()
    if (outcome.ok) return { ok: true, value: { ...outcome.value, nextMs: this.#nextMs() } }
    if (!request.dryRun) await this.#keepRefusal(outcome)
    return outcome
  }

  /**
   * Records in the ledger that the vendor refused a manual refresh of the license key, or that the response had a bad
   * signature. A retry cannot fix these failures, so all administrators must see them, not only the one who asked.
   */
  async #keepRefusal({ failure }: ActivationOutcome): Promise<void> {
    if (failure?.cause !== 'refused' && failure?.cause !== 'badSignature') return
    const { calendarMs, failure: before } = this.#validity()
    const nextMs = before !== undefined && before.nextMs > calendarMs ? before.nextMs : this.#nextMs()
    await this.#ports.propose({ op: 'license.notValidated', ...failure, nextMs })
  }

  installAnswer(file: string, options: { dryRun: boolean; by: string }): Promise<Result> {
    return this.#withRefreshSuspended(() => this.#handler.installAnswer(file, options))
  }

  /**
   * Runs an administrator's request, and suspends the daily refresh of the license key meanwhile. An activation takes
   * several Raft entries. Between them, the daily refresh would seem due and would fetch a second key.
   */
  async #withRefreshSuspended<T>(request: () => T | Promise<T>): Promise<T> {
    this.#openRequests += 1
    try {
      return await request()
    } finally {
      this.#openRequests -= 1
    }
  }

  tick(): void {
    const { environment, ledger, replica } = this.#context
    const now = environment.clock.nowMs()
    if (this.#isRefreshing || this.#openRequests > 0 || now - this.#lastDueCheckMs < DUE_CHECK_INTERVAL_MS)
      return
    this.#lastDueCheckMs = now
    const [first, ...others] = urlsInForce(this.#configured, ledger())
    if (first === undefined || replica()?.isServing !== true || !this.#ports.isCalendarReported()) return
    if (!hasActiveInstallationId(ledger())) return
    if (this.#schedule.isDue(this.#times(), now)) {
      const urls = [this.#schedule.urlOf([first, ...others])]
      this.#runAlone(this.#handler.refresh({ by: '', urls }).then((outcome) => this.#refreshed(outcome)))
    } else if (this.#schedule.beginUnitsCheck(now) && this.#wantsUnits()) {
      this.#runAlone(this.#askForUnits())
    }
  }

  /** Keeps `tick` from starting another request to the vendor until this one has ended. */
  #runAlone(request: Promise<void>): void {
    this.#isRefreshing = true
    request
      .catch((error: unknown) => this.#context.logger.error({ err: error }, 'defect in a refresh'))
      .finally(() => {
        this.#isRefreshing = false
      })
  }

  /**
   * Returns true if the leader should ask the vendor for more license units: users are refused for lack of units, the
   * last refresh of the license key has not failed, and the configuration allows reports of usage.
   */
  #wantsUnits(): boolean {
    const { config, environment, ledger } = this.#context
    // Do not ask if reports of usage are turned off, because the question would tell the vendor that users are refused.
    if (config.license?.validation?.sendUsage === false) return false
    if (this.#validity().failure !== undefined) return false
    return ledger().licenses.shortNamespaces(environment.clock.wallMs()).size > 0
  }

  async #askForUnits(): Promise<void> {
    let hasMore: boolean | undefined
    try {
      hasMore = await this.#handler.hasMoreUnits()
    } finally {
      this.#schedule.askedForUnits(hasMore, this.#context.environment.clock.nowMs())
    }
  }

  warnings(): Sentence[] {
    if (!hasActiveInstallationId(this.#context.ledger())) return []
    const { calendarMs, validatedMs, failure } = this.#validity()
    const days = Math.floor((calendarMs - validatedMs) / DAY_MS)
    if (days < LATE_DAYS) return []
    if (failure === undefined) return [say('notRefreshed', { days })]
    return [say('refreshFails', { days, why: `${failure.cause}: ${failure.reason}` })]
  }

  stop(): void {
    this.#line.stop()
  }

  #refreshed(outcome: ActivationOutcome): void {
    const { environment, logger, replica } = this.#context
    if (outcome.ok) {
      const { serial, installed, added, removed, changed, reducedBelowUse } =
        outcome.value as ResultOf<'activation.refresh'>
      logger.info({ serial, installed, added, removed, changed }, 'license refreshed')
      // If the new license key has fewer units than are in use, no user loses a unit. But no more units are granted
      // until the use is within the new limit.
      if (reducedBelowUse.length > 0) {
        logger.warn({ serial, reducedBelowUse }, 'the new license has fewer units than are in use')
      }
      if (this.#validity().usageTerms === 'withheld') {
        logger.warn(
          'the terms of use require usage, but license.validation.sendUsage is false: none was sent',
        )
      }
      this.#schedule.succeeded()
      this.#ports.ended('validated')
      return
    }
    const { cause, reason } = outcome.failure ?? { cause: 'unreachable', reason: outcome.cause }
    const pauseMs = this.#schedule.failed(environment.clock.nowMs())
    logger.warn({ cause, reason, retryMinutes: pauseMs / 60_000 }, 'license not refreshed')
    this.#ports.ended(cause)
    const now = replica()
    if (now?.isServing !== true) return
    const nextMs = this.#validity().calendarMs + pauseMs
    now.proposeDuty({ op: 'license.notValidated', cause, reason, nextMs })
  }

  #times() {
    const { calendarMs, onlineMs = 0, endMs } = this.#validity()
    // The returned `midnightMs` can be any midnight in the license key's time zone. The key's expiry time (`endMs`) is
    // used for it, because a key expires at midnight.
    const { clusterUuid = '0' } = this.#context.ledger().licenses.identity ?? {}
    return { calendarMs, refreshedMs: onlineMs, midnightMs: endMs, clusterUuid, hour: this.#hour }
  }

  #nextMs(): number {
    return dueMs(this.#times()) + DAY_MS
  }

  #validity(): ResultOf<'license.validity'> {
    const answer = this.#context.ledger().query({ op: 'license.validity' })
    if (!answer.ok) throw new Error(`a read of the ledger was refused: ${answer.cause}`)
    return answer.value
  }
}

function hostAndPort(address: string): { host: string; port: number } {
  const at = address.lastIndexOf(':')
  return { host: address.slice(0, at).replace(/^\[|\]$/g, ''), port: Number(address.slice(at + 1)) }
}
