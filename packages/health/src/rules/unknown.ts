import type { Facts } from '../facts.ts'
import { bad, type Finding, info, warn } from '../finding.ts'

// What could not be observed is said to be unknown.

/** The `ok` line of a check that speaks of all members, if it has seen all of them. */
export function ofAllMembers({ best }: Pick<Facts, 'best'>, seen: number, finding: Finding): Finding[] {
  return seen >= best.members.length ? [finding] : []
}

export function checkUnknown({ isLed, numbering, patients, unread = [] }: Facts): Finding[] {
  // One that has not answered at all has its own finding.
  const unexamined = patients.filter(({ examination }) => examination === undefined)
  const names = unexamined.map(({ status }) => status.name).join(', ')
  return [
    // The members' probes come with their examinations. Without any, an outage would go unseen.
    ...(isLed && unread.includes('members') ? [bad('nothingExamined')] : []),
    ...(unexamined.length > 0 ? [info('membersUnknown', { names })] : []),
    ...(unread.includes('license') ? [warn('licenseUnknown')] : []),
    ...(unread.includes('numbers') ? [warn('numbersUnknown')] : []),
    ...(numbering?.unread ? [warn('numbersPartlyUnknown', numbering.unread)] : []),
  ]
}
