import type { Ledger, Result } from '@tranca/ledger'
import { formatKeyFile, sendsUsage, usageTermsOf } from '@tranca/license-key'
import {
  type ActivationAnswer,
  type ActivationRequest,
  checkInstallationId,
  checkOneTimeCode,
  formatMessage,
  isInstallationId,
  LENT_ROWS_MAX,
  type LentUnits,
  newNonce,
  nonceHashOf,
  REQUEST_CODE_PATH,
  type RefreshRequest,
  readAnswerTo,
  requestCodeOf,
  type SignedRequest,
} from '@tranca/license-key/activation'
import type { VendorService } from '@tranca/license-key/activation-text'
import { followerNonce } from '@tranca/license-key/internal'
import { FieldError } from '@tranca/license-key/shape'
import type { AdminRequest, DutyRequest, ResultOf } from '@tranca/protocol'
import type { UsageReport } from '../licenses/usage-report.ts'
import { vendorInForce } from '../licenses/vendor-key.ts'
import type { VendorClient } from '../licenses/vendor-line.ts'
import { type Refusal, refuse } from '../parts/refusal.ts'
import { activateRequestOf, keyPairOf, refreshRequestOf, type Sender, uuidOf } from './identity.ts'
import {
  type AskOptions,
  askService,
  askSuccessions,
  type ServiceAnswer,
  type ServiceFailure,
} from './service.ts'
import {
  type Configured,
  knownVendor,
  offeredVendor,
  urlsInForce,
  type VendorChoice,
} from './vendor-choice.ts'

/** An administrator's request about the activation of the cluster at the vendor's license service. */
export type ActivationAdminRequest = Extract<AdminRequest, { op: `activation.${string}` }>

export interface ActivationHandlerOptions {
  readonly ledger: () => Ledger
  readonly configured: Configured
  readonly line: VendorClient
  /**
   * The setting `license.validation.sendUsage`: whether usage reports are sent to the vendor. If it is undefined, the
   * vendor's terms of use decide.
   */
  readonly sendsUsage: boolean | undefined
  readonly sender: () => Sender
  readonly usage: () => UsageReport
  readonly wallMs: () => number
  readonly randomBytes: (count: number) => Uint8Array
  /** Appends a command to the Raft log, and resolves when the ledger has applied the command. */
  readonly propose: (command: DutyRequest) => Promise<Result>
  readonly installKey: (request: { file: string; dryRun: boolean }, by: string) => Promise<Result>
}

/** The options of one refresh (the request to the vendor's service for a new license key). */
export interface RefreshOptions {
  readonly by: string
  readonly dryRun?: boolean
  readonly sendUsage?: boolean
  readonly urls?: readonly string[]
}

/** The options for processing a response of the vendor's license service. */
interface ResponseOptions {
  readonly by: string
  readonly dryRun?: boolean
  readonly sentDay?: number | undefined
  /** The URL and public keys of the vendor's service, which the ledger stores if the activation succeeds. */
  readonly service?: VendorService | undefined
}

/**
 * The result of an activation request, for the administrator. If the vendor's service failed or refused, `failure` has
 * the reason, for the log.
 */
export type ActivationOutcome = Result & { readonly failure?: Pick<ServiceFailure, 'cause' | 'reason'> }

/**
 * Sends the cluster's requests to the vendor's license service, and installs the license keys from the responses. Only
 * the leader does this.
 *
 * Each request for an activation or for a new license key is recorded in the Raft log before it is sent. So a retry by
 * any leader is the same request, and the service returns the same response.
 */
export class ActivationHandler {
  readonly #options: ActivationHandlerOptions
  #last: Promise<unknown> = Promise.resolve()

  constructor(options: ActivationHandlerOptions) {
    this.#options = options
  }

  handle(request: ActivationAdminRequest, by: string): Promise<ActivationOutcome> {
    switch (request.op) {
      case 'activation.activate':
        return this.#runSerially(() => this.#activate(request, by))
      case 'activation.refresh':
        return this.refresh({ by, dryRun: request.dryRun, sendUsage: request.sendUsage })
      case 'activation.emergency':
        return this.#runSerially(() => this.#emergency(request.reason, by))
      case 'activation.release':
        return this.#runSerially(() => this.#release(request.seen, by))
      case 'activation.request':
        return this.#runSerially(() => this.#request(request))
    }
  }

