// How feature levels 4 to 7 guess that a document has a failing number. Their entries are still replayed, so this never changes.

import type { Core } from '../core.ts'
import { PASS_OVER_LEVEL, TRIAL_LEVEL } from '../levels.ts'
import type { Row } from '../rows.ts'
import { successor } from '../sequence/digits.ts'
import { FAILURES_MAX } from '../sequence/suspects.ts'
import { type Failure, Failures } from './failures.ts'
import type { OpenNumbers } from './passed-over.ts'
import { Rollbacks } from './rollbacks.ts'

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

/** Changes what the counter remembers for these rules, if anything. */
export function changeGuesses(
  sequences: Sequences,
  counter: Counter,
  change: (memory: Failures | Rollbacks) => void,
): void {
  if (counter.failures !== undefined) changeFailures(sequences, counter, change)
  if (counter.rollbacks !== undefined) changeRollbacks(sequences, counter, change)
}

/** Call it when the feature level has risen to 7. */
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

/** Call it when the number is free again. */
export function guessFromFailure(
  sequences: Sequences,
  { counter, value }: Reservation,
  failure: Failure,
  sinceLoss: number | undefined,
): void {
  if (sequences.core.level >= PASS_OVER_LEVEL)
    changeFailures(sequences, counter, (all) => all.noteFailure(value, failure, sinceLoss))
}

/** @param passed the reservations that a jump to `largest` has passed */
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
