import type { Facts } from '../facts.ts'
import { bad, type Finding, info, outage, warn } from '../finding.ts'
import { worst } from './worst.ts'

const NEARLY_USED_UP = 0.95
/** A tax authority waits for gaps until the 10th. Before the last days there is no hurry. */
const GAPS_SOON_MS = 10 * 86_400_000

export function checkStoppedNumbers({ best: { held, inDoubt, issuedTwice, unsettled } }: Facts): Finding[] {
  const findings: Finding[] = []
  if (held > 0) findings.push(outage('sequencesHeld', { count: held }))
  if (issuedTwice > 0) findings.push(bad('issuedTwice', { count: issuedTwice }))
  if (unsettled > 0) findings.push(outage('unsettled', { count: unsettled }))
  // Every invoice is in doubt while it is being sent. The members warn of those that stay.
  if (inDoubt > 0) findings.push(info('inDoubt', { count: inDoubt }))
  return findings
}

export function checkCounters({ numbering }: Facts): Finding[] {
  const found = (numbering?.counters ?? []).flatMap(({ name: sequence, scope, left, capacity }) => {
    if (left === undefined || !capacity) return []
    const share = 1 - left / capacity
    if (share < NEARLY_USED_UP) return []
    // The counters of all companies have the name of the sequence.
    const name = [sequence, scope.company, scope.branch].filter((part) => part !== '').join('/')
    return [(left === 0 ? bad : warn)('sequenceEnds', { left, name, percent: Math.floor(share * 100) })]
  })
  return worst(found, 'moreSequences')
}

export function checkGaps({ numbering, nowMs }: Facts): Finding[] {
  const due = numbering?.gapsDue
  if (due === undefined || due.count === 0) return []
  const values = { ...due }
  if (due.overdue > 0) return [bad('gapsOverdue', values)]
  return [(due.nextMs - nowMs < GAPS_SOON_MS ? warn : info)('gapsDue', values)]
}
