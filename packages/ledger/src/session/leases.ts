import type { Core } from '../core.ts'
import { type Session, waitersOf } from '../graph.ts'
import { LONGEST_LEASE_LEVEL } from '../levels.ts'
import { OwnerLease } from './owner-lease.ts'

/** A caller without a connection that waits without an end sends its request again within this time. */
const REPEATED_MS = 30_000
const LEASE_BYTES = 250

/**
 * The owner lives: its lease begins anew, if it has one.
 *
 * @param asked.leaseMs 0: as long as before. It does not get shorter while the owner holds or waits for something.
 * @param asked.waitMs how long the owner may be silent now: its request waits; -1: without an end
 */
export function renewLease(
  core: Core,
  session: Session,
  owner: string,
  asked: { readonly leaseMs: number; readonly waitMs: number },
): void {
  const known = session.leases.get(owner)
  const knownMs = known?.leaseMs ?? 0
  const isReliedOn = core.level >= LONGEST_LEASE_LEVEL && session.owners.get(owner) !== undefined
  const leaseMs = isReliedOn ? Math.max(asked.leaseMs, knownMs) : asked.leaseMs || knownMs
  if (leaseMs === 0) return
  const againMs = core.timeMs + REPEATED_MS
  let silentMs = asked.waitMs < 0 ? againMs : core.timeMs + asked.waitMs
  // Another request of the owner may wait for longer.
  for (const { waitMs, deadlineMs } of waitersOf(session.owners.get(owner))) {
    silentMs = Math.max(silentMs, waitMs < 0 ? againMs : deadlineMs)
  }
  const deadlineMs = silentMs + leaseMs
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
