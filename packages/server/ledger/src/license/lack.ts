import type { Owner } from '../graph.ts'
import type { Lack } from '../waiter.ts'
import type { LicenseRequest } from './asked.ts'
import type { Licenses } from './licenses.ts'
import { ownSeat } from './own-seat.ts'
import type { Pool } from './pool.ts'

/**
 * Returns, for deadlock detection, the stuck owners whose license units a waiting check-out needs. Returns an empty
 * list if one of the requested products could still get enough units. That is the case if the owners that are not stuck
 * could return enough, or if the check-out only waits for a cool-down (a temporary block) to end.
 */
export function lackOf(
  asked: LicenseRequest,
  self: Owner,
  isStuck: (owner: Owner) => boolean,
): readonly Lack[] {
  const found: Lack[] = []
  for (const pool of asked.pools) {
    if (isClosed(pool, asked)) continue
    if (asked.coolDownEndIn(pool) !== undefined || !isShort(pool, asked, self, isStuck, found)) return []
  }
  return found
}

/**
 * Returns true if the pool refuses this request no matter how many units are returned, for example because a rule
 * excludes the user.
 */
function isClosed(pool: Pool, asked: LicenseRequest): boolean {
  if (!pool.listed || !pool.distributed || asked.missingIn(pool) !== undefined) return true
  if (asked.isBlockedBefore(pool) || (asked.subject.isRequest && pool.spec.nature === 'named')) return true
  return pool.rules?.exclusion(pool.rules.match(asked.subject)) !== undefined
}

/**
 * Returns true if the request asks for more units than the pool has in total. It is always false at a site (a cluster
 * that leases units from a central cluster), because a site can lease more.
 */
export function isTooSmall({ validity }: Licenses, pool: Pool, asked: LicenseRequest): boolean {
  return asked.unitsOf(pool) > pool.inForce && validity.key?.delegation === undefined
}

/** Returns true if none of the request's pools can ever grant it, no matter how many units are returned. */
export function isOutOfReach(licenses: Licenses, asked: LicenseRequest): boolean {
  return asked.pools.every((pool) => isClosed(pool, asked) || isTooSmall(licenses, pool, asked))
}

/**
 * Returns true if the pool would still have too few units for the request after all units that can become free were
 * returned. Units cannot become free if an owner that is stuck in a possible deadlock, or the requesting owner itself,
 * holds or shares them. The stuck owners are added to `found`.
 */
function isShort(
  pool: Pool,
  asked: LicenseRequest,
  self: Owner,
  isStuck: (owner: Owner) => boolean,
  found: Lack[],
): boolean {
  const own = ownSeat(pool, asked)
  let lacking = asked.unitsOf(pool) - (pool.inForce - pool.used)
  // Subtract the units that the consumer already has, because the request would only add to them.
  if (own !== undefined && own.state !== 'resting') lacking -= own.units
  for (let seat = pool.firstSeat; seat !== undefined && lacking > 0; seat = seat.next) {
    if (seat === own || seat.state === 'resting') continue
    let stays = false
    for (let grant = seat.firstGrant; grant !== undefined; grant = grant.nextOfSeat) {
      const { owner } = grant
      if (owner === self) stays = true
      else if (isStuck(owner)) {
        stays = true
        found.push({ owner, name: pool.label, product: pool.product })
      }
    }
    if (!stays) lacking -= seat.units
  }
  return lacking > 0
}
