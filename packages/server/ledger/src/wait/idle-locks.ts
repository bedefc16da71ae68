import type { Waiter } from '../graph.ts'

// A request whose task holds a lock is checked once a second while it waits. If no owner holds the locks that it wants,
// it overtakes their queues.
//
// The deadlock search lets a request overtake only in a cycle that it can see. It cannot see a task that waits inside
// its client, or one that uses two owners. A request ahead in the queue may wait for such a task forever. With this
// check, a program that takes its locks in one fixed order always ends: the task with the last lock in that order wants
// only locks that no waiting task holds.

export const IDLE_CHECK_MS = 1_000

/**
 * Moves a waiting request's deadline to its next check for idle locks, if its task holds a lock and that check comes
 * first. The check is at the first whole second after `afterMs`, so that one log entry serves all waiting requests.
 */
export function planIdleCheck(waiter: Waiter, afterMs: number): void {
  const checkMs = (Math.floor(afterMs / IDLE_CHECK_MS) + 1) * IDLE_CHECK_MS
  if (!waiter.inside?.size || checkMs >= waiter.deadlineMs) return
  waiter.laterMs = waiter.deadlineMs
  waiter.deadlineMs = checkMs
}

/** Returns true if each lock of a waiting request has no holder, or is free for that request anyway. */
export function waitsForIdleLocks({ claims }: Waiter): boolean {
  return claims.every((claim) => claim.resource.firstHold === undefined || claim.isFree())
}
