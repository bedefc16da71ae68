import { type Owner, ResourceHold } from '../graph.ts'

// The time after which the deadlock search uses a stricter rule for a lock request that has no time limit.
//
// Each request lists the locks that its task holds (`within`). A client cannot always detect which task holds a lock,
// so the list may be incomplete, and a deadlock could remain undetected forever. So after this time, the search assumes
// that the request's task holds every lock that the owner took before the request. Locks whose task the client tracks
// exactly are excepted.

export const OVERDUE_MS = 10_000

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
