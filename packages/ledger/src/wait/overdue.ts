import { type Owner, ResourceHold } from '../graph.ts'

// The time after which a lock request without a time limit becomes overdue. A client cannot always detect which task
// holds a lock, so a request's list of held locks (`within`) may be incomplete, and a deadlock would last forever. So
// the deadlock search assumes that an overdue request keeps every lock that its owner held before the request began,
// except locks whose task the client tracks.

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
