import { isOverLimit } from '@tranca/license-key/internal'
import type { Listing } from '@tranca/web/server'
import type { PartUsage, Product, Usage } from '../readings.ts'

/** A product of one type of installation, with the peak of today. */
export interface ProductUse extends Product {
  readonly peakToday: number
  readonly peakConnections: number
  /** The start of the hour in which the peak occurred. */
  readonly peakHourMs: number | undefined
  readonly deniedToday: number
  /** How full the product is: `over` its limit or dropped by the key, `full`, `near` (from 90%) or `free`. */
  readonly fill: 'over' | 'full' | 'near' | 'free'
}

/** Returns the part of a product's units that is in use. It is infinite for a product that is in use without any. */
export function shareOf(product: Product): number {
  if (product.total > 0) return product.used / product.total
  return isOverLimit(product) ? Number.POSITIVE_INFINITY : 0
}

export const products: Listing<ProductUse> = {
  key: ({ product, installation }) => `${product}/${installation}`,
  sort: '-percent',
  counted: ['fill', 'installation'],
  columns: {
    product: { of: ({ product }) => product },
    name: { of: ({ name }) => name, also: ({ product }) => String(product) },
    nature: { of: ({ nature }) => nature, match: 'whole' },
    installation: { of: ({ installation }) => installation, match: 'whole' },
    used: { of: ({ used }) => used },
    total: { of: ({ total }) => total },
    available: { of: ({ available }) => available },
    percent: { of: shareOf },
    fill: { of: ({ fill, queued }) => (queued > 0 ? `${fill} waiting` : fill), match: 'word' },
    waived: { of: ({ waived }) => waived },
    query: { of: ({ query }) => query },
    reserved: { of: ({ reserved }) => reserved },
    queued: { of: ({ queued }) => queued },
    peak: { of: ({ peakToday }) => peakToday },
    peakConnections: { of: ({ peakConnections }) => peakConnections },
    peakAt: { of: ({ peakHourMs }) => peakHourMs, kind: 'time' },
    validUntil: { of: ({ validUntil }) => validUntil },
  },
}

export function productUses(
  all: readonly Product[],
  today: readonly Usage[],
  peakHours: ReadonlyMap<number, number> = new Map(),
  homologation?: PartUsage,
): readonly ProductUse[] {
  const byProduct = new Map(today.map((row) => [row.key, row]))
  const apart = new Map(homologation?.rows.map((row) => [row.key, row]))
  return all.map((product) => {
    const isApart = homologation?.covers(product)
    const row = (isApart ? apart : byProduct).get(String(product.product))
    const { used, nature } = product
    const share = nature === 'enabling' ? 0 : shareOf(product)
    return {
      ...product,
      peakToday: Math.max(row?.peak ?? 0, nature === 'enabling' ? 0 : used),
      peakConnections: row?.peakConnections ?? 0,
      peakHourMs: isApart ? undefined : peakHours.get(product.product),
      deniedToday: row?.denied ?? 0,
      fill: isOverLimit(product) ? 'over' : share < 0.9 ? 'free' : share < 1 ? 'near' : 'full',
    }
  })
}
