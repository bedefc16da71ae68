import { distributionOf, type LicenseKey } from '@tranca/license-key'
import type { KeyView } from '../contract.ts'

/**
 * The limit on changed product quantities that are recorded for one license key. A key may have thousands of products,
 * and the history stores a row for each key.
 */
const QUANTITIES_MAX = 50

/**
 * Returns the products whose number of units differs between two license keys, sorted by product number. The list has
 * at most `QUANTITIES_MAX` products.
 */
export function quantityChanges(
  before: LicenseKey | undefined,
  after: LicenseKey,
): Pick<KeyView, 'quantities'> {
  const old = unitsOf(before)
  const now = unitsOf(after)
  const quantities = [...new Map([...old, ...now])]
    .map(([product, { name }]) => ({
      product,
      name,
      from: old.get(product)?.units ?? 0,
      to: now.get(product)?.units ?? 0,
    }))
    .filter(({ from, to }) => from !== to)
    .sort((a, b) => a.product - b.product)
    .slice(0, QUANTITIES_MAX)
  return quantities.length === 0 ? {} : { quantities }
}

function unitsOf(key: LicenseKey | undefined): ReadonlyMap<number, { name: string; units: number }> {
  const counted = key?.products.filter(({ nature }) => nature !== 'enabling') ?? []
  return new Map(
    counted.map((product) => {
      const { production, development } = distributionOf(product)
      // Cap the sum at the largest safe integer. A leader refuses a license key with larger quantities, but the ledger
      // must never store a row that it cannot read back.
      const units = Math.min(production + development, Number.MAX_SAFE_INTEGER)
      return [product.id, { name: product.name, units }]
    }),
  )
}
