import { examined, type Facts } from '../facts.ts'
import { bad, type Finding, info, outage, warn } from '../finding.ts'
import { worst } from './worst.ts'

// ERPs that are not served although the members' own probe is.

/** Among many clients, a few always fall silent: a laptop is closed, a line is down. */
const CUT_OFF_SHARE = 0.25
/** A program beside the leader keeps its session when the network fails for all others. */
const NEARLY_ALL = 0.75
/** A client that is refused also closes the connections that it had before. */
const SETTLED_MS = 5_000
const KILLED_SHOWN_MS = 600_000

/** A client is refused at each member that it tries. The member that refused it most often speaks for all. */
export function checkRefusedClients(facts: Facts): Finding[] {
  const all = examined(facts)
    .flatMap(({ refusedClients = [], wallMs }) =>
      refusedClients.filter(({ ageMs, name }) => !hasGotIn(facts, name, wallMs - ageMs)),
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
      // Only an ended certificate is surely an ERP's. The others may be shut out on purpose.
      return (reason === 'certificateEnded' ? outage : bad)('clientRefused', values)
    })
  return worst(found, 'moreRefusedClients')
}

function memberAt(facts: Facts, host: string): string | undefined {
  const members = examined(facts).flatMap(({ configured }) => configured)
  const there = members.filter(({ client }) => client.replace(/^\[|\]?:\d+$/g, '') === host)
  return [...new Set(there.map(({ name }) => name))].join(', ') || undefined
}

/** A client of the HTTP port shows its new certificate only to the member that has the address by then. */
function hasGotIn({ nowMs, patients }: Facts, name: string, sinceMs: number): boolean {
  return patients.some(({ certificates }) =>
    certificates?.clients.some(
      (seen) =>
        seen.name === name && !seen.isConnected && seen.endMs > nowMs && seen.seenMs > sinceMs + SETTLED_MS,
    ),
  )
}

/** False also if the leader is of a release that does not say it. */
export function hasProductionSessions(facts: Facts): boolean {
  return examined(facts).some((member) => member.name === facts.best.name && member.hasProductionSessions)
}

export function checkLostSessions(facts: Facts): Finding[] {
  return examined(facts).flatMap(({ lostSessions, name }) => {
    if (lostSessions === undefined) return []
    const { ageMs, count, machines = 0, names, of, silent } = lostSessions
    const values = { ageMs, clients: names.join(', ') || '?', name, of }
    const isOutage = !hasProductionSessions(facts) || (machines > 1 && silent >= NEARLY_ALL * of)
    if (silent >= CUT_OFF_SHARE * of)
      return [(isOutage ? outage : warn)('clientsCutOff', { ...values, count: silent })]
    return count > 1 && ageMs < KILLED_SHOWN_MS ? [info('sessionsExpired', { ...values, count })] : []
  })
}
