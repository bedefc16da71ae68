import type { Facts } from '../facts.ts'
import { type Finding, outage } from '../finding.ts'
import { isLeaderSlow } from '../slow.ts'
import { votesOf } from '../survival.ts'

/**
 * Returns the findings for the case that none of the members that answered is the leader. The members on the other side
 * of a network partition may still have a leader.
 */
export function withoutLeader(facts: Facts): Finding[] {
  const { all, missing, needed, there } = votersOf(facts)
  const noLeader = outage('noLeader', { all, there })
  if (there >= needed) return [noLeader]
  const others = mayOthersServe(facts) ? [outage('othersMayServe', { names: missing.join(', ') })] : []
  return [...others, noLeader, outage('noMajority', { all, needed })]
}

/**
 * Returns true if the voters that did not answer are a majority, so that they may have a leader and serve ERPs on the
 * other side of a network partition.
 */
export function mayOthersServe(facts: Facts): boolean {
  const { missing, needed } = votersOf(facts)
  return !facts.isLed && !isLeaderSlow(facts) && missing.length >= needed
}

function votersOf({ best, patients }: Facts) {
  const voters = best.members.filter(({ role }) => role === 'voter')
  const missing = voters
    .filter(({ id }) => !patients.some(({ status }) => status.node === id))
    .map(({ name }) => name)
  const { all, spare, there } = votesOf(best, false, new Set(patients.map(({ status }) => status.node)))
  return { all, missing, needed: there - spare, there }
}
