import { FAILING_AFTER } from '../frozen/rollbacks.ts'
import { failingOf } from '../sequence/failing.ts'
import type { Counter } from '../sequence/sequence.ts'

// What the leader makes of a number that keeps coming back. No entry depends on it.

/** A user tries a few times, and then calls for help. */
const VIOLATIONS_MIN = 5
/** A counter on which nothing has failed for this long is not failing, although nobody has drawn since. */
const FAILING_MS = 86_400_000

/** Whether its next number keeps coming back, for whatever cause. */
export function isFailing(counter: Counter, wallMs: number): boolean {
  const isRepeated =
    (failingOf(counter)?.rollbacks ?? 0) >= FAILING_AFTER ||
    (counter.failures ?? counter.rollbacks)?.isFailing === true
  return (isRepeated && isRecent(counter, wallMs)) || isStuck(counter, wallMs)
}

/**
 * Whether the counter's next number keeps violating a unique key. Rollbacks without a cause do not count, because a queue that
 * retries one faulty document causes those too.
 */
export function isStuck(counter: Counter, wallMs: number): boolean {
  return (failingOf(counter)?.violations ?? 0) >= VIOLATIONS_MIN && isRecent(counter, wallMs)
}

function isRecent({ freeChangedMs = 0 }: Counter, wallMs: number): boolean {
  return wallMs - freeChangedMs < FAILING_MS
}