  /** Requests a license key for the coming days from the vendor's service, and installs that key. */
  refresh(options: RefreshOptions): Promise<ActivationOutcome> {
    return this.#runSerially(() => this.#refresh(options))
  }

  /**
   * Asks the vendor's license service whether a new license key would have more units than the cluster's current key.
   * The question is part of a request that confirms the current key, so nothing is written to the Raft log. Returns
   * undefined if the service does not say.
   */
  async hasMoreUnits(): Promise<boolean | undefined> {
    const choice = this.#vendor()
    const request = this.#plainRequest({ kind: 'confirm', serial: this.#validity().serial })
    if (!choice.ok || request === undefined) return undefined
    const read = await this.#ask(request, choice, { asksMoreUnits: true })
    return read?.ok ? read.answer.hasMoreUnits : undefined
  }

  /**
   * Installs the response file of an offline activation or refresh, in which a person carries the request file to the
   * vendor and brings the response back.
   */
  installAnswer(file: string, { dryRun, by }: { dryRun: boolean; by: string }): Promise<Result> {
    return this.#runSerially(async () => {
      const { configured, ledger } = this.#options
      const vendor = vendorInForce(configured.vendor, ledger())
      const { binding, begun, asked } = ledger().licenses.identity ?? {}
      const installationId = begun?.installationId ?? binding?.installationId
      if (vendor === undefined) return refuse('noVendorKey')
      if (installationId === undefined) return refuse('notActivated')
      const kind = begun === undefined ? 'refresh' : 'activate'
      const nonce = begun?.nonce ?? asked?.nonce
      // Without a nonce, no request to the vendor is pending: this response was already installed, or the leader has
      // completed an online refresh since the request was made.
      if (nonce === undefined)
        return refuse('keyReplayed', { kind: 'answer', serial: this.#validity().serial })
      const read = readAnswerTo(
        { kind, installationId, nonce },
        file,
        vendor.publicKeyPem,
        vendor.successions,
      )
      if (!read.ok) {
        return refuse(read.cause === 'otherKey' ? 'keyOtherVendor' : 'keyInvalid', read.detail)
      }
      return this.#accept(read.answer, { by, dryRun })
    })
  }

