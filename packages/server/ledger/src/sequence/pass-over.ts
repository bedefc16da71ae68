// The rules by which feature levels 4 to 7 guess that a number keeps failing because a stored document already has it.
// Log entries of these levels are still replayed, so this behavior must never change.

import type { Core } from '../core.ts'
import { Rollbacks } from '../frozen/rollbacks.ts'
import { PASS_OVER_LEVEL, TRIAL_LEVEL } from '../levels.ts'
import type { Row } from '../rows.ts'
import { successor } from './digits.ts'
import { type Failure, Failures } from './failures.ts'
import type { OpenNumbers } from './passed-over.ts'
import { FAILURES_MAX } from './suspects.ts'

interface Counter extends OpenNumbers, Row {
  failures: Failures | undefined
  rollbacks: Rollbacks | undefined
}

interface Reservation {
  readonly counter: Counter
  readonly value: string
}

interface Sequences {
  readonly core: Core
  readonly withRollbacks: Set<Counter>
}

export function changeFailures({ core }: Sequences, counter: Counter, change: (all: Failures) => void): void {
  const failures = counter.failures ?? new Failures(counter)
  change(failures)
  counter.failures = failures.isEmpty ? undefined : failures
  core.rows.mark(counter)
}

/**
 * Applies `change` to the counter's record of failing numbers: `failures` (feature level 7) or `rollbacks` (feature
 * level 6). Does nothing if the counter has neither.
 */
export function updateFailureRecords(
  sequences: Sequences,
  counter: Counter,
  change: (memory: Failures | Rollbacks) => void,
): void {
  if (counter.failures !== undefined) changeFailures(sequences, counter, change)
  if (counter.rollbacks !== undefined) changeRollbacks(sequences, counter, change)
}

/**
 * Converts each counter's record of failing numbers from the form of feature level 6 (`rollbacks`) to the form of level
 * 7 (`failures`). Call it when the feature level has risen to 7.
 */
export function endTrials({ core, withRollbacks }: Sequences): void {
  for (const counter of withRollbacks) {
    if (counter.gone || counter.rollbacks === undefined) continue
    counter.failures = Failures.after(counter, counter.rollbacks)
    counter.rollbacks = undefined
    core.rows.mark(counter)
  }
  withRollbacks.clear()
}

export function isGuessedInUse(
  sequences: Sequences,
  { counter, value }: Reservation,
  failure: Failure,
  sinceLoss = 0,
): boolean {
  const { level } = sequences.core
  if (level >= PASS_OVER_LEVEL) return counter.failures?.isInUse(value) === true
  const isCounted = failure !== 'lost' && failure !== 'batch' && level >= TRIAL_LEVEL
  const next = successor(value, counter.free.digits)
  return (
    counter.rollbacks?.isInUse(value) ||
    (isCounted && changeRollbacks(sequences, counter, (all) => all.noteRollback(value, next))) ||
    sinceLoss >= FAILURES_MAX
  )
}

/**
 * Records a failure of a number for the rule of feature level 7, which skips numbers that keep failing. Call it after
 * the number has been added to the free numbers again.
 */
export function guessFromFailure(
  sequences: Sequences,
  { counter, value }: Reservation,
  failure: Failure,
  sinceLoss: number | undefined,
): void {
  if (sequences.core.level >= PASS_OVER_LEVEL)
    changeFailures(sequences, counter, (all) => all.noteFailure(value, failure, sinceLoss))
}

/**
 * Updates the counter's record of failing numbers after a program has reported `largest` as its largest used number.
 *
 * @param passed the reservations up to `largest` whose numbers may already be on documents
 */
export function guessFromJump(
  sequences: Sequences,
  counter: Counter,
  largest: string,
  passed: readonly Reservation[],
  isForeign: boolean,
): void {
  const note = (memory: Failures | Rollbacks): void => {
    for (const { value } of passed) memory.noteInUse(value)
    if (isForeign) memory.noteJump()
    if (memory instanceof Failures) memory.noteLargest(largest)
  }
  if (sequences.core.level >= PASS_OVER_LEVEL) changeFailures(sequences, counter, note)
  else changeRollbacks(sequences, counter, note)
}

function changeRollbacks<T>(
  { core, withRollbacks }: Sequences,
  counter: Counter,
  change: (all: Rollbacks) => T,
): T {
  const rollbacks = counter.rollbacks ?? new Rollbacks()
  const result = change(rollbacks)
  counter.rollbacks = rollbacks.isEmpty ? undefined : rollbacks
  if (rollbacks.isEmpty) withRollbacks.delete(counter)
  else withRollbacks.add(counter)
  core.rows.mark(counter)
  return result
}
