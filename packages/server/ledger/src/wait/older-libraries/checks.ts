import type { Waiter } from '../../waiter.ts'
import { OVERDUE_MS } from './overdue.ts'

// Some deadlocks can be found only after a delay, so two kinds of waiting lock request are checked periodically:
// - every second, if the caller already holds another lock (see `hidden-waits.ts`);
// - otherwise every `OVERDUE_MS`, if the caller may hold locks that the request does not list (see `overdue.ts`).

const SECOND_MS = 1_000

/**
 * Schedules the next periodic deadlock check of a waiting lock request, if the request needs one before its deadline.
 * The time of the check goes into `deadlineMs`, and the request's own deadline is saved in `laterMs`. The time is
 * rounded up to a whole second, so that one log entry triggers the checks of many requests.
 */
export function planCheck(waiter: Waiter, nowMs: number): void {
  if (!waiter.inside?.size && !waiter.isUnsure) return
  const afterMs = waiter.inside?.size ? SECOND_MS : OVERDUE_MS
  const checkMs = Math.ceil((nowMs + afterMs) / SECOND_MS) * SECOND_MS
  if (checkMs >= waiter.deadlineMs) return
  waiter.laterMs = waiter.deadlineMs
  waiter.deadlineMs = checkMs
}
