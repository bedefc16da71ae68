import type { Wanted } from '@tranca/client'
import { consumerKeyOf, type Product } from '@tranca/license-key'
import type { Catalog } from './cluster-facts.ts'

// Members below feature level 8 treat the license check-out of an HTTP request like that of a person. With such
// members, the reverse proxy must itself keep requests from getting named units or sharing a unit.

export interface Attempt {
  readonly wanted: Wanted
  /**
   * True if the check-out must send a unique name in place of the real host name. The product counts units by host, so
   * with the real host name all requests would share one unit.
   */
  readonly hidesHost: boolean
}

/**
 * Returns the license check-outs to try in order, leaving out named products (whose units are assigned to specific
 * users). The list is empty if all matching products are named.
 */
export function attemptsFor(wanted: Wanted, catalog: Catalog): Attempt[] {
  const listed = idsOf(wanted, catalog).flatMap((id) => catalog.products.filter((one) => one.id === id))
  const unnamed = listed.filter(({ nature }) => nature !== 'named')
  if (unnamed.length === listed.length) return [{ wanted, hidesHost: listed.some(countsHosts) }]
  return unnamed.map((product) => ({ wanted: product.id, hidesHost: countsHosts(product) }))
}

function idsOf(wanted: Wanted, { features, modules = [] }: Catalog): readonly number[] {
  if (typeof wanted === 'number') return [wanted]
  const feature =
    typeof wanted === 'string' ? wanted : modules.find(({ id }) => id === wanted.module)?.feature
  return features.find(({ id }) => id === feature)?.products ?? []
}

function countsHosts(product: Product): boolean {
  const parts = consumerKeyOf(product)
  return parts.includes('host') && !parts.includes('user') && !parts.includes('owner')
}
