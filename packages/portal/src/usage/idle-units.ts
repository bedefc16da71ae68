import type { Catalog } from '@tranca/vendor'
import type { Demand } from '../api/index.ts'

interface Contracted {
  readonly id: number
  readonly quantity?: number
}

/**
 * Adds to each product whose users lacked a unit the units that were idle and would have served them: its own, and those of
 * products that serve all of its features too. No unit is offered twice.
 *
 * @param contracted the products of the customer's contracts
 */
export function withIdleUnits(
  demands: readonly Demand[],
  contracted: readonly Contracted[],
  catalog: Pick<Catalog, 'products' | 'features'>,
): readonly Demand[] {
  const byProduct = new Map(demands.map((demand) => [demand.product, demand]))
  const spare = new Map<number, number>()
  for (const { id, quantity = 0 } of contracted) spare.set(id, (spare.get(id) ?? 0) + quantity)
  for (const [id, quantity] of spare) {
    const { peak = 0, neededFor99 = 0 } = byProduct.get(id) ?? {}
    spare.set(id, Math.max(0, quantity - Math.max(peak, neededFor99)))
  }
  const products = new Map(catalog.products.map((product) => [product.id, product]))
  return demands.map((demand) => {
    const { product, name, contracted: own, peak, days, neededFor99 } = demand
    if (demand.denied === 0) return demand
    const units = Math.min(own - peak, Math.max(...days.map(({ denied }) => denied)))
    const idle = units > 0 ? [{ product, name, units }] : []
    let missing = neededFor99 - own
    for (const id of substitutesOf(product, catalog.features)) {
      const other = products.get(id)
      const taken = Math.min(missing, spare.get(id) ?? 0)
      if (other?.nature !== 'concurrent' || taken <= 0) continue
      idle.push({ product: id, name: other.name, units: taken })
      spare.set(id, spare.get(id)! - taken)
      missing -= taken
    }
    return idle.length === 0 ? demand : { ...demand, idle }
  })
}

function substitutesOf(product: number, features: Catalog['features']): readonly number[] {
  const lists = features.map(({ products }) => products).filter((list) => list.includes(product))
  return (lists[0] ?? []).filter((id) => id !== product && lists.every((list) => list.includes(id)))
}
