import { endTrials } from '../frozen/failure-rule.ts'
import type { Step } from '../job/step.ts'
import { CAPACITY_LEVEL } from '../levels.ts'
import type { State } from '../state.ts'
import { dateHole } from './gap-dates.ts'
import { findLateStart } from './seeds.ts'
import type { Counter } from './sequence.ts'
import type { Sequences } from './sequences.ts'

// What a rise of the feature level changes in each counter.

/** Call it when the level has risen from `before`. */
export function upgradeCounters(state: State, before: number): void {
  const { core, sequences } = state
  if (core.level < CAPACITY_LEVEL) {
    for (const counter of sequences.counters.values()) dateFreeNumbers(sequences, counter)
  } else if (before < CAPACITY_LEVEL) {
    endTrials(sequences)
    const rest = upgradeStep(state, { kind: 'upgrade', after: '' })
    if (rest !== undefined) core.jobs.add(rest)
  }
}

/** It adds only dates and warnings, so the counters go on working meanwhile. */
export const upgradeStep: Step<'upgrade'> = ({ core, sequences }, work) => {
  const counters = sequences.counters.takeOfAll(work.after, core.limits.stepMax)
  for (const counter of counters) {
    dateFreeNumbers(sequences, counter)
    findLateStart(sequences, counter)
    dateHole(core, counter)
  }
  return counters.length < core.limits.stepMax ? undefined : { ...work, after: counters.at(-1)!.key }
}

/** Numbers that came back at a lower feature level have no date. They wait from now on. */
function dateFreeNumbers(sequences: Sequences, counter: Counter): void {
  if (counter.free.size > 0 && counter.freeChangedMs === undefined) sequences.noteFreeChanged(counter)
}
