import type { Waiter } from '../graph.ts'
import { OVERDUE_MS } from './overdue.ts'

// Some wait cycles can be found only after a delay, so two kinds of lock request are checked periodically while they
// wait. A request whose task holds a lock is checked every second (see `hidden-waits.ts`). Any other request is checked
// every `OVERDUE_MS` if it is `unsure`, which means that its list of held locks may be incomplete (see `overdue.ts`).

const SECOND_MS = 1_000

/**
 * Moves a waiting request's deadline to its next check, if it needs checks and the check comes first. A check is at a
 * whole second, so that one log entry serves all waiting requests.
 */
export function planCheck(waiter: Waiter, nowMs: number): void {
  if (!waiter.inside?.size && !waiter.isUnsure) return
  const afterMs = waiter.inside?.size ? SECOND_MS : OVERDUE_MS
  const checkMs = Math.ceil((nowMs + afterMs) / SECOND_MS) * SECOND_MS
  if (checkMs >= waiter.deadlineMs) return
  waiter.laterMs = waiter.deadlineMs
  waiter.deadlineMs = checkMs
}
