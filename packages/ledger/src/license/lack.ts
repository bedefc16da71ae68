import type { Lack, Owner } from '../graph.ts'
import { BEYOND_TOTAL_LEVEL } from '../levels.ts'
import type { Asked } from './asked.ts'
import type { Licenses } from './licenses.ts'
import { ownSeat } from './own-seat.ts'
import type { Pool } from './pool.ts'

/**
 * The stuck owners that prevent a waiting check-out from ever being granted. Empty if some product of its
 * list could still get enough units: if all other owners returned theirs, or without any owner, when a
 * cool-down ends.
 */
export function lackOf(asked: Asked, self: Owner, isStuck: (owner: Owner) => boolean): readonly Lack[] {
  const found: Lack[] = []
  for (const pool of asked.pools) {
    if (isClosed(pool, asked)) continue
    if (asked.coolDownEndIn(pool) !== undefined || !isShort(pool, asked, self, isStuck, found)) return []
  }
  return found
}

/** Gives nothing, whoever gives back what. */
function isClosed(pool: Pool, asked: Asked): boolean {
  if (!pool.listed || !pool.distributed || asked.missingIn(pool) !== undefined) return true
  if (asked.isBlockedBefore(pool) || (asked.subject.isRequest && pool.spec.nature === 'named')) return true
  return pool.rules?.exclusion(pool.rules.match(asked.subject)) !== undefined
}

/** It could not give so many units if nobody had any. A site may still fetch more from its center. */
export function isTooSmall({ core, validity }: Licenses, pool: Pool, asked: Asked): boolean {
  return (
    asked.unitsOf(pool) > pool.inForce &&
    core.level >= BEYOND_TOTAL_LEVEL &&
    validity.key?.delegation === undefined
  )
}

/** Nothing of its list will ever give it what it asks for, whoever gives units back. */
export function isOutOfReach(licenses: Licenses, asked: Asked): boolean {
  return asked.pools.every((pool) => isClosed(pool, asked) || isTooSmall(licenses, pool, asked))
}

/** Seats that a stuck owner has a part of, or the asking owner itself, stay; any other may come free. */
function isShort(
  pool: Pool,
  asked: Asked,
  self: Owner,
  isStuck: (owner: Owner) => boolean,
  found: Lack[],
): boolean {
  const own = ownSeat(pool, asked)
  let lacking = asked.unitsOf(pool) - (pool.inForce - pool.used)
  // It would be made larger, not taken anew.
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
