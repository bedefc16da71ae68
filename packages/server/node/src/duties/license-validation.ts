import type { Ledger } from '@tranca/ledger'
import { proven, type ValidationRequest } from '@tranca/license-key'
import { isInstallationId } from '@tranca/license-key/activation'
import type { Succession } from '@tranca/license-key/internal'
import { followerNonce } from '@tranca/license-key/internal'
import type { ResultOf } from '@tranca/protocol'
import type { Logger } from 'pino'
import type { Config } from '../config/schema.ts'
import type { Clock } from '../environment/clock.ts'
import type { Fetch, FetchAnswer, HttpProxy } from '../environment/fetch.ts'
import type { UsageReport } from '../licenses/usage-report.ts'
import { type ReadAnswer, readAnswer, type ValidationFailure } from '../licenses/validation-answer.ts'
import { codeOf, type NoAnswer, VendorClient } from '../licenses/vendor-line.ts'
import { limits } from '../limits.ts'
import type { Replica } from '../replica/replica.ts'

export type ValidationConfig = NonNullable<NonNullable<Config['license']>['validation']>

export interface ValidationOptions {
  readonly config: ValidationConfig
  readonly cluster: string
  readonly publicKeyPem: string
  readonly replica: Pick<Replica, 'isServing' | 'proposeDuty'> & {
    readonly ledger: Pick<Ledger, 'licenses'>
  }
  readonly validity: () => ResultOf<'license.validity'>
  /**
   * Returns the license usage of the days that have not yet been reported to the vendor. Called only if the
   * configuration enables `sendUsage`.
   */
  readonly usage: (since: ResultOf<'license.validity'>) => UsageReport
  /**
   * Returns the signature of the installed license key, which proves to the vendor which customer sends the usage
   * report.
   */
  readonly keySignature: () => string
  /**
   * Returns true once this leader has reported the current date to the ledger. After an outage, the ledger's date is
   * stale until then.
   */
  readonly isCalendarReported: () => boolean
  readonly clock: Clock
  readonly fetch: Fetch
  readonly proxy?: HttpProxy | undefined
  /** Returns a unique random string of letters and digits. */
  readonly nonce: () => string
  readonly logger: Logger
  readonly ended: (result: 'validated' | ValidationFailure) => void
}

/** The interval at which the leader checks whether an online license validation is due. */
const LOOK_MS = 1_000
const MINUTE_MS = 60_000
const HOUR_MS = 3_600_000

/**
 * Asks the vendor's server periodically (by default once a day) whether the installed license key is valid, for an
 * installation with a hardlock (USB or TPM key). Only the leader asks, and only over an outbound connection.
 * The ledger stores the time of the last validation, so a change of leader does not restart the interval. The ledger
 * also stores the last failure for administrators, and counts the days without a validation.
 */
export class LicenseValidation {
  readonly #options: ValidationOptions
  readonly #line: VendorClient
  /**
   * The serial number of the license key whose validation this node last applied from the log. A key with another
   * serial number is validated at once.
   */
  #validatedSerial = 0
  #askedSerial = 0
  #lookMs = Number.NEGATIVE_INFINITY
  #retryMs = Number.NEGATIVE_INFINITY
  #isAsking = false

  constructor(options: ValidationOptions) {
    this.#options = options
    const { clock, config, fetch, proxy } = options
    this.#line = new VendorClient({ clock, fetch, proxy, timeoutMs: config.timeoutMs })
  }

  tick(): void {
    const { clock, config, isCalendarReported, replica, validity } = this.#options
    if (this.#isAsking || !replica.isServing || !isCalendarReported()) return
    const now = clock.nowMs()
    if (now - this.#lookMs < LOOK_MS) return
    this.#lookMs = now
    const { serial, calendarMs, installationId, validatedMs } = validity()
    // Skip the validation if no license key is installed, or if the installation is activated (registered at the
    // vendor). An activated installation is validated by its daily refresh with the vendor.
    if (serial === 0 || isInstallationId(installationId)) return
    const isValidated =
      serial === this.#validatedSerial && calendarMs - validatedMs < config.everyHours * HOUR_MS
    if (isValidated || (serial === this.#askedSerial && now < this.#retryMs)) return
    this.#askedSerial = serial
    this.#ask()
  }

  /**
   * Records that the installed license key is validated. Called when a validation is applied from the log, whichever
   * leader wrote it.
   */
  applied(): void {
    this.#validatedSerial = this.#options.validity().serial
  }

  /**
   * Stops the communication with the vendor: no more requests are sent, and the response to a pending request is
   * ignored.
   */
  stop(): void {
    this.#line.stop()
  }

  #ask(): void {
    const { cluster, config, keySignature, nonce, publicKeyPem, replica, usage, validity } = this.#options
    const view = validity()
    const { installationId, serial } = view
    const asked = { installationId, serial, cluster, nonce: followerNonce(nonce()) }
    const report = config.sendUsage ? usage(view) : undefined
    const request: ValidationRequest =
      report === undefined ? asked : proven({ ...asked, usage: report.rows }, keySignature())
    this.#isAsking = true
    this.#line
      .ask(config.url, JSON.stringify(request), limits.validationAnswerSizeMax)
      .then((answer) => {
        if (answer === undefined) return
        this.#isAsking = false
        this.#ended(
          request,
          readAnswerOrFailure(answer, request, publicKeyPem, replica.ledger.licenses.successions),
          report?.nextDay,
        )
      })
      .catch((error: unknown) => this.#options.logger.error({ err: error }, 'defect in a validation'))
  }

  #ended(request: ValidationRequest, result: ReadAnswer, sentDay: number | undefined): void {
    const { clock, config, ended, logger, replica, validity } = this.#options
    this.#retryMs = clock.nowMs() + config.retryMinutes * MINUTE_MS
    const { serial, calendarMs, validatedMs, state } = validity()
    if (!result.ok) {
      const { cause, reason } = result
      const days = Math.floor((calendarMs - validatedMs) / (24 * HOUR_MS))
      const { retryMinutes } = config
      logger.warn(
        { cause, reason, serial: request.serial, days, state, retryMinutes },
        'license not validated',
      )
      ended(cause)
      const nextMs = calendarMs + retryMinutes * MINUTE_MS
      if (replica.isServing) replica.proposeDuty({ op: 'license.notValidated', cause, reason, nextMs })
      return
    }
    logger.info({ serial: request.serial }, 'license validated online')
    ended('validated')
    // Record the validation only if this node still leads and the license key is unchanged: a new leader validates by
    // itself, and the response does not cover another key. The recorded date comes from the ledger's calendar, not from
    // this machine's wall clock.
    if (replica.isServing && serial === request.serial) {
      const { signedMs, successions } = result
      replica.proposeDuty({
        op: 'license.validated',
        wallMs: calendarMs,
        signedMs,
        ...(sentDay !== undefined && { sentDay }),
        ...(successions && { successions }),
      })
    }
  }
}

function readAnswerOrFailure(
  answer: FetchAnswer | NoAnswer,
  request: ValidationRequest,
  publicKeyPem: string,
  followed: readonly Succession[],
): ReadAnswer {
  if ('cause' in answer) return { ok: false, ...answer }
  try {
    return readAnswer(answer, request, publicKeyPem, followed)
  } catch (error) {
    // Treat any error while parsing the vendor's response as an invalid response.
    return { ok: false, cause: 'badAnswer', reason: codeOf(error) }
  }
}
