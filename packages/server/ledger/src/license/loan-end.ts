import { type LicenseKey, unitsInForce } from '@tranca/license-key'
import { productOn } from '@tranca/license-key/internal'
import type { DelegatedUnit } from './delegated.ts'
import type { Licenses } from './licenses.ts'
import type { Pool } from './pool.ts'

/**
 * Returns the latest allowed end for a new offline loan. A loan's token cannot be revoked, so the loan must end with
 * the license. It must end earlier if a future license key has so few units that the loans of other users take them
 * all.
 */
export function loanEndMs(licenses: Licenses, pool: Pool | undefined, user: string): number {
  const { validity } = licenses
  if (pool?.isCounted !== true || !pool.listed || pool.total === 0) return validity.endMs
  for (const { key, firstDay, startMs } of validity.upcoming) {
    if (startMs >= validity.endMs) break
    const units = unitsOfKey(key, firstDay, pool)
    if (units + pool.delegated >= pool.inForce) continue
    if (countAfter(loanEndsOf(licenses, pool, user), startMs) >= units + pool.delegated) return startMs
  }
  return validity.endMs
}

/**
 * Returns the first time at which no unit is left for this user's offline loan, because units leased from the central
 * cluster have expired. Returns infinity if there is no such time.
 */
export function leasedLoanEndMs(licenses: Licenses, pool: Pool, user: string): number {
  const others = loanEndsOf(licenses, pool, user)
  const full = supplyOf(licenses, pool, []).find(({ fromMs, units }) => countAfter(others, fromMs) >= units)
  return full?.fromMs ?? Number.POSITIVE_INFINITY
}

/**
 * Returns true if the user cannot borrow a unit, because units leased from the central cluster have expired, and other
 * users have borrowed all remaining ones. This applies even to a signed-in user, who keeps an expired unit but must not
 * take it offline.
 */
export function isLostToCenter(licenses: Licenses, pool: Pool, user: string): boolean {
  if (!licenses.delegated.exists || pool.used <= pool.inForce) return false
  return loanEndsOf(licenses, pool, user).length >= pool.inForce
}

/**
 * Returns the number of borrowers who would have no unit if this cluster renewed none of its leases from the central
 * cluster, and returned the units in `without` now.
 */
export function uncoveredLoans(
  licenses: Licenses,
  pool: Pool,
  without: readonly DelegatedUnit[] = [],
): number {
  const loans = loanEndsOf(licenses, pool)
  const supply = supplyOf(licenses, pool, without)
  const now = { fromMs: licenses.validity.nowMs(), units: pool.inForce - without.length }
  return Math.max(
    0,
    ...[now, ...supply].map(({ fromMs, units }) => countAfter(loans, fromMs + ROUNDING_MS) - units),
  )
}

/**
 * The tolerance for comparing the end of an offline loan with the end of a unit leased from the central cluster. The
 * two ends use different clocks, which are corrected from time to time, so ends that were equal may later differ a
 * little.
 */
const ROUNDING_MS = 60_000

/**
 * Returns how many units the pool will have from each future moment at which a leased unit expires or another license
 * key begins. The units in `without` are left out. The list is empty if the pool has no units leased from the central
 * cluster.
 */
function supplyOf({ validity, delegated }: Licenses, pool: Pool, without: readonly DelegatedUnit[]) {
  if (pool.delegated === 0) return []
  const ends = delegated
    .aliveOf(pool.product)
    .filter((one) => !without.includes(one))
    .map((one) => Math.floor(validity.nowMs() + delegated.leftMs(one)))
  const { upcoming } = validity
  const moments = new Set([...ends, ...upcoming.map(({ startMs }) => startMs)])
  return [...moments]
    .sort((a, b) => a - b)
    .map((fromMs) => {
      const next = upcoming.findLast(({ startMs }) => startMs <= fromMs)
      const own =
        next === undefined ? pool.inForce - pool.delegated : unitsOfKey(next.key, next.firstDay, pool)
      return { fromMs, units: own + countAfter(ends, fromMs) }
    })
}

function unitsOfKey(key: LicenseKey, day: string, pool: Pool): number {
  const product = key.products.find(({ id }) => id === pool.product)
  return product === undefined ? 0 : unitsInForce(productOn(product, day), pool.installation)
}

/**
 * Returns, for each user who has borrowed a unit of the pool, the end of that user's last loan. The user `except` is
 * left out.
 */
function loanEndsOf({ borrows }: Licenses, pool: Pool, except?: string): number[] {
  const ends = new Map<string, number>()
  for (const { seat, untilWallMs } of borrows.values()) {
    const { user } = seat.subject
    if (seat.pool === pool && user !== except) ends.set(user, Math.max(untilWallMs, ends.get(user) ?? 0))
  }
  return [...ends.values()]
}

function countAfter(ends: readonly number[], atMs: number): number {
  return ends.filter((endMs) => endMs > atMs).length
}