  /**
   * Runs `work` after all earlier requests to the vendor have finished. Requests for a new license key are numbered
   * consecutively, and two concurrent requests would use up two numbers.
   */
  #runSerially<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#last.then(work)
    this.#last = result.catch(() => {})
    return result
  }

  async #activate(
    request: Extract<ActivationAdminRequest, { op: 'activation.activate' }>,
    by: string,
  ): Promise<ActivationOutcome> {
    const { configured, ledger, line } = this.#options
    const { service } = request
    const choice =
      service === undefined
        ? this.#vendor()
        : await offeredVendor(configured, ledger(), service, (urls) => askSuccessions(line, urls))
    if (!choice.ok) return choice
    const made = await this.#activateRequest(request)
    return made.ok ? this.#exchange(made.signed.body, choice, { by, service: choice.toKeep }) : made
  }

  /**
   * Builds the signed request that binds an installation id to this cluster, after recording that request in the Raft
   * log.
   */
  async #activateRequest({
    installationId: givenId,
    code: givenCode,
  }: {
    readonly installationId: string
    readonly code?: string | undefined
  }): Promise<{ ok: true; signed: SignedRequest } | Refusal> {
    const { configured, ledger, propose, randomBytes, sender, wallMs } = this.#options
    let installationId: string
    let code: string
    try {
      installationId = checkInstallationId(givenId, 'installationId')
      code = checkOneTimeCode(givenCode, 'code')
    } catch (error) {
      if (!(error instanceof FieldError)) throw error
      const { field, value, expected } = error
      return refuse('invalid', { field, value, expected })
    }
    const expected = configured.vendor?.installationId ?? installationId
    if (expected !== installationId) return refuse('keyForOther', { installationId, expected })
    const begun = await propose({
      op: 'activation.begun',
      installationId,
      clusterUuid: uuidOf(randomBytes(16)),
      seed: Buffer.from(randomBytes(32)).toString('base64'),
      nonce: this.#nonce(),
      wallMs: wallMs(),
    })
    if (!begun.ok) return begun
    const identity = ledger().licenses.identity
    if (identity?.begun === undefined) return refuse('uncertain')
    const { serial, installationId: before } = this.#validity()
    const isHardlock = serial > 0 && !isInstallationId(before)
    const signed = activateRequestOf({ ...identity, begun: identity.begun }, sender(), {
      code,
      ...(isHardlock && { replaces: { installationId: before, serial } }),
    })
    return { ok: true, signed }
  }

  async #refresh({ by, dryRun = false, sendUsage, urls }: RefreshOptions): Promise<ActivationOutcome> {
    const choice = this.#vendor()
    if (!choice.ok) return choice
    const made = await this.#refreshRequest(sendUsage)
    if (!made.ok) return made
    const { signed, sentDay } = made
    return this.#exchange(signed.body, { ...choice, ...(urls && { urls }) }, { by, dryRun, sentDay })
  }

  async #emergency(reason: string, by: string): Promise<ActivationOutcome> {
    const choice = this.#vendor()
    if (!choice.ok) return choice
    const request = this.#plainRequest({ kind: 'emergency', reason })
    return request === undefined ? refuse('notActivated') : this.#exchange(request, choice, { by })
  }

  async #release(seen: string | undefined, by: string): Promise<ActivationOutcome> {
    const choice = this.#vendor()
    if (!choice.ok) return choice
    const request = this.#plainRequest({ kind: 'release' })
    if (request === undefined) return refuse('notActivated')
    const { installationId } = request
    if (seen !== undefined && seen !== installationId)
      return refuse('changedMeanwhile', { what: 'installation', installationId })
    const read = await this.#ask(request, choice)
    const isOver = read?.ok && (read.answer.refusal === undefined || read.answer.refusal.cause === 'retired')
    if (!isOver) return refusalOf(read)
    return this.#options.propose({ op: 'activation.released', installationId, by })
  }

  async #request({
    sendUsage,
    installationId,
    code,
  }: Extract<ActivationAdminRequest, { op: 'activation.request' }>): Promise<Result> {
    const { configured, ledger } = this.#options
    const hasVendor = vendorInForce(configured.vendor, ledger()) !== undefined
    if (installationId !== undefined && !hasVendor) return refuse('noVendorKey')
    const made =
      installationId === undefined
        ? await this.#refreshRequest(sendUsage)
        : await this.#activateRequest({ installationId, code })
    if (!made.ok) return made
    const { signed } = made
    const [url] = urlsInForce(configured, ledger())
    return {
      ok: true,
      value: {
        file: formatMessage(signed),
        code: signed.body.kind === 'refresh' ? requestCodeOf(signed.body) : '',
        page: url === undefined ? '' : new URL(REQUEST_CODE_PATH, url).href,
      } satisfies ResultOf<'activation.request'>,
    }
  }

  #nonce(): string {
    return followerNonce(newNonce(this.#options.randomBytes(16)))
  }

  #vendor(): VendorChoice | Refusal {
    return knownVendor(this.#options.configured, this.#options.ledger())
  }

  /**
   * Returns the signed request for a new license key. A pending request is reused; if none is pending, a new one is
   * first recorded in the Raft log.
   */
  async #refreshRequest(
    isUsageAsked = false,
  ): Promise<{ ok: true; signed: SignedRequest<RefreshRequest>; sentDay: number | undefined } | Refusal> {
    const { ledger, propose, sender, usage, wallMs } = this.#options
    if (!hasActiveInstallationId(ledger())) return refuse('notActivated')
    const asked = await propose({
      op: 'activation.asked',
      nonce: this.#nonce(),
      wallMs: wallMs(),
    })
    if (!asked.ok) return asked
    const { identity } = ledger().licenses
    if (identity?.binding === undefined || identity.asked === undefined) return refuse('uncertain')
    const hasUsage = isUsageAsked || sendsUsage(this.#options.sendsUsage, this.#validity())
    const report = hasUsage ? usage() : undefined
    const { serial, installationId } = this.#validity()
    const lent = lentUnits(ledger())
    const signed = refreshRequestOf(
      { ...identity, binding: identity.binding, asked: identity.asked },
      sender(),
      {
        serial: installationId === identity.binding.installationId ? serial : 0,
        ...(report !== undefined && report.rows.length > 0 && { usage: report.rows }),
        ...(lent.length > 0 && { lent }),
      },
    )
    return { ok: true, signed, sentDay: report?.nextDay }
  }

  /**
   * Builds a request to the vendor's service that releases the installation id, asks for an emergency license key, or
   * confirms an installed key. These requests carry no sequence number, and the service grants a repeated one only
   * once. Returns undefined if the cluster has no active installation id.
   */
  #plainRequest(
    about:
      | { readonly kind: 'release' }
      | { readonly kind: 'emergency'; readonly reason: string }
      | { readonly kind: 'confirm'; readonly serial: number },
  ): ActivationRequest | undefined {
    const { ledger, wallMs } = this.#options
    const { identity } = ledger().licenses
    if (identity?.binding === undefined || !hasActiveInstallationId(ledger())) return undefined
    const { clusterUuid, binding } = identity
    const { installationId, lastNonce } = binding
    const sentAt = new Date(wallMs()).toISOString()
    return {
      format: 1,
      installationId,
      clusterUuid,
      nonce: this.#nonce(),
      sentAt,
      lastNonceHash: nonceHashOf(lastNonce),
      ...about,
    }
  }

  /**
   * Signs a request with the cluster's private key and sends it to the vendor's service. The caller must ensure that
   * the ledger already has the cluster's identity, which contains that key.
   */
  #ask(
    request: ActivationRequest,
    choice: VendorChoice,
    options: Pick<AskOptions, 'asksMoreUnits'> = {},
  ): Promise<ServiceAnswer | undefined> {
    const { ledger, line } = this.#options
    const vendor = { ...choice.vendor, successions: ledger().licenses.successions }
    const { privateKeyPem } = keyPairOf(ledger().licenses.identity!)
    return askService(request, { line, urls: choice.urls, vendor, privateKeyPem, ...options })
  }

  /**
   * Sends a request to the vendor's service, installs the license key from the response, and confirms the installation
   * to the service. If the new key has fewer units, the confirmation lets the service give the freed units to other
   * installations.
   */
  async #exchange(
    request: ActivationRequest,
    choice: VendorChoice,
    taking: ResponseOptions,
  ): Promise<ActivationOutcome> {
    const read = await this.#ask(request, choice)
    if (!read?.ok || read.answer.refusal !== undefined) return refusalOf(read)
    const outcome = await this.#accept(read.answer, taking)
    const key = read.answer.key?.body
    if (!outcome.ok || taking.dryRun === true || key?.kind !== 'license') return outcome
    const confirmation = this.#plainRequest({ kind: 'confirm', serial: key.serial })
    // The response to the confirmation is ignored. An older vendor service does not support confirmations, and the next
    // refresh request reports the installed license key again.
    if (confirmation !== undefined) await this.#ask(confirmation, { ...choice, urls: [read.url] })
    return outcome
  }

  /**
   * Applies a response of the vendor's service. For a refresh, the license key is installed first, and only then is the
   * request marked as answered. If this leader fails between the two steps, the next leader repeats the request and
   * gets the same response.
   */
  async #accept(
    answer: ActivationAnswer,
    { by, dryRun = false, sentDay, service }: ResponseOptions,
  ): Promise<ActivationOutcome> {
    const { installKey, propose } = this.#options
    if (answer.refusal !== undefined) return refusalOf({ ok: true, answer, url: '' })
    const settles = answer.to === 'activate' || answer.to === 'refresh'
    // Bind the new installation id to the cluster first, because the ledger accepts a license key for that id only
    // after the binding.
    if (answer.to === 'activate' && !dryRun) {
      const bound = await propose({
        op: 'activation.answered',
        nonce: answer.nonce,
        by,
        ...(service && { service }),
      })
      if (!bound.ok) return bound
    }
    const file = answer.key === undefined ? undefined : formatKeyFile(answer.key)
    const installed = file === undefined ? this.#unchanged() : await installKey({ file, dryRun }, by)
    // A repeated response from the vendor contains the license key that is already installed, which is not an error.
    const isKnown = !installed.ok && installed.cause === 'keyReplayed'
    if (!installed.ok && !isKnown) {
      return { ...installed, failure: { cause: 'badAnswer', reason: installed.cause } }
    }
    if (settles && !dryRun) {
      if (answer.to === 'refresh') {
        const settled = await propose({ op: 'activation.answered', nonce: answer.nonce })
        if (!settled.ok) return settled
      }
      const signedMs = Date.parse(answer.answeredAt)
      const { calendarMs: wallMs } = this.#validity()
      const day = sentDay === undefined ? {} : { sentDay }
      const { undistributed = [] } = answer
      const validated = await propose({
        op: 'license.validated',
        wallMs,
        signedMs,
        ...day,
        ...this.#termsOf(answer),
        undistributed,
      })
      if (!validated.ok) return validated
    }
    const { notice, emergencyLeft } = answer
    return {
      ok: true,
      value: {
        ...(installed.ok ? installed.value : this.#unchanged().value),
        ...(file !== undefined && { file }),
        ...(notice !== undefined && { notice }),
        ...(emergencyLeft !== undefined && { emergencyLeft }),
      },
    }
  }

  #termsOf({ needsUsage }: ActivationAnswer): { readonly usageTerms?: string } {
    return needsUsage === undefined ? {} : { usageTerms: usageTermsOf(this.#options.sendsUsage, needsUsage) }
  }

  #unchanged(): Extract<Result, { ok: true }> {
    const { serial, state: validity } = this.#validity()
    const none = { added: [], removed: [], changed: [], reducedBelowUse: [] }
    return { ok: true, value: { installed: false, kind: 'license', serial, ...none, validity } }
  }

  #validity(): ResultOf<'license.validity'> {
    const answer = this.#options.ledger().query({ op: 'license.validity' })
    if (!answer.ok) throw new Error(`a read of the ledger was refused: ${answer.cause}`)
    return answer.value
  }
}

