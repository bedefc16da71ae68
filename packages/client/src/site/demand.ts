import type { ResultOf } from '../index.ts'

/**
 * Divides the units that refused users need among the products that would serve them. Each product takes what it has room
 * for, in the order of the feature.
 *
 * @param roomOf how many more units of a product can be in use at this site
 * @returns units by product
 */
export function divideDemand(
  { refused = [], demand }: Pick<ResultOf<'site.units'>, 'refused' | 'demand'>,
  roomOf: (product: number) => number,
): ReadonlyMap<number, number> {
  // A cluster of release 0.4.0 names one product for each refusal.
  const groups = demand ?? refused.map(({ product, units }) => ({ products: [product], units }))
  const divided = new Map<number, number>()
  // Users with fewer choices come first.
  for (const { products, units } of [...groups].sort((a, b) => a.products.length - b.products.length)) {
    let left = units
    for (const product of products) {
      const before = divided.get(product) ?? 0
      const taken = Math.max(0, Math.min(left, roomOf(product) - before))
      divided.set(product, before + taken)
      left -= taken
    }
  }
  return divided
}
