import { type Owner, ResourceHold } from '../../graph.ts'
import type { Waiter } from '../../waiter.ts'
import type { KeepRule } from '../keeps.ts'

// After a lock request has waited for `OVERDUE_MS`, the deadlock search assumes that its caller holds more locks than
// the request lists. Otherwise an incomplete list could hide a deadlock forever. There are two cases.
//
// 1. The request has no time limit. Its field `within` lists the locks that its task (a concurrent flow of work in the
//    client) holds, but a client cannot always tell which task holds a lock. The search assumes that the task holds
//    every lock that its owner (the user or thread) took before the request, except locks whose task the client knows
//    exactly.
//
// 2. The request has the flag `unsure`. It may come from a worker thread, while the thread that holds a re-entrant lock
//    waits for that worker. The search assumes that the owner's re-entrant locks stay held until the request ends, if
//    they too have been held for `OVERDUE_MS`. The assumption applies without these delays in two situations: when the
//    time limit of a request ends, and when the search only decides whether a new request lets some request overtake a
//    queue.

export const OVERDUE_MS = 10_000

/**
 * Returns a cautious rule for the deadlock search. A request with the flag `unsure` may not list all locks that its
 * caller holds. The rule therefore assumes that all re-entrant locks of the request's owner stay held while the request
 * waits.
 *
 * @param counts limits the assumption to the requests and holds for which it returns true
 */
export function assumedKeeps(counts: (each: Waiter | ResourceHold) => boolean): KeepRule {
  return (hold, waiter) =>
    hold.isKeptBy(waiter) ||
    (waiter.isUnsure &&
      waiter.owner === hold.owner &&
      !hold.isOfTask &&
      hold.call === undefined &&
      counts(waiter) &&
      counts(hold))
}

/**
 * Returns true if two wall clock times are at least `ms` apart, in either direction. So a clock that was set back far
 * does not prolong a wait by that amount.
 */
export function hasLasted(ms: number, sinceMs: number, wallMs: number): boolean {
  return Math.abs(wallMs - sinceMs) >= ms
}

/**
 * Returns whether the requesting task may hold a lock whose token it has not listed in `within`. An empty list means
 * that the task certainly holds no lock.
 */
export function mayHoldUnlistedLock(owner: Owner, within: readonly number[] | undefined): boolean {
  if (within?.length === 0) return false
  for (let held = owner.firstHolding; held !== undefined; held = held.nextOfOwner) {
    if (!(held instanceof ResourceHold) || !held.isOfTask || held.isScoped) continue
    if (within === undefined || !held.isNamedIn(within)) return true
  }
  return false
}
