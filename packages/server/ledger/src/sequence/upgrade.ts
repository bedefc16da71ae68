import type { Step } from '../job/step.ts'
import { CAPACITY_LEVEL } from '../levels.ts'
import type { State } from '../state.ts'
import { dateHole } from './gap-dates.ts'
import { endTrials } from './pass-over.ts'
import { flagSuspectStart } from './seeds.ts'
import type { Counter } from './sequence.ts'
import type { Sequences } from './sequences.ts'

// This file migrates the counters when the cluster's feature level rises.

/**
 * Migrates the counters, partly in a background job. Call it when the feature level has risen from `before` to its
 * current value. From level 7 on, the counters need no further migration.
 */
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

/**
 * Migrates the next batch of counters after the feature level has risen. The migration only adds dates and warnings, so
 * the counters keep working while it runs.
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

/**
 * Sets `freeChangedMs` to the current time if a counter has free numbers without a date. Lower feature levels did not
 * store when a number was given back.
 */
function dateFreeNumbers(sequences: Sequences, counter: Counter): void {
  if (counter.free.size > 0 && counter.freeChangedMs === undefined) sequences.noteFreeChanged(counter)
}
