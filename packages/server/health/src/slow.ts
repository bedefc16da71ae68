import type { Admin, NodeReport } from '@tranca/client'
import { type Facts, factsOf } from './facts.ts'

type Seen = Pick<Facts, 'best' | 'isLed' | 'patients' | 'silent'>

/**
 * Returns the ids of the members that are slow but not down: the request to them timed out, but another member is
 * connected to them.
 */
export function slowMembers({ best, patients, silent }: Seen): number[] {
  const isHeard = (id: number) =>
    patients.some(({ status }) => status.members.some((member) => member.id === id && member.alive))
  return best.members
    .filter(({ id }) => !patients.some(({ status }) => status.node === id))
    .filter(
      ({ client, id }) => isHeard(id) && silent.some(({ address, isLate }) => isLate && address === client),
    )
    .map(({ id }) => id)
}

/**
 * Returns true if the leader is slow but not down: the request to it timed out, but all members that answered still
 * follow it.
 */
export function isLeaderSlow(facts: Seen): boolean {
  const leader = facts.best.leader?.node
  if (facts.isLed || leader === undefined) return false
  return (
    facts.patients.every(({ status }) => status.leader?.node === leader) &&
    slowMembers(facts).includes(leader)
  )
}

/**
 * Asks all members for their status, and once more if one seems slow. The other members answered before the request to
 * that one timed out. If it had just lost its power, they have noticed that only since then.
 */
export async function settledReports(admin: Pick<Admin, 'statusOfAll'>): Promise<NodeReport[]> {
  const reports = await admin.statusOfAll()
  const facts = factsOf(reports)
  return facts !== undefined && slowMembers(facts).length > 0 ? admin.statusOfAll() : reports
}
