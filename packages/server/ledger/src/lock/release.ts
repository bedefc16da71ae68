import type { LockMode } from '../contract.ts'
import type { OperationResult, SessionCommand } from '../operation.ts'
import type { LockHold } from './lock.ts'
import type { Locks } from './locks.ts'
import { type OwnHolds, ownHolds } from './own-holds.ts'

// `lock.release` subtracts one from the re-entrance count of each named lock, and frees the lock at zero. If the owner
// releases its last exclusive grant and still has shared ones, the lock becomes shared. The token cannot identify the
// released grant, because several grants can have the same token. So a request without `mode` is assumed to release a
// shared grant, if there is one.

/**
 * The answer of nearly every lock release: one lock, with no grant left. All such releases share this object, so it
 * must never be changed.
 */
const RELEASED: OperationResult<'lock.release'> = Object.freeze({
  ok: true,
  value: Object.freeze({ counts: Object.freeze([0]) }),
})

export const lockRelease: SessionCommand<'lock.release', OwnHolds> = {
  look: ({ locks }, session, request) => ownHolds(locks, session, request),

  take({ locks }, _session, { mode }, { holds }) {
    if (holds.length === 1) {
      const count = releaseOne(locks, holds[0]!, mode)
      return count === 0 ? RELEASED : { ok: true, value: { counts: [count] } }
    }
    const counts = new Map<LockHold, number>()
    for (const hold of holds) if (!counts.has(hold)) counts.set(hold, releaseOne(locks, hold, mode))
    return { ok: true, value: { counts: holds.map((hold) => counts.get(hold)!) } }
  },
}

function releaseOne(locks: Locks, hold: LockHold, mode: LockMode | undefined): number {
  if (hold.count > 1) {
    hold.count -= 1
    if (hold.sharedCount > 0 && mode !== 'exclusive') hold.sharedCount -= 1
    if (hold.sharedCount === hold.count) locks.share(hold)
    locks.core.rows.mark(hold.resource)
    return hold.count
  }
  locks.drop(hold, 0)
  // Schedule a deadlock search for the owner that released the lock. Another of its threads may be waiting for the same
  // lock. That thread could skip the queue while its owner was a holder, but must wait behind other owners from here
  // on.
  if (hold.resource.firstClaim !== undefined && hold.call === undefined) locks.waiters.suspect(hold.owner)
  return 0
}
