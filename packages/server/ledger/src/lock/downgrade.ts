import type { RequestOf } from '@tranca/protocol'
import type { SessionCommand } from '../operation.ts'
import type { LockHold } from './lock.ts'
import { type OwnHolds, ownHolds } from './own-holds.ts'

// `lock.downgrade` turns an exclusive grant of a lock into a shared one. The lock becomes shared when its owner has no
// exclusive grant left. The hold is never released, so no other owner can get exclusive access in between. Waiting
// requests that this unblocks are granted in the same command.

export const lockDowngrade: SessionCommand<'lock.downgrade', OwnHolds> = {
  look: ({ locks }, session, request) => ownHolds(locks, session, request),

  take({ locks }, _session, request, { holds }) {
    const { core } = locks
    let downgraded = 0
    for (const hold of new Set(holds)) {
      if (!hold.exclusive) continue
      hold.sharedCount = sharedCountAfter(hold, request)
      core.rows.mark(hold.resource)
      if (hold.sharedCount < hold.count) continue
      locks.share(hold)
      downgraded += 1
    }
    return { ok: true, value: { downgraded } }
  },
}

/**
 * Returns how many grants of a hold are shared after a downgrade request. A request with neither `token` nor `mode`
 * downgrades all grants.
 */
function sharedCountAfter(hold: LockHold, { token, mode }: RequestOf<'lock.downgrade'>): number {
  if (token === undefined && mode === undefined) return hold.count
  const wasShared = mode === 'shared' || (token !== undefined && token < hold.upgradeToken)
  // Return the owner's new count of shared grants of the lock: one more if the downgraded grant was exclusive. If it
  // was already shared, keep the count, but make it at least 1. The count may be too low, because a release that names
  // no mode is assumed to release a shared grant.
  return wasShared ? Math.max(1, hold.sharedCount) : hold.sharedCount + 1
}
