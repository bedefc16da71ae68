import { unitsInForce } from '@tranca/license-key'
import { productOn } from '@tranca/license-key/internal'
import type { Licenses } from './licenses.ts'
import type { Pool } from './pool.ts'

/**
 * The latest end of a new loan. A token cannot be called back, so a loan ends with the license, or on the first day on which
 * other users' loans take all units that are left.
 */
export function loanEndMs({ validity, borrows }: Licenses, pool: Pool | undefined, user: string): number {
  if (pool?.isCounted !== true || !pool.listed || pool.total === 0) return validity.endMs
  for (const { key, firstDay, startMs } of validity.upcoming) {
    if (startMs >= validity.endMs) break
    const product = key.products.find(({ id }) => id === pool.product)
    const units = product === undefined ? 0 : unitsInForce(productOn(product, firstDay), pool.installation)
    if (units + pool.delegated >= pool.inForce) continue
    const others = new Set<string>()
    for (const { seat, untilWallMs } of borrows.values()) {
      if (seat.pool === pool && untilWallMs > startMs && seat.subject.user !== user)
        others.add(seat.subject.user)
    }
    if (others.size >= units + pool.delegated) return startMs
  }
  return validity.endMs
}
