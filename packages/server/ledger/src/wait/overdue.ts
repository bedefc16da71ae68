import { type Owner, ResourceHold, type Waiter } from '../graph.ts'

// The time after which the deadlock search uses a stricter rule for a lock request that has no time limit.
//
// Each request lists the locks that its task holds (`within`). A client cannot always detect which task holds a lock,
// so the list may be incomplete, and a deadlock could remain undetected forever. So after this time, the search assumes
// that the request's task holds every lock that the owner took before the request. Locks whose task the client tracks
// exactly are excepted.
//
// A request that is `unsure` may come from a worker for which the holder of a re-entrant lock waits. After the same time,
// or when a time limit ends, the search assumes that such a request keeps all re-entrant locks of its owner held.

export const OVERDUE_MS = 10_000

/** A rule that tells a deadlock search whether a lock or permits stay held for as long as a request waits. */
export type KeepRule = (hold: ResourceHold, waiter: Waiter) => boolean

export const knownKeeps: KeepRule = (hold, waiter) => hold.isKeptBy(waiter)

/** Returns the rule under which an `unsure` request keeps each re-entrant lock of its owner, if both pass `counts`. */
export function assumedKeeps(counts: (each: Waiter | ResourceHold) => boolean): KeepRule {
  return (hold, waiter) =>
    hold.isKeptBy(waiter) ||
    (waiter.isUnsure && waiter.owner === hold.owner && !hold.isOfTask && counts(waiter) && counts(hold))
}

/** Returns true if `ms` lie between two wall clock times. A clock that was set back does not prolong the wait. */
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
