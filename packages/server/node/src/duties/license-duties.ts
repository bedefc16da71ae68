import type { LedgerEvent } from '@tranca/ledger'
import type { DutyRequest, ResultOf } from '@tranca/protocol'
import { randomHex } from '../environment/environment.ts'
import { LicenseMetrics } from '../licenses/license-metrics.ts'
import { usageReport } from '../licenses/usage-report.ts'
import type { ValidationFailure } from '../licenses/validation-answer.ts'
import type { Vendor } from '../licenses/vendor-key.ts'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import type { Replica } from '../replica/replica.ts'
import { LicenseCalendar } from './license-calendar.ts'
import { LicenseIntegrity } from './license-integrity.ts'
import { LicenseValidation } from './license-validation.ts'

/**
 * Runs the periodic license work of this member. The leader reports the date to the ledger. If the leader has the
 * vendor's public key, it also verifies the installed license key. Each member logs changes of the license key and of
 * the license rules.
 */
export class LicenseDuties implements Part {
  readonly #context: NodeContext
  readonly #vendor: Vendor | undefined
  readonly #medianMs: (voters: readonly number[]) => number | undefined
  readonly #metrics: LicenseMetrics
  #calendar: LicenseCalendar | undefined
  #integrity: LicenseIntegrity | undefined
  #validation: LicenseValidation | undefined
  #preparedSerial = 0

  /** @param medianMs returns the median of the given voters' wall clocks */
  constructor(
    context: NodeContext,
    vendor: Vendor | undefined,
    medianMs: (voters: readonly number[]) => number | undefined,
  ) {
    this.#context = context
    this.#medianMs = medianMs
    this.#vendor = vendor
    this.#metrics = new LicenseMetrics(context.metrics, context.ledger)
  }

  /**
   * True once this leader has reported the current date to the ledger. After an outage, the ledger's date is stale
   * until then.
   */
  get isCalendarReported(): boolean {
    return this.#calendar?.isReported === true
  }

  /** Counts the result of an online license validation with the vendor in the metrics. */
  asked(result: 'validated' | ValidationFailure): void {
    this.#metrics.validationEnded(result)
  }

  /** Counts a refused request for license units in the metrics. */
  denied(cause: string, isHomologation: boolean): void {
    this.#metrics.denied(cause, isHomologation)
  }

  takesPart(replica: Replica): void {
    const { config, environment, ledger, logger } = this.#context
    const { clock, fetch } = environment
    const vendor = this.#vendor
    const medianMs = () => this.#medianMs(replica.confState.voters)
    this.#calendar = new LicenseCalendar({ replica, clock, medianMs })
    const hardlockFile = () => ledger().licenses.licenseKey().hardlockFile
    this.#integrity = new LicenseIntegrity({ replica, ledger, vendor, clock, logger, hardlockFile })
    const validation = config.license?.validation
    if (vendor === undefined || validation === undefined) return
    this.#validation = new LicenseValidation({
      config: validation,
      cluster: config.cluster,
      publicKeyPem: vendor.publicKeyPem,
      replica,
      validity: () => {
        const answer = ledger().query({ op: 'license.validity' })
        if (!answer.ok) throw new Error(`a read of the ledger was refused: ${answer.cause}`)
        return answer.value as ResultOf<'license.validity'>
      },
      usage: (since) => usageReport(ledger(), since),
      keySignature: () => ledger().licenses.licenseKey().signature,
      isCalendarReported: () => this.isCalendarReported,
      clock,
      fetch,
      proxy: vendor.proxy,
      nonce: () => randomHex(environment, 16),
      logger,
      ended: (result) => this.asked(result),
    })
  }

  /** Returns the commands that a new leader writes into the first entry of its term: the date report. */
  firstDuties(): readonly DutyRequest[] {
    return this.#calendar?.firstDuties() ?? []
  }

  tick(): void {
    this.#calendar?.tick()
    const { serial } = this.#context.ledger().licenses.licenseKey()
    if (serial !== this.#preparedSerial) this.#integrity?.keyChanged()
    this.#preparedSerial = serial
    this.#integrity?.tick()
    this.#validation?.tick()
  }

  applied({ op }: DutyRequest): void {
    if (op === 'license.calendar') this.#calendar?.applied()
    if (op === 'license.validated') this.#validation?.applied()
  }

  event(event: LedgerEvent): void {
    const { logger } = this.#context
    if (event.kind === 'license.validity') {
      const { value: state, reason } = event
      logger[state === 'valid' ? 'info' : 'warn']({ state, reason }, 'license validity')
    } else if (event.kind === 'license.key')
      logger.info(
        { serial: event.value },
        event.reason === 'waiting' ? 'license key waits' : 'license key installed',
      )
    else if (event.kind === 'license.rules') logger.info({ version: event.value }, 'license rules replaced')
  }

  stop(): void {
    this.#validation?.stop()
  }
}
