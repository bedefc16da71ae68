import type { Facts } from '../facts.ts'
import { bad, type Finding, info, warn } from '../finding.ts'

// The health rules in this file report the facts that could not be read, so that missing data is not mistaken for a
// healthy cluster.

/**
 * Returns the `ok` finding of a check about all members, but only if the check has seen all of them. Otherwise returns
 * no finding.
 */
export function okIfAllSeen({ best }: Pick<Facts, 'best'>, seen: number, finding: Finding): Finding[] {
  return seen >= best.members.length ? [finding] : []
}

export function checkUnknown({ isLed, numbering, patients, unread = [] }: Facts): Finding[] {
  // Find the members that sent their status but no self-examination. A member that did not answer at all is reported by
  // another finding.
  const unexamined = patients.filter(({ examination }) => examination === undefined)
  const names = unexamined.map(({ status }) => status.name).join(', ')
  return [
    // Report a `bad` finding if no member sent its self-examination. The examinations carry the results of the members'
    // probes, so without them an outage would go undetected.
    ...(isLed && unread.includes('members') ? [bad('nothingExamined')] : []),
    ...(unexamined.length > 0 ? [info('membersUnknown', { names })] : []),
    ...(unread.includes('license') ? [warn('licenseUnknown')] : []),
    ...(unread.includes('numbers') ? [warn('numbersUnknown')] : []),
    ...(numbering?.unread ? [warn('numbersPartlyUnknown', numbering.unread)] : []),
  ]
}
