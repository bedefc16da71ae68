import type { RequestOf } from '@tranca/protocol'
import { NUMBER_GUARDS_LEVEL } from '../levels.ts'
import type { Failing } from './failing-row.ts'
import { type Failure, Failures } from './failures.ts'
import type { Counter, Reservation } from './sequence.ts'
import type { Sequences } from './sequences.ts'
import { FAILURES_MAX } from './suspects.ts'

// This file counts how often the next number of a counter has been rolled back. `stops/failing-counters.ts` uses the
// counts to report a failing counter. If the cause of the rollbacks is not known, `failures.ts` may skip the number.

export type RollbackCause = RequestOf<'sequence.rollback'>['cause']

export function failingOf({ failing, free, reserved, failures }: Counter): Failing | undefined {
  if (failing === undefined || failures?.passedOver.has(failing.value)) return undefined
  return free.has(failing.value) || reserved.has(failing.value) ? failing : undefined
}

function setFailing({ core, withFailing }: Sequences, counter: Counter, failing?: Failing): void {
  counter.failing = failing
  if (failing === undefined) withFailing.delete(counter)
  else withFailing.add(counter)
  core.rows.mark(counter)
}

/** Applies `change` to the counter's record of failures. The record exists only while it is not empty. */
export function changeFailures({ core }: Sequences, counter: Counter, change: (all: Failures) => void): void {
  const failures = counter.failures ?? new Failures(counter)
  change(failures)
  counter.failures = failures.isEmpty ? undefined : failures
  core.rows.mark(counter)
}

/**
 * Handles a failure (rollback or lost holder) of a reserved number. The counter keeps counts only for its smallest
 * failing number, and does not count rollbacks of a batch. Call it after the number has been added to the free numbers
 * again.
 */
export function countFailure(
  sequences: Sequences,
  { counter, value }: Reservation,
  failure: Failure,
  sinceLoss: number | undefined,
  cause: RollbackCause,
): void {
  // The cause of a rollback is known if the client has stated whether a stored document has the number. Not every
  // client can check that, such as a caller over plain HTTP. The cluster then guesses: it may skip a number that
  // violates a unique key or whose holder was lost.
  const isKnown = cause === 'numberStored' || cause === 'other'
  const isHinted = !isKnown && (failure === 'duplicateKey' || (sinceLoss ?? 0) >= FAILURES_MAX)
  if (isHinted || counter.failures?.passedOver.has(value))
    changeFailures(sequences, counter, (all) => all.noteFailure(value, failure, sinceLoss))
  const known = failingOf(counter)
  if (failure === 'batch' || counter.failures?.passedOver.has(value) || (known && known.value < value)) return
  const {
    sinceMs = sequences.core.wallMs,
    rollbacks = 0,
    violations = 0,
    unexplained = 0,
  } = known?.value === value ? known : {}
  setFailing(sequences, counter, {
    value,
    sinceMs,
    rollbacks: rollbacks + 1,
    violations: violations + Number(cause === 'keyViolated' || cause === 'numberStored'),
    unexplained: unexplained + Number(cause === undefined),
  })
}

/**
 * Handles the confirmation of a number. A counter that confirms another number than its failing one is not stopped, so
 * the violated keys until now count as unexplained: a queue that retries an order with a repeated key causes them too.
 */
export function countConfirmation(sequences: Sequences, counter: Counter, value: string): void {
  const { failing } = counter
  if (failing?.value === value) setFailing(sequences, counter)
  else if (failing?.violations && sequences.core.level >= NUMBER_GUARDS_LEVEL) {
    const unexplained = failing.unexplained + failing.violations
    setFailing(sequences, counter, { ...failing, violations: 0, unexplained })
  }
  if (counter.failures !== undefined) changeFailures(sequences, counter, (all) => all.noteConfirmation(value))
}

/**
 * Makes the counter skip its failing number if that number is below `largest`, and has failed more than once with a
 * violated unique key or without a stated cause. A program that cannot check its documents reports its largest used
 * number in order to get past a smaller number that keeps failing.
 */
export function passOverBelow(sequences: Sequences, counter: Counter, largest: string): void {
  const failing = failingOf(counter)
  if (failing !== undefined && failing.value < largest && failing.violations + failing.unexplained > 1)
    changeFailures(sequences, counter, ({ passedOver }) => passedOver.add(failing.value))
}

export function forgetFailures(sequences: Sequences, counter: Counter, from: string, to: string): void {
  if (counter.failures !== undefined) changeFailures(sequences, counter, (all) => all.forget(from, to))
  const { failing } = counter
  if (failing !== undefined && from <= failing.value && failing.value <= to) setFailing(sequences, counter)
}
