import type { SequenceSpec } from '../contract.ts'
import { successor } from './digits.ts'
import type { Counter } from './sequence.ts'

/**
 * Returns the number after the counter's last number, or the sequence's start value if the counter does not exist.
 * Returns undefined if the counter has run out of numbers.
 */
export function nextNew(counter: Counter | undefined, spec: SequenceSpec): string | undefined {
  return counter === undefined ? spec.start : successor(counter.last, spec.digits)
}

/**
 * Returns the free (returned) number that the next reservation gets; undefined if it should get a new number. Free
 * numbers that keep failing are skipped between their retries, unless the counter has run out of new numbers.
 */
export function nextFree(counter: Counter | undefined): string | undefined {
  if (counter?.failures === undefined) return counter?.free.first()
  const { free, last, sequence } = counter
  const hasNew = successor(last, sequence.spec.digits) !== undefined
  return nextFreeIn(counter, '', last) ?? (hasNew ? undefined : free.first())
}

/**
 * Returns the free (returned) number in `from`..`to` that the next reservation gets; undefined if it should get a
 * larger number. Free numbers that keep failing are skipped between their retries. A chained sequence skips none,
 * because it must keep its order.
 */
export function nextFreeIn(
  { free, failures, sequence }: Counter,
  from: string,
  to: string,
): string | undefined {
  if (failures !== undefined && !sequence.isChained) return failures.nextIn(from, to)
  return free.firstIn(from, to)
}
