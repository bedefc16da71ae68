import type { ResultOf } from '@tranca/client'

/**
 * Distributes the license units that refused users need among the products that could serve those users. The products
 * are filled in the order that the feature lists them, each up to its free capacity.
 *
 * @param roomOf returns how many more units of a product can be in use at this site
 * @returns the number of needed units, by product
 */
export function divideDemand(
  { demand = [] }: Pick<ResultOf<'site.units'>, 'demand'>,
  roomOf: (product: number) => number,
): ReadonlyMap<number, number> {
  const divided = new Map<number, number>()
  // First serve the groups of users that have the fewest products to choose from.
  for (const { products, units } of demand.toSorted((a, b) => a.products.length - b.products.length)) {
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
