import type { Facts } from '../facts.ts'
import { type Finding, ok, outage, warn } from '../finding.ts'

export function checkHardlocks({ best, patients }: Facts): Finding[] {
  const { hardlock } = best
  if (hardlock === undefined) return []
  const statusOf = (id: number) => patients.find(({ status }) => status.node === id)?.status
  const isProved = (id: number) => hardlock.members.some((shown) => shown.id === id && shown.mayLead)
  // The last proof of a member that has gone is still on the list for a while.
  const there = best.members.filter(({ id, alive }) => alive || statusOf(id) !== undefined)
  const names = there.filter(({ id }) => isProved(id)).map(({ name }) => name)
  // A witness has no device, and is not meant to lead.
  const unproved = there
    .filter(({ id, role, drained }) => role === 'voter' && !drained && !isProved(id))
    .filter(({ id }) => (statusOf(id)?.hardlock?.devices.length ?? 0) > 0)
    .map(({ name }) => warn('cannotLead', { name }))
  if (names.length === 0) return [outage('noHardlock'), ...unproved]
  if (names.length === 1 && best.members.length > 1)
    return [warn('oneHardlock', { name: names[0] }), ...unproved]
  return [ok('hardlocks', { names: names.join(', ') }), ...unproved]
}
