import type { Facts } from '../facts.ts'
import { bad, type Finding, ok, warn } from '../finding.ts'

// Whether the audit trail arrives, and whole. Only the leader reports it.

interface Failure {
  readonly reason: string
  readonly sinceMs: number
}

/** The line about a hole stays in the trail; the warning does not. */
const HOLE_MS = 7 * 86_400_000
/** Codes that other findings explain as faults of a member's certificate. Here they are about the target's. */
const OF_CERTIFICATE = /CERT/

const CAUSES: Readonly<Record<string, string>> = {
  DEPTH_ZERO_SELF_SIGNED_CERT: 'targetUntrusted',
  SELF_SIGNED_CERT_IN_CHAIN: 'targetUntrusted',
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: 'targetUntrusted',
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: 'targetUntrusted',
  ERR_TLS_CERT_ALTNAME_INVALID: 'targetMisnamed',
  CERT_HAS_EXPIRED: 'targetEnded',
  CERT_NOT_YET_VALID: 'targetEnded',
  ECONNRESET: 'targetCut',
}

/** @param count of the lines that wait */
export function undelivered(target: string, { reason, sinceMs }: Failure, count: number): Finding {
  const cause = CAUSES[reason] ?? (OF_CERTIFICATE.test(reason) ? `TLS: ${reason}` : reason)
  return bad('historyUndelivered', { target, sinceMs, cause, count })
}

export function checkHistory({ patients }: Facts): Finding[] {
  const leader = patients.find(({ examination }) => examination?.historyDelivery !== undefined)?.examination
  if (leader?.historyDelivery === undefined) return []
  const { target, waiting: count, failure, hole } = leader.historyDelivery
  const findings: Finding[] = []
  if (failure !== undefined) findings.push(undelivered(target, failure, count))
  if (hole !== undefined && leader.wallMs - hole.atMs < HOLE_MS) {
    const { atMs, lines, reason } = hole
    findings.push(warn(reason === 'restored' ? 'historyRestored' : 'historyDropped', { atMs, lines }))
  }
  return findings.length > 0 ? findings : [ok('historySent', { target })]
}
