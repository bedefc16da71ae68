import type { Owner, ResourceHold } from '../graph.ts'
import type { Waiter } from '../waiter.ts'

// A waiting request *keeps* a hold if that hold cannot be released until the request ends. A deadlock is a cycle of
// requests in which each waits for a hold that the next one keeps. The cluster knows some of these links for certain.
// Others are hints: a client has seen that a request began inside a lock, but cannot tell whether the lock waits for it.

/** A rule that tells a deadlock search which holds a waiting request keeps. */
export interface KeepRule {
  (hold: ResourceHold, waiter: Waiter): boolean
  /** Returns whether the rule follows the hints to this hold. A rule without this function follows no hint. */
  readonly followsHintsTo?: (hold: ResourceHold) => boolean
}

export const knownKeeps: KeepRule = (hold, waiter) => hold.isKeptBy(waiter)

/**
 * Returns a rule that follows the certain links, and also the hints to those holds for which `counts` is true.
 *
 * @param before limits the rule to requests and hinted holds with a smaller `order`
 */
export function hintedKeeps(
  counts: (each: ResourceHold) => boolean,
  before = Number.POSITIVE_INFINITY,
): KeepRule {
  const followsHintsTo = (hold: ResourceHold) => hold.order < before && counts(hold)
  const keeps = (hold: ResourceHold, waiter: Waiter) =>
    waiter.order < before && (hold.isKeptBy(waiter) || (followsHintsTo(hold) && isHinted(hold, waiter)))
  return Object.assign(keeps, { followsHintsTo })
}

/** The fields of a lock request that decide its hints. Its owner may not exist yet, and then has only a session. */
export interface Hinting {
  readonly owner: Pick<Owner, 'session'>
  readonly hints: readonly number[] | undefined
}

/**
 * Returns whether a lock request may come from the code that holds a lock. That is so if the request began inside the
 * lock, or if the lock is a handle or a re-entrant lock of the request's owner.
 */
export function hintsAt(hold: ResourceHold, { owner, hints }: Hinting): boolean {
  if (hints === undefined || hold.kind !== 'lock' || hold.owner.session !== owner.session) return false
  return hold.isNamedIn(hints) || (hold.owner === owner && hold.call !== 'block')
}

function isHinted(hold: ResourceHold, waiter: Waiter): boolean {
  // A request for permits or a license has no list of hints, so each call of its owner counts as one.
  return waiter.isForLocks ? hintsAt(hold, waiter) : hold.call !== undefined && hold.owner === waiter.owner
}
