import type { NodeStatus } from '@tranca/client'
import { cutLines } from '../cut-lines.ts'
import type { Facts } from '../facts.ts'
import { bad, type Finding, ok, outage, warn } from '../finding.ts'
import { lossesIn } from '../survival.ts'

/**
 * Reports which members have the hardlock (USB or TPM key) that a leader needs. While a one-day emergency key is in
 * force, every member may lead, so the findings say which members may lead after midnight.
 */
export function checkHardlocks(facts: Facts): Finding[] {
  const { isLed, patients } = facts
  // If a link between two members is broken, use the status of a third member that reaches both. Proofs of a hardlock
  // (USB or TPM key) do not cross the broken link, so only that member has them all.
  const best = cutLines(facts)[0]?.third ?? facts.best
  const hardlock = hardlockOf(best)
  if (hardlock === undefined) return []
  const statusOf = (id: number) => patients.find(({ status }) => status.node === id)?.status
  const isProved = (id: number) => hardlock.members.some((shown) => shown.id === id && shown.mayLead)
  // Consider only running members, because the last proof of a hardlock (USB or TPM key) stays listed for a while after
  // its member has stopped.
  const there = best.members.filter(({ id, alive }) => alive || statusOf(id) !== undefined)
  const names = there.filter(({ id }) => isProved(id)).map(({ name }) => name)
  // Ignore hung disks in this check of hardlocks (USB or TPM keys). A hung disk has its own finding, and is not a fault
  // of the hardlock.
  const members = best.members.map(({ hungMs: _, ...member }) => member)
  const needed = lossesIn({ ...best, hardlock, members }).find(
    ({ kind, stop }) => kind === 'hardlock' && stop === 'noHardlock',
  )
  const only = names.length === 1 ? names[0] : isLed ? needed?.name : undefined
  // Warn about the voters that have a hardlock device (USB or TPM key) but have not proved it. A witness (a member that
  // is meant only to vote) has no device, so it is skipped.
  const unproved = there
    .filter(({ id, role, drained }) => role === 'voter' && !drained && !isProved(id))
    .filter(({ id }) => (hardlockOf(statusOf(id))?.devices.length ?? 0) > 0)
    .map(({ name }) => warn('cannotLead', { name }))
  if (names.length === 0) {
    const unlisted = there
      .filter(({ id }) => hardlockOf(statusOf(id))?.devices.some(({ trouble }) => trouble === 'NO_CLONE'))
      .map(({ name }) => name)
    const newTpms = unlisted.length > 0 ? { names: unlisted.join(', ') } : undefined
    if (best.hardlock === undefined)
      return [newTpms ? bad('tpmsNotListedTomorrow', newTpms) : bad('noHardlockTomorrow'), ...unproved]
    // A learner may be a new machine that has yet to join, without the hardlock of the machine that it replaces.
    const away = best.members.find(
      (one) => !there.includes(one) && one.role === 'voter' && hardlock.enrolled?.includes(one.id),
    )
    return [
      outage('noHardlock'),
      ...(away ? [outage('hardlockAway', { name: away.name })] : []),
      ...(newTpms ? [outage('tpmsNotListed', newTpms)] : []),
      ...unproved,
    ]
  }
  if (only !== undefined && best.members.length > 1) return [warn('oneHardlock', { name: only }), ...unproved]
  return [ok('hardlocks', { names: names.join(', ') }), ...unproved]
}

/**
 * Warns about each member whose TPM uses an outdated kind of clone (the TPM's copy of the hardlock secret). With such a
 * clone, the TPM counts each power cut as a wrong password, and may lock itself.
 */
export function checkClones({ patients }: Facts): Finding[] {
  return patients
    .filter(({ status }) => hardlockOf(status)?.devices.some(({ outdatedClone }) => outdatedClone))
    .map(({ status: { name } }) => warn('hardlockOld', { name }))
}

function hardlockOf(status: NodeStatus | undefined): NodeStatus['hardlock'] {
  return status?.hardlock ?? status?.hardlockAfterEmergency
}
