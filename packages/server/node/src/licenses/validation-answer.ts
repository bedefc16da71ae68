import { type KeyDetail, type ValidationRequest, verifyValidation } from '@tranca/license-key'
import { newSuccessions, type Succession } from '@tranca/license-key/internal'
import type { FetchAnswer } from '../environment/fetch.ts'

/**
 * The reasons why the online validation of a license key can fail:
 * - `unreachable`, `timeout`: the vendor did not respond, or reported a temporary problem;
 * - `refused`: the vendor refused the validation, and `reason` says why;
 * - `badAnswer`: the response is malformed, or has an unexpected HTTP status;
 * - `badSignature`: the response is not signed with a vendor key that this member trusts;
 * - `otherRequest`: the response is signed, but for another installation, license key or nonce.
 */
export const validationFailures = [
  'unreachable',
  'timeout',
  'refused',
  'badAnswer',
  'badSignature',
  'otherRequest',
] as const
export type ValidationFailure = (typeof validationFailures)[number]

export type ReadAnswer =
  /**
   * A successful online validation of the license key. `signedMs` is the time that the vendor signed in its response.
   * `successions` are the changes of the vendor's signing key that are new to the cluster.
   */
  | { readonly ok: true; readonly signedMs: number; readonly successions?: readonly Succession[] }
  | { readonly ok: false; readonly cause: ValidationFailure; readonly reason: string }

/**
 * Parses the vendor's response to an online validation of the license key. Checks that the vendor signed the response,
 * and that it confirms exactly this request.
 */
export function readAnswer(
  answer: FetchAnswer,
  request: ValidationRequest,
  publicKeyPem: string,
  followed: readonly Succession[] = [],
): ReadAnswer {
  const { status } = answer
  let value: unknown
  try {
    value = JSON.parse(answer.body)
  } catch {
    return { ok: false, cause: 'badAnswer', reason: `status ${status}, no JSON` }
  }
  if (status !== 200) {
    const code = refusalOf(value)
    if (status === 403 && code !== undefined) return { ok: false, cause: 'refused', reason: code }
    return { ok: false, cause: 'badAnswer', reason: `status ${status}` }
  }
  const verified = verifyValidation(value, publicKeyPem, followed)
  if (!verified.ok) {
    const { cause, detail } = verified
    if (cause === 'otherVendor') return { ok: false, cause: 'badSignature', reason: otherKeyReason(detail) }
    return { ok: false, cause: cause === 'invalid' ? 'badAnswer' : 'badSignature', reason: detail.field }
  }
  for (const field of ['installationId', 'serial', 'nonce'] as const) {
    if (verified.body[field] !== request[field]) return { ok: false, cause: 'otherRequest', reason: field }
  }
  const successions = newSuccessions(followed, verified.successions)
  return {
    ok: true,
    signedMs: Date.parse(verified.body.validatedAt),
    ...(successions.length > 0 && { successions }),
  }
}

/**
 * Returns whether an untrusted signing key of the vendor is retired or unknown. The remedies differ: an administrator
 * can add an unknown key to the configuration, but only the vendor can stop signing with a retired key.
 */
export function otherKeyReason({ succession }: KeyDetail): 'retiredVendorKey' | 'unknownVendorKey' {
  return succession === 'retired' ? 'retiredVendorKey' : 'unknownVendorKey'
}

/**
 * Returns the error code in the vendor's refusal. Returns undefined if the value does not look like a code, so that
 * arbitrary text never reaches the log.
 */
function refusalOf(value: unknown): string | undefined {
  if (typeof value !== 'object' || value === null || !('error' in value)) return undefined
  const { error } = value
  if (typeof error !== 'object' || error === null || !('code' in error)) return undefined
  return typeof error.code === 'string' && /^[A-Za-z]{1,40}$/.test(error.code) ? error.code : undefined
}
