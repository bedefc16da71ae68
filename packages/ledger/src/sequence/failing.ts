import type { RequestOf } from '@tranca/protocol'
import { changeFailures, guessFromFailure } from '../frozen/failure-rule.ts'
import type { Failure } from '../frozen/failures.ts'
import type { Failing } from './failing-row.ts'
import type { Counter, Reservation } from './sequence.ts'
import type { Sequences } from './sequences.ts'
import { FAILURES_MAX } from './suspects.ts'

// How often a counter's next number has come back. It changes no order: `stops/failing-counters.ts` judges it.

export type RollbackCause = RequestOf<'sequence.rollback'>['cause']

export function failingOf({ failing, free, reserved, failures }: Counter): Failing | undefined {
  if (failing === undefined || failures?.passedOver.has(failing.value)) return undefined
  return free.has(failing.value) || reserved.has(failing.value) ? failing : undefined
}

export function setFailing({ core, withFailing }: Sequences, counter: Counter, failing?: Failing): void {
  counter.failing = failing
  if (failing === undefined) withFailing.delete(counter)
  else withFailing.add(counter)
  core.rows.mark(counter)
}

/** Call it when the number is free again. */
export function countFailure(
  sequences: Sequences,
  reservation: Reservation,
  failure: Failure,
  sinceLoss: number | undefined,
  cause: RollbackCause,
): void {
  const { counter, value } = reservation
  // Released programs cannot look, and count on getting past a violated key and the number of a lost holder.
  const isKnown = cause === 'numberStored' || cause === 'other'
  const isHinted = !isKnown && (failure === 'duplicateKey' || (sinceLoss ?? 0) >= FAILURES_MAX)
  if (isHinted || counter.failures?.passedOver.has(value))
    guessFromFailure(sequences, reservation, failure, sinceLoss)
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

/** Released programs also name their largest number to get past a smaller one that has failed again. */
export function passOverBelow(sequences: Sequences, counter: Counter, largest: string): void {
  const failing = failingOf(counter)
  if (failing !== undefined && failing.value < largest && failing.violations + failing.unexplained > 1)
    changeFailures(sequences, counter, ({ passedOver }) => passedOver.add(failing.value))
}
