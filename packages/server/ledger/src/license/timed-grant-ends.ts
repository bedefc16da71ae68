import { SEAT_ENDS_LEVEL } from '../levels.ts'
import { setLease } from '../session/leases.ts'
import { Deadline } from './deadline.ts'
import type { Grant } from './grant.ts'
import type { Licenses } from './licenses.ts'

// A timed grant (a seat, in the API) ends with the lease of its owner. This file reads and moves that end.

/** If the cluster's time lags the wall clock by less, as after a failover, the ends of timed grants are not rewritten. */
const LAG_MS_MIN = 5_000

/** Returns the cluster time at which a timed grant ends, or undefined for another kind of grant. */
export function endOf({ owner }: Grant): number | undefined {
  return owner.session.keepsSeats ? owner.session.leases.get(owner.name)?.deadlineMs : undefined
}

/** Returns the field `endsMs` (a wall-clock time) for a timed grant, and no field for another kind of grant. */
export function endField({ core }: Licenses, grant: Grant): { readonly endsMs?: number } {
  const endMs = endOf(grant)
  return endMs === undefined ? {} : { endsMs: core.wallMs + endMs - core.timeMs }
}

/** Sets the cluster time at which a timed grant ends. `leaseMs` is the time that its last `acquire` granted. */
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
 * Brings the end of each timed grant forward to what the wall clock says. The cluster's time stands still while the cluster
 * is switched off, and the grant must not. No clock can prolong a grant.
 *
 * @param medianMs the median of the members' clocks. Time counts as passed only if the leader's clock agrees.
 */
export function ageTimedGrants(licenses: Licenses, medianMs: number): void {
  const { core, grants } = licenses
  if (core.level < SEAT_ENDS_LEVEL) return
  const nowMs = Math.min(medianMs, core.wallMs)
  for (const grant of grants.table) {
    const { session, name } = grant.owner
    if (!session.keepsSeats) continue
    const { leaseMs, deadlineMs } = session.leases.get(name)!
    const endMs = core.timeMs + (grant.renewedMs ?? grant.sinceMs) + leaseMs - nowMs
    if (endMs <= deadlineMs - LAG_MS_MIN) setEnd(licenses, grant, leaseMs, Math.max(core.timeMs, endMs))
  }
}
