import { isCounted } from '@tranca/license-key/internal'
import type { Explained } from './explain-again.ts'
import type { Denial, KeyNames, Product } from './views.ts'

/** The units that one request can draw on: those of all products of its list. */
export interface Supply {
  readonly used: number
  readonly total: number
  readonly free: number
}

/** With these outcomes a product gives this consumer nothing, however many of its units are free. */
const closed: ReadonlySet<string> = new Set([
  'notInContract',
  'notDistributed',
  'notAssigned',
  'excluded',
  'invalid',
  'metricExceeded',
])

export const naturesOf = (products: readonly Product[]): ReadonlyMap<number, Product['nature']> =>
  new Map(products.map(({ product, nature }) => [product, nature]))

export function supplyOf(
  { tried }: Pick<Explained, 'tried'>,
  natures: ReadonlyMap<number, Product['nature']>,
): Supply {
  const supply = { used: 0, total: 0, free: 0 }
  for (const { product, outcome, used, total, overdraft } of tried) {
    if (closed.has(outcome) || !isCounted(natures.get(product))) continue
    supply.used += used
    supply.total += total + overdraft
    supply.free += Math.max(0, total + overdraft - used)
  }
  return supply
}

/** What a request or a grant is for, as the key calls it: its module, else its feature. Empty for a product. */
export function wantedName(
  { module, feature }: Pick<Denial, 'module' | 'feature'>,
  { modules, features }: KeyNames,
): string {
  return (module === undefined ? undefined : modules.get(module)) ?? features.get(feature) ?? feature
}

/** Returns the person behind a request: its user, or its owner if the application names no users. */
export const whoOf = ({ user, owner }: Pick<Denial, 'user' | 'owner'>): string => user || owner

/** Returns a key that is the same for all attempts to get one module, feature or product. */
export function wantedKey({ installation, module, feature, product }: Denial): string {
  return JSON.stringify([installation, module ?? (feature || { product })])
}
