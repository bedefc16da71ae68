import { failingOf } from '../sequence/failing.ts'
import { FAILING_AFTER } from '../sequence/failures.ts'
import type { Counter } from '../sequence/sequence.ts'

// This file decides when the leader reports a counter as failing, because its next number is rolled back again and
// again. The result is only for reports: no log entry depends on it.

/**
 * The number of unique-key violations of one number after which its counter is reported as stuck. It is small, because
 * a user retries only a few times before calling for help.
 */
const VIOLATIONS_MIN = 5
/**
 * The time (one day) after the last rollback at which a counter stops being reported as failing, even if no number has
 * been requested since.
 */
const FAILING_MS = 86_400_000

/** Returns true if the counter's next number has recently been rolled back again and again, for any cause. */
export function isFailing(counter: Counter, wallMs: number): boolean {
  const isRepeated =
    (failingOf(counter)?.rollbacks ?? 0) >= FAILING_AFTER || counter.failures?.isFailing === true
  return (isRepeated && isRecent(counter, wallMs)) || isStuck(counter, wallMs)
}

/**
 * Returns true if the counter's next number keeps violating a unique key. Rollbacks without a cause are not counted,
 * because a job queue that retries one faulty document produces them too.
 */
export function isStuck(counter: Counter, wallMs: number): boolean {
  return (failingOf(counter)?.violations ?? 0) >= VIOLATIONS_MIN && isRecent(counter, wallMs)
}

function isRecent({ freeChangedMs = 0 }: Counter, wallMs: number): boolean {
  return wallMs - freeChangedMs < FAILING_MS
}
