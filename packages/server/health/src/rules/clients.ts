import { examinationsOf, type Facts } from '../facts.ts'
import { bad, type Finding, info, outage, warn } from '../finding.ts'
import { worst } from './worst.ts'

// These health rules detect ERPs that are not served even though the members' own probes succeed.

/**
 * The share of all sessions that must expire with a silent connection before clients are reported as cut off. Among
 * many clients, a few always go silent, for example when a laptop is closed or a link is down.
 */
const CUT_OFF_SHARE = 0.25
/**
 * The share of all sessions that must go silent for an outage to be reported. It is below 100%, because a program close
 * to the leader keeps its session when the network fails for all others.
 */
const NEARLY_ALL = 0.75
/**
 * The time after a client was refused during which a recorded use of its certificate does not prove a successful login.
 * A refused client also closes its earlier connections, and each close is recorded as a use.
 */
const CLOSE_AFTER_REFUSAL_MS = 5_000
const KILLED_SHOWN_MS = 600_000

/**
 * Reports the clients whose credentials are refused. A client is refused at each member that it tries, so only the
 * report of the member that refused it most often is used.
 */
export function checkRefusedClients(facts: Facts): Finding[] {
  const all = examinationsOf(facts)
    .flatMap(({ refusedClients = [], wallMs }) =>
      refusedClients.filter(({ ageMs, name }) => !hasConnectedSince(facts, name, wallMs - ageMs)),
    )
    .toSorted((one, other) => Number(other.isLasting) - Number(one.isLasting) || other.count - one.count)
  const found = all
    .filter((client) => client === all.find(({ host, name }) => name === client.name && host === client.host))
    .map(({ ageMs, host, isLasting, name, reason }) => {
      const values = { address: host, ageMs, name, reason }
      const member =
        name === 'admin' && /^(revoked|certificateRevoked)$/.test(reason) && memberAt(facts, host)
      if (member) return bad('memberAdminRevoked', { name: member })
      if (reason === 'revoked') return info('clientRevoked', values)
      if (!isLasting) return info('clientRefusedOnce', values)
      // Only an expired certificate is reported as an outage, because it certainly belongs to an ERP. Clients refused
      // for other reasons may be excluded on purpose.
      return (reason === 'certificateEnded' ? outage : bad)('clientRefused', values)
    })
  return worst(found, 'moreRefusedClients')
}

function memberAt(facts: Facts, host: string): string | undefined {
  const members = examinationsOf(facts).flatMap(({ configured }) => configured)
  const there = members.filter(({ client }) => client.replace(/^\[|\]?:\d+$/g, '') === host)
  return [...new Set(there.map(({ name }) => name))].join(', ') || undefined
}

/**
 * Returns true if the named client has used a valid certificate at any member since it was refused at `sinceMs`. All
 * members are checked, because an HTTP client presents its new certificate only to the member that holds the virtual
 * address at that time.
 */
function hasConnectedSince({ nowMs, patients }: Facts, name: string, sinceMs: number): boolean {
  return patients.some(({ certificates }) =>
    certificates?.clients.some(
      (seen) =>
        seen.name === name &&
        !seen.isConnected &&
        seen.endMs > nowMs &&
        seen.seenMs > sinceMs + CLOSE_AFTER_REFUSAL_MS,
    ),
  )
}

/**
 * Returns true if the leader reports an open session of a production installation. Returns false if the leader's
 * release is too old to report that.
 */
export function hasProductionSessions(facts: Facts): boolean {
  return examinationsOf(facts).some(
    (member) => member.name === facts.best.name && member.hasProductionSessions,
  )
}

export function checkLostSessions(facts: Facts): Finding[] {
  return examinationsOf(facts).flatMap(({ lostSessions, name }) => {
    if (lostSessions === undefined) return []
    const { ageMs, count, machines = 0, names, of, silent } = lostSessions
    const values = { ageMs, clients: names.join(', ') || '?', name, of }
    const isOutage = !hasProductionSessions(facts) || (machines > 1 && silent >= NEARLY_ALL * of)
    if (silent >= CUT_OFF_SHARE * of)
      return [(isOutage ? outage : warn)('clientsCutOff', { ...values, count: silent })]
    return count > 1 && ageMs < KILLED_SHOWN_MS ? [info('sessionsExpired', { ...values, count })] : []
  })
}
