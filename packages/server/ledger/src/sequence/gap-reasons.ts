import { codedGapReason } from '@tranca/protocol/internal'
import type { Step } from '../job/step.ts'
import type { State } from '../state.ts'
import type { Gap } from './sequence.ts'

/**
 * The reasons of the gap records that the ledger creates itself, in the words of feature level 9. Later levels store
 * their codes from `codedGapReason`. Members compare their rows, so these words must not change.
 */
export const gapReasons = {
  restored: (index: number, reason: string): string => `restored from index ${index}: ${reason}`,
  openBefore: 'reserved or given back before',
  unauthorized: 'in no authorized range',
  ofSite: (site: string): string => `numbers of ${site}`,
  expired: ({
    validUntil,
    attachment,
  }: {
    readonly validUntil: string
    readonly attachment: string
  }): string => `the authorization ended on ${validUntil}${attachment === '' ? '' : `: ${attachment}`}`,
  emergency: {
    used: 'used, not a gap: issued in an emergency',
    unused: 'issued in an emergency and rolled back',
    twice: 'issued twice: in an emergency, and by the cluster or in a declaration',
  },
} as const

const hasSentence = ({ record }: Gap): boolean => codedGapReason(record) !== record.reason

/** Starts the job that replaces Tranca's own sentences in the stored gap records by their codes. */
export function convertGapReasons({ core, sequences }: State): void {
  if (sequences.irregular.values().some(({ gaps }) => gaps.length > 0))
    core.jobs.add({ kind: 'gapReasons', after: '' })
}

export const gapReasonsStep: Step<'gapReasons'> = ({ core, sequences }, work) => {
  const { stepMax } = core.limits
  const counters = sequences.counters.takeOfAll(work.after, stepMax)
  let { after } = work
  let left = stepMax
  for (const counter of counters) {
    const gaps = counter.gaps.values().filter(hasSentence).take(left).toArray()
    for (const gap of gaps) sequences.gaps.setReason(gap, codedGapReason(gap.record))
    left -= gaps.length
    if (left === 0) return { ...work, after }
    after = counter.key
  }
  return counters.length < stepMax ? undefined : { ...work, after }
}
