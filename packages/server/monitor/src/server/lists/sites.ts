import type { ResultOf } from '@tranca/client'
import type { Listing } from '@tranca/web/server'
import { rowId } from '../row-id.ts'

type Site = ResultOf<'site.list'>['sites'][number]

/** What a site may have of one product, and has. */
export interface SiteShare extends Omit<Site, 'products'>, Partial<Site['products'][number]> {
  readonly id: string
}

export const sites: Listing<SiteShare> = {
  key: ({ id }) => id,
  sort: 'site',
  columns: {
    site: { of: ({ site }) => site },
    product: { of: ({ name = '' }) => name, also: ({ product = '' }) => String(product) },
    min: { of: ({ min }) => min },
    max: { of: ({ max }) => max },
    lent: { of: ({ lent }) => lent },
    used: { of: ({ used }) => used },
    until: { of: ({ untilMs }) => untilMs, kind: 'time' },
    contact: { of: ({ contactMs }) => contactMs, kind: 'time' },
  },
}

/** A site that may have nothing yet has a row, too. */
export function siteRows({ products, ...site }: Site): readonly SiteShare[] {
  if (products.length === 0) return [{ ...site, id: rowId(site.site) }]
  return products.map((product) => ({ ...site, ...product, id: rowId(site.site, product.product) }))
}
