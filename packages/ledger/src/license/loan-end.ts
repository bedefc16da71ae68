import { type LicenseKey, unitsInForce } from '@tranca/license-key'
import { productOn } from '@tranca/license-key/internal'
import type { DelegatedUnit } from './delegated.ts'
import type { Licenses } from './licenses.ts'
import type { Pool } from './pool.ts'

/**
 * The latest end of a new loan. A token cannot be called back, so a loan ends with the license, or on the first day on which
 * other users' loans take all units that are left.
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

/** At a site: the first moment at which no unit is left for this user's loan, because leased units have ended. */
export function leasedLoanEndMs(licenses: Licenses, pool: Pool, user: string): number {
  const others = loanEndsOf(licenses, pool, user)
  const full = supplyOf(licenses, pool, []).find(({ fromMs, units }) => countAfter(others, fromMs) >= units)
  return full?.fromMs ?? Number.POSITIVE_INFINITY
}

/** At a site, users keep their units after a lease has ended. They cannot borrow one that the site has lost. */
export function isLostToCenter(licenses: Licenses, pool: Pool, user: string): boolean {
  if (!licenses.delegated.exists || pool.used <= pool.inForce) return false
  return loanEndsOf(licenses, pool, user).length >= pool.inForce
}

/** At a site: how many borrowers would be without a unit if no lease were renewed, and these units went back now. */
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

/** The calendar and the end of a lease follow the clocks in steps, so the same two ends may differ a little later. */
const ROUNDING_MS = 60_000

/** The units of a site from each moment on at which a lease ends or another key begins. Empty if it has no leased unit. */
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

/** The last end of each borrower's loans. */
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
