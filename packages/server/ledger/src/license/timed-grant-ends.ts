import { SEAT_ENDS_LEVEL } from '../levels.ts'
import { setLease } from '../session/leases.ts'
import { Deadline } from './deadline.ts'
import type { Grant } from './grant.ts'
import type { Licenses } from './licenses.ts'

// A timed grant (a seat, in the API) ends with the lease of its owner. This file reads and moves that end.

/** A shorter pause of the cluster's time, as in a failover, is not worth rewriting the end of every timed grant. */
const PAUSE_MS_MIN = 5_000

/** Returns the cluster time at which a timed grant ends, or undefined for another kind of grant. */
export function endOf({ owner }: Grant): number | undefined {
  return owner.session.keepsSeats ? owner.session.leases.get(owner.name)?.deadlineMs : undefined
}

/** Returns the field `endsMs` (a wall-clock time) for a timed grant, and no field for another kind of grant. */
export function endField({ core }: Licenses, grant: Grant): { readonly endsMs?: number } {
  const endMs = endOf(grant)
  return endMs === undefined ? {} : { endsMs: core.wallMs + endMs - core.timeMs }
}

export function setEnd({ core }: Licenses, grant: Grant, leaseMs: number, deadlineMs: number): void {
  setLease(core, grant.owner.session, grant.owner.name, { leaseMs, deadlineMs })
  listEnd(grant)
}

/** Enters the end of a timed grant in its pool, from which a refusal reports when a unit may become free. */
export function listEnd(grant: Grant): void {
  const { pool } = grant
  const endMs = endOf(grant)
  if (endMs === undefined) return
  if (grant.listedEnd !== undefined) pool.timedEnds.clear(grant.listedEnd)
  grant.listedEnd = new Deadline(endMs, grant.order, neverFired)
  pool.timedEnds.set(grant.listedEnd)
}

function neverFired(): void {}

/**
 * Brings the ends of all timed grants forward by `pauseMs`, for which the members' clocks ran and the cluster's time did
 * not. So a grant also ends while the cluster is switched off. No clock can prolong one.
 */
export function ageTimedGrants(licenses: Licenses, pauseMs: number): void {
  const { core, grants } = licenses
  if (core.level < SEAT_ENDS_LEVEL || pauseMs < PAUSE_MS_MIN) return
  for (const grant of grants.table) {
    const { session, name } = grant.owner
    const lease = session.keepsSeats ? session.leases.get(name) : undefined
    if (lease) setEnd(licenses, grant, lease.leaseMs, Math.max(core.timeMs, lease.deadlineMs - pauseMs))
  }
}
