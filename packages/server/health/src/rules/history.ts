import { examinationsOf, type Facts } from '../facts.ts'
import { bad, type Finding, ok, warn } from '../finding.ts'

// These health rules check that the audit trail reaches the external log server without holes. The leader sends the
// trail, and the other members test their connection to that server.

interface Failure {
  readonly reason: string
  readonly sinceMs: number
}

/**
 * How long the warning about a hole (lost lines) in the audit trail is shown. The line that records the hole stays in
 * the trail permanently.
 */
const HOLE_WARNING_MS = 7 * 86_400_000
/**
 * Matches the TLS error codes about certificates. Other findings explain these codes as faults of a member's
 * certificate, but for the audit trail they concern the log server's certificate.
 */
const CERTIFICATE_ERROR = /CERT/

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

/**
 * Returns the finding that the audit trail cannot be delivered to the log server `target`.
 * @param count the number of lines that wait to be sent
 */
export function undelivered(target: string, { reason, sinceMs }: Failure, count: number): Finding {
  return bad('historyUndelivered', { target, sinceMs, cause: causeOf(reason), count })
}

function causeOf(reason: string): string {
  return CAUSES[reason] ?? (CERTIFICATE_ERROR.test(reason) ? `TLS: ${reason}` : reason)
}

function unreachable(facts: Facts, target: string): Finding[] {
  return examinationsOf(facts).flatMap(({ name, historyUnreachable: tried }) =>
    tried?.target === target
      ? [warn('historyUnreachable', { name, target, cause: causeOf(tried.reason) })]
      : [],
  )
}

export function checkHistory(facts: Facts): Finding[] {
  const { patients } = facts
  const leader = patients.find(({ examination }) => examination?.historyDelivery !== undefined)?.examination
  if (leader?.historyDelivery === undefined) return []
  const { target, waiting: count, failure, hole } = leader.historyDelivery
  const findings = failure === undefined ? unreachable(facts, target) : [undelivered(target, failure, count)]
  if (hole !== undefined && leader.wallMs - hole.atMs < HOLE_WARNING_MS) {
    const { atMs, lines, reason } = hole
    const [first] = lines.split('..')
    findings.push(warn(reason === 'restored' ? 'historyRestored' : 'historyDropped', { atMs, first, lines }))
  }
  return findings.length > 0 ? findings : [ok('historySent', { target })]
}
