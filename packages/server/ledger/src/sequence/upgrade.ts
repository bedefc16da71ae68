import { codedGapReason } from '@tranca/protocol/internal'
import type { Step } from '../job/step.ts'
import type { State } from '../state.ts'
import { dateHole } from './gap-dates.ts'
import { flagSuspectStart } from './seeds.ts'
import type { Counter, Gap } from './sequence.ts'
import type { Sequences } from './sequences.ts'

/**
 * Completes the next batch of counters whose rows an earlier release wrote. The converter starts this job when it
 * raises old data, and the ledger finishes it. The job only adds dates and warnings, so the counters keep working while
 * it runs.
 */
export const upgradeStep: Step<'upgrade'> = ({ core, sequences }, work) => {
  const counters = sequences.counters.takeOfAll(work.after, core.limits.stepMax)
  for (const counter of counters) {
    dateFreeNumbers(sequences, counter)
    flagSuspectStart(sequences, counter)
    dateHole(core, counter)
  }
  return counters.length < core.limits.stepMax ? undefined : { ...work, after: counters.at(-1)!.key }
}

/** Sets `freeChangedMs` to the current time if a counter has free numbers without a date. */
function dateFreeNumbers(sequences: Sequences, counter: Counter): void {
  if (counter.free.size > 0 && counter.freeChangedMs === undefined) sequences.noteFreeChanged(counter)
}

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
