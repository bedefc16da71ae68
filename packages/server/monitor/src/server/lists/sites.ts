import type { ResultOf } from '@tranca/client'
import type { Listing } from '@tranca/web/server'
import { rowId } from '../row-id.ts'

type Site = ResultOf<'site.list'>['sites'][number]

/** The units of one product that a site may have, and those that it has. */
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

/** Returns one row for each product of a site. A site without any share gets a row too. */
export function siteRows({ products, ...site }: Site): readonly SiteShare[] {
  if (products.length === 0) return [{ ...site, id: rowId(site.site) }]
  return products.map((product) => ({ ...site, ...product, id: rowId(site.site, product.product) }))
}
