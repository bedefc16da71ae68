import type { Step } from '../job/step.ts'
import { dateHole } from './gap-dates.ts'
import { flagSuspectStart } from './seeds.ts'
import type { Counter } from './sequence.ts'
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
