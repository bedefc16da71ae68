import { type Owner, ResourceHold, type Waiter } from '../graph.ts'

// `OVERDUE_MS` is the wait after which the deadlock search uses stricter rules for two kinds of lock request.
//
// Each request lists the locks that its task holds (`within`). A client cannot always detect which task holds a lock,
// so the list may be incomplete, and a deadlock could remain undetected forever. So if a request has no time limit, the
// search assumes after this wait that its task holds every lock that the owner took before the request. Locks whose
// task the client tracks exactly are excepted.
//
// A request that is `unsure` may come from a worker thread for which the holder of a re-entrant lock waits. Once such a
// request has waited for the same time, the search assumes that it keeps held each re-entrant lock that its owner has
// had for that long. When a request's time limit ends, the search assumes this regardless of age. To let a
// request overtake a queue, it assumes this as soon as a request begins to wait.

export const OVERDUE_MS = 10_000

/** A rule that tells a deadlock search whether a lock or permits stay held for as long as a request waits. */
export type KeepRule = (hold: ResourceHold, waiter: Waiter) => boolean

export const knownKeeps: KeepRule = (hold, waiter) => hold.isKeptBy(waiter)

/**
 * Returns a rule for the deadlock search that also assumes that an `unsure` request keeps its owner's re-entrant locks
 * held.
 *
 * @param counts limits the assumption to the requests and holds for which it returns true
 */
export function assumedKeeps(counts: (each: Waiter | ResourceHold) => boolean): KeepRule {
  return (hold, waiter) =>
    hold.isKeptBy(waiter) ||
    (waiter.isUnsure && waiter.owner === hold.owner && !hold.isOfTask && counts(waiter) && counts(hold))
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
