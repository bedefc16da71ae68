import { SEAT_ENDS_LEVEL } from '../levels.ts'
import type { Grant } from './grant.ts'
import { HOUR_MS } from './hours.ts'
import type { Licenses } from './licenses.ts'
import type { Pool } from './pool.ts'
import type { Seat } from './seat.ts'

// A timed grant (a seat, in the API) outlives every process, so its user could renew it under a license key that no longer
// covers it. Such a time is a lapse. This file records when each lapse began, and says how long a grant may be extended.

/** How long after the beginning of a lapse a timed grant may still end. */
const GRACE_MS = 24 * HOUR_MS
const MINUTE_MS = 60_000

/** Why a timed grant is not extended without limit, and the cluster time beyond which it is not extended. */
export interface Lapse {
  readonly cause: 'expired' | 'restricted' | 'notInContract' | 'exhausted' | 'metricExceeded' | 'notAssigned'
  readonly untilMs: number
}

/**
 * Returns the lapse that limits a timed grant most, or undefined if there is none.
 *
 * @param units the counted units that the grant has, or would share
 * @param grant undefined for a grant that is about to be made
 */
export function lapseOf(licenses: Licenses, pool: Pool, units?: Seat, grant?: Grant): Lapse | undefined {
  const { core, validity } = licenses
  if (core.level < SEAT_ENDS_LEVEL) return undefined
  if (pool.spec.nature === 'named' && units?.assigned === false && units.grantCount > 0)
    return { cause: 'notAssigned', untilMs: core.timeMs }
  let lapse: Lapse | undefined
  const consider = (cause: Lapse['cause'], sinceMs: number | undefined): void => {
    if (sinceMs === undefined) return
    const untilMs = core.timeMs + Math.min(0, sinceMs - nowMs(licenses)) + GRACE_MS
    if (lapse === undefined || untilMs < lapse.untilMs) lapse = { cause, untilMs }
  }
  consider(validity.state === 'expired' ? 'expired' : 'restricted', validity.lapsedMs)
  // After a long stop, the key may have ended by the clocks, while the calendar still waits for their jump to be confirmed.
  if (validity.clocksMs() >= validity.endMs) consider('expired', validity.lapsedMs ?? nowMs(licenses))
  consider('notInContract', grant?.lapsedMs)
  if (pool.lapsedMs !== undefined && isOverKey(licenses, pool))
    consider(pool.isCounted ? 'exhausted' : 'metricExceeded', pool.lapsedMs)
  return lapse
}

/**
 * Records which lapses have begun or ended. Call it before and after a change of the key or the rules, because the use may
 * have come to fit the key since the last call.
 *
 * @param sinceMs the beginning of a new lapse by the calendar, if that was before now
 */
export function followLapses(licenses: Licenses, sinceMs = Number.POSITIVE_INFINITY): void {
  const { core, catalog, grants } = licenses
  if (core.level < SEAT_ENDS_LEVEL) return
  const now = nowMs(licenses)
  const follow = (row: Pool | Grant, hasLapsed: boolean, beganMs = sinceMs): void => {
    const lapsedMs = hasLapsed ? Math.min(row.lapsedMs ?? beganMs, now) : undefined
    if (lapsedMs === row.lapsedMs) return
    row.lapsedMs = lapsedMs
    core.rows.mark(row)
  }
  // A grant whose product is dropped while it is over its limit continues the pool's lapse.
  for (const grant of grants.table) {
    if (grant.owner.session.keepsSeats) follow(grant, !isInKey(licenses, grant), grant.pool.lapsedMs)
  }
  for (const pool of catalog.poolList) follow(pool, isOverKey(licenses, pool))
}

/**
 * Returns the wall-clock time beyond which the pool's timed grants are not extended, in whole minutes. Returns undefined if
 * the pool has no such grant, or if the key covers the one that ends first.
 */
export function seatsLimitMs(licenses: Licenses, pool: Pool): number | undefined {
  const { core, grants } = licenses
  const first = pool.timedEnds.all()[0]
  const lapse = first && lapseOf(licenses, pool, undefined, grants.table.get(first.order))
  return lapse && Math.floor((core.wallMs + lapse.untilMs - core.timeMs) / MINUTE_MS) * MINUTE_MS
}

/** Returns true if a timed grant of the real ledger would lapse under the key and the rules of a preview's ledger. */
export function wouldLapse(previewed: Licenses, grant: Grant): boolean {
  const pool = previewed.catalog.pools.get(grant.pool.id)
  if (pool === undefined || previewed.validity.lapsedMs !== undefined) return true
  return !isInKey(previewed, grant, pool) || isOverKey(previewed, pool, grant.pool.consumption)
}

/**
 * Returns true if more of a product is in use than the key and the permitted overdraft allow. Named users do not count,
 * because each assigned user may sign in even then.
 */
function isOverKey(licenses: Licenses, pool: Pool, use = pool.consumption): boolean {
  if (!pool.listed || isLeased(licenses, pool)) return false
  return pool.hasUnits ? use > pool.inForce : pool.spec.nature === 'onDemand' && use > pool.metricMax
}

/** Returns true if the key still offers the grant's product, for the feature or module that the grant was taken for. */
function isInKey(licenses: Licenses, grant: Grant, pool = grant.pool): boolean {
  const { catalog } = licenses
  const { feature, module, subject } = grant
  if (!pool.listed || !(pool.distributed || isLeased(licenses, pool))) return false
  if (module !== undefined && !catalog.modules.has(module)) return false
  if (feature === '') return true
  const pools = catalog.poolsOf(pool.installation, feature, 0)
  if (pools === undefined) return false
  return pools.includes(pool) || catalog.poolsOfGroup(pool.installation, subject.group).includes(pool)
}

/** Returns true for a pool whose units a site leases from its center. A lost link shrinks such a pool, and is no lapse. */
function isLeased({ catalog }: Licenses, pool: Pool): boolean {
  return catalog.isOfSite && pool.installation === 'production'
}

/** The calendar needs an hour to confirm that the cluster was off for days. That hour must not prolong a lapse. */
function nowMs({ validity }: Licenses): number {
  return Math.max(validity.nowMs(), validity.clocksMs())
}