/**
 * Returns true if the cluster has an installation id that it may use at the vendor's service. Returns false if the
 * cluster was never activated, has released the id, or is a test copy of another cluster.
 */
export function hasActiveInstallationId(ledger: Pick<Ledger, 'licenses'>): boolean {
  const { identity } = ledger.licenses
  return identity?.binding !== undefined && identity.binding.end === undefined
}

/**
 * Returns the license units that this cluster currently lends to sites (other clusters of the customer), by site and
 * product.
 */
function lentUnits(ledger: Ledger): readonly LentUnits[] {
  const answer = ledger.query({ op: 'site.list' })
  if (!answer.ok) return []
  return answer.value.sites
    .flatMap(({ site, products }) => products.map(({ product, lent: units }) => ({ site, product, units })))
    .filter(({ units }) => units > 0)
    .slice(0, LENT_ROWS_MAX)
}

function refusalOf(read: ServiceAnswer | undefined): Refusal & ActivationOutcome {
  if (read === undefined) return refuse('uncertain')
  if (!read.ok) {
    const { cause, reason, keyId } = read
    const detail = { failure: cause, reason, ...(keyId && { keyId }) }
    return { ...refuse('vendorUnreachable', detail), failure: { cause, reason } }
  }
  const { cause: refusal = 'retired', ...detail } = read.answer.refusal ?? {}
  return {
    ...refuse('vendorRefused', { refusal, ...detail }),
    failure: { cause: 'refused', reason: refusal },
  }
}
