import type { Core } from '../core.ts'
import { type Session, waitersOf } from '../graph.ts'
import { OwnerLease } from './owner-lease.ts'

/** The time within which a caller without a connection must repeat a request that waits without a time limit. */
const REPEAT_WAIT_WITHIN_MS = 30_000
const LEASE_BYTES = 250

/**
 * Starts or renews the lease of an owner. An owner whose lease runs out is released. The function does nothing if the
 * owner has no lease and asks for none.
 *
 * @param asked.leaseMs the duration of the lease; 0 keeps the previous duration. A lease is not shortened while the
 *   owner holds or waits for something.
 * @param asked.waitMs how long the owner's request may wait, which is added to the lease; -1 if the wait has no time
 *   limit
 */
export function renewLease(
  core: Core,
  session: Session,
  owner: string,
  asked: { readonly leaseMs: number; readonly waitMs: number },
): void {
  const known = session.leases.get(owner)
  const knownMs = known?.leaseMs ?? 0
  const isReliedOn = session.owners.get(owner) !== undefined
  const leaseMs = isReliedOn ? Math.max(asked.leaseMs, knownMs) : asked.leaseMs || knownMs
  if (leaseMs === 0) return
  const againMs = core.timeMs + REPEAT_WAIT_WITHIN_MS
  let silentMs = asked.waitMs < 0 ? againMs : core.timeMs + asked.waitMs
  // Count the owner's lease from the time at which the last of its waiting requests times out. For a request without a
  // time limit, count it from the time by which the caller must repeat that request.
  for (const { waitMs, deadlineMs, laterMs } of waitersOf(session.owners.get(owner))) {
    silentMs = Math.max(silentMs, waitMs < 0 ? againMs : (laterMs ?? deadlineMs))
  }
  setLease(core, session, owner, { leaseMs, deadlineMs: silentMs + leaseMs })
}

/**
 * Sets the cluster time at which an owner (a user or thread of a session) loses its locks and licenses. Creates the
 * timer for that, an `OwnerLease`, if the owner has none.
 */
export function setLease(
  core: Core,
  session: Session,
  owner: string,
  { leaseMs, deadlineMs }: { readonly leaseMs: number; readonly deadlineMs: number },
): void {
  const known = session.leases.get(owner)
  if (known === undefined) {
    const lease = new OwnerLease(session.id, owner, { leaseMs, deadlineMs, order: core.nextOrder() })
    addLease(core, session, lease)
    core.rows.mark(lease)
    return
  }
  core.timers.clear(known)
  known.leaseMs = leaseMs
  known.deadlineMs = deadlineMs
  core.timers.set(known)
  core.rows.mark(known)
}

export function addLease(core: Core, session: Session, lease: OwnerLease): void {
  session.leases.set(lease.owner, lease)
  session.account?.report(LEASE_BYTES + lease.owner.length)
  core.timers.set(lease)
}

export function endLease(core: Core, session: Session, lease: OwnerLease): void {
  if (session.leases.delete(lease.owner)) session.account?.report(-LEASE_BYTES - lease.owner.length)
  core.timers.clear(lease)
  core.rows.remove(lease)
}
