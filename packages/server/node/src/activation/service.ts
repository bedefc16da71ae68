import { KEY_FILE_FRAME_SIZE, KEY_FILE_SIZE_MAX } from '@tranca/license-key'
import {
  type ActivationAnswer,
  type ActivationRequest,
  activationPaths,
  readAnswerTo,
  signRequest,
  TRUSTED_KEYS_MAX,
} from '@tranca/license-key/activation'
import {
  checkSuccessions,
  MORE_UNITS_PARAMETER,
  SUCCESSIONS_PATH,
  type Succession,
  UNDISTRIBUTED_PARAMETER,
} from '@tranca/license-key/internal'
import { FieldError } from '@tranca/license-key/shape'
import type { FetchAnswer } from '../environment/fetch.ts'
import { otherKeyReason, type ValidationFailure } from '../licenses/validation-answer.ts'
import { currentKeyIds, type Vendor } from '../licenses/vendor-key.ts'
import { codeOf, type VendorClient } from '../licenses/vendor-line.ts'

export interface ServiceFailure {
  readonly ok: false
  readonly cause: ValidationFailure
  readonly reason: string
  /**
   * The id of the vendor key that signed the response. It is set for the reasons `unknownVendorKey` and
   * `retiredVendorKey`.
   */
  readonly keyId?: string
}

/**
 * The result of a call to the vendor's service: either a signed response (which may be a refusal) with the URL that
 * returned it, or a failure.
 */
export type ServiceAnswer =
  { readonly ok: true; readonly answer: ActivationAnswer; readonly url: string } | ServiceFailure

export interface AskOptions {
  readonly line: VendorClient
  readonly urls: readonly string[]
  readonly vendor: Vendor
  /** The cluster's private key, which signs the request to the vendor. */
  readonly privateKeyPem: string
  /**
   * True to add a question when the cluster confirms its current license key to the vendor: would a new key have more
   * license units?
   */
  readonly asksMoreUnits?: boolean
}

/**
 * Signs a request, sends it to the vendor's service, and verifies the response. If one URL gives no valid response, the
 * next URL is tried. Returns undefined if the request was cancelled because this member is stopping.
 */
export async function askService(
  request: ActivationRequest,
  { line, urls, vendor, privateKeyPem, asksMoreUnits = false }: AskOptions,
): Promise<ServiceAnswer | undefined> {
  const trustedKeys = currentKeyIds(vendor).slice(0, TRUSTED_KEYS_MAX)
  const asksKey = request.kind === 'activate' || request.kind === 'refresh'
  const query = asksKey ? `?${UNDISTRIBUTED_PARAMETER}` : asksMoreUnits ? `?${MORE_UNITS_PARAMETER}` : ''
  const body = JSON.stringify(signRequest({ ...request, trustedKeys }, privateKeyPem))
  let last: ServiceFailure = { ok: false, cause: 'unreachable', reason: 'no url' }
  for (const url of urls) {
    const answer = await line.ask(
      new URL(activationPaths[request.kind] + query, url).href,
      body,
      KEY_FILE_SIZE_MAX,
    )
    if (answer === undefined) return undefined
    const read = 'cause' in answer ? { ok: false as const, ...answer } : readAnswer(answer, request, vendor)
    if (read.ok) return { ...read, url }
    last = read
  }
  return last
}

function readAnswer(
  { status, body }: FetchAnswer,
  request: ActivationRequest,
  { publicKeyPem, successions }: Vendor,
): { readonly ok: true; readonly answer: ActivationAnswer } | ServiceFailure {
  try {
    const read = readAnswerTo(request, body, publicKeyPem, successions)
    if (read.ok) return read
    const { cause, detail } = read
    if (cause === 'otherRequest') return { ok: false, cause, reason: detail.field }
    if (cause === 'otherKey') {
      const { keyId } = JSON.parse(body) as { keyId: string }
      return { ok: false, cause: 'badSignature', reason: otherKeyReason(detail), keyId }
    }
    if (detail.field === 'signature') return { ok: false, cause: 'badSignature', reason: detail.field }
    const reason = problemOf(status, body)
    if (reason !== undefined) return { ok: false, cause: 'unreachable', reason }
    return { ok: false, cause: 'badAnswer', reason: `status ${status}, ${detail.field}` }
  } catch (error) {
    // Any exception during the parsing of the vendor's response means that the response is invalid.
    return { ok: false, cause: 'badAnswer', reason: codeOf(error) }
  }
}

/**
 * Fetches the successions (signed records that a new vendor key replaces an old one) from the vendor's service, without
 * verifying them. Returns an empty list if the service does not respond, or is too old to provide them.
 */
export async function askSuccessions(
  line: VendorClient,
  urls: readonly string[],
): Promise<readonly Succession[]> {
  for (const url of urls) {
    const answer = await line.ask(new URL(SUCCESSIONS_PATH, url).href, '{}', KEY_FILE_FRAME_SIZE)
    if (answer === undefined || 'cause' in answer || answer.status !== 200) continue
    try {
      return checkSuccessions(JSON.parse(answer.body), '')
    } catch (error) {
      if (!(error instanceof FieldError || error instanceof SyntaxError)) throw error
    }
  }
  return []
}

/**
 * Returns the problem that the vendor's service reports in an unsigned error response. Returns undefined for
 * any other body, such as the error page of a proxy.
 */
function problemOf(status: number, body: string): 'serviceFault' | 'tooManyAttempts' | undefined {
  try {
    const { type } = JSON.parse(body) as { type?: unknown }
    if (type === 'tooManyAttempts') return type
    // The request has reached the service, which cannot use it. Only the vendor can say why.
    if (status === 400 && type === 'invalid') return 'serviceFault'
    return status >= 500 && (type === 'signingUnavailable' || type === 'internal')
      ? 'serviceFault'
      : undefined
  } catch {
    return undefined
  }
}

/**
 * Returns true if a file that an administrator installs is the vendor's response to an offline request, and false if it
 * is anything else, such as a plain license key file.
 */
export function isAnswerFile(file: string): boolean {
  try {
    const { body } = JSON.parse(file) as { body?: { kind?: unknown } }
    return body?.kind === 'answer'
  } catch {
    return false
  }
}
