import type { NodeStatus } from '@tranca/client'
import { cutLines } from '../cut-lines.ts'
import type { Facts } from '../facts.ts'
import { bad, type Finding, ok, outage, warn } from '../finding.ts'
import { lossesIn } from '../survival.ts'

/** On the day of an emergency key every member may lead. The findings then say who may lead after midnight. */
export function checkHardlocks(facts: Facts): Finding[] {
  const { isLed, patients } = facts
  // Proofs do not cross a cut line. The member that reaches both ends has them all.
  const best = cutLines(facts)[0]?.third ?? facts.best
  const hardlock = hardlockOf(best)
  if (hardlock === undefined) return []
  const statusOf = (id: number) => patients.find(({ status }) => status.node === id)?.status
  const isProved = (id: number) => hardlock.members.some((shown) => shown.id === id && shown.mayLead)
  // The last proof of a member that has gone is still on the list for a while.
  const there = best.members.filter(({ id, alive }) => alive || statusOf(id) !== undefined)
  const names = there.filter(({ id }) => isProved(id)).map(({ name }) => name)
  // A disk that hangs has its own finding, and is no fault of the hardlock.
  const members = best.members.map(({ hungMs: _, ...member }) => member)
  const needed = lossesIn({ ...best, hardlock, members }).find(
    ({ kind, stop }) => kind === 'hardlock' && stop === 'noHardlock',
  )
  const only = names.length === 1 ? names[0] : isLed ? needed?.name : undefined
  // A witness has no device, and is not meant to lead.
  const unproved = there
    .filter(({ id, role, drained }) => role === 'voter' && !drained && !isProved(id))
    .filter(({ id }) => (hardlockOf(statusOf(id))?.devices.length ?? 0) > 0)
    .map(({ name }) => warn('cannotLead', { name }))
  if (names.length === 0) {
    return [best.hardlock === undefined ? bad('noHardlockTomorrow') : outage('noHardlock'), ...unproved]
  }
  if (only !== undefined && best.members.length > 1) return [warn('oneHardlock', { name: only }), ...unproved]
  return [ok('hardlocks', { names: names.join(', ') }), ...unproved]
}

/** A TPM counts each power cut as a wrong password while it uses a clone of the older kind. */
export function checkClones({ patients }: Facts): Finding[] {
  return patients
    .filter(({ status }) => hardlockOf(status)?.devices.some(({ outdatedClone }) => outdatedClone))
    .map(({ status: { name } }) => warn('hardlockOld', { name }))
}

function hardlockOf(status: NodeStatus | undefined): NodeStatus['hardlock'] {
  return status?.hardlock ?? status?.hardlockAfterEmergency
}
