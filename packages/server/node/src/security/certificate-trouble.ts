import type { Sentence } from '@tranca/tool/sentences'
import { say } from '../texts/reports.ts'

/**
 * Returns a readable explanation of why TLS refused a certificate. A certificate that is expired or not yet valid may
 * be correct while a clock is wrong, so the explanation then includes this machine's time.
 *
 * @param code the TLS error code, such as CERT_NOT_YET_VALID
 * @param wallMs this machine's time, in epoch milliseconds
 */
export function certificateTrouble(code: string, wallMs: number): Sentence | string {
  if (unknownAuthorityCodes.has(code)) return say('otherAuthority', { code })
  const isAboutTime = code === 'CERT_NOT_YET_VALID' || code === 'CERT_HAS_EXPIRED'
  return isAboutTime ? say(code, { code, now: new Date(wallMs).toISOString() }) : code
}

/**
 * The TLS error codes for a certificate from an unknown authority. The usual cause is that `tranca init` was run on
 * each machine, which creates a separate authority on each.
 */
const unknownAuthorityCodes: ReadonlySet<string> = new Set([
  'DEPTH_ZERO_SELF_SIGNED_CERT',
  'SELF_SIGNED_CERT_IN_CHAIN',
  'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
  'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
])
