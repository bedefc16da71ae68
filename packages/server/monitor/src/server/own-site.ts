import type { ExtraRoute } from '@tranca/gateway'
import type { Readings } from './readings.ts'

/** The units that this cluster, as a site, has from its center. */
export interface OwnSite {
  /** The name of the site, or empty if this cluster is no site. */
  readonly site: string
  readonly products: readonly {
    readonly product: number
    readonly name: string
    readonly lent: number
    /** When the center last gave or renewed a unit, by the center's calendar. */
    readonly issuedMs: number
    /** When the first unit ends unless the center renews it. */
    readonly untilMs: number
  }[]
}

export function ownSiteRoute(readings: Readings): ExtraRoute {
  return {
    method: 'GET',
    path: '/v1/monitor/site',
    scope: 'public',
    answer: async (visit, { admin }) => {
      const [{ site, units }, licenses] = await Promise.all([
        admin.request({ op: 'site.units' }),
        readings.licenses.get(admin),
      ])
      const nowMs = Date.now()
      const names = new Map(licenses.value.products.map(({ product, name }) => [product, name]))
      const products = new Map<number, OwnSite['products'][number]>()
      for (const { product, issuedMs, leftMs, returned } of units) {
        if (returned || leftMs === 0) continue
        const before = products.get(product)
        products.set(product, {
          product,
          name: names.get(product) ?? '',
          lent: (before?.lent ?? 0) + 1,
          issuedMs: Math.max(before?.issuedMs ?? 0, issuedMs),
          untilMs: Math.min(before?.untilMs ?? Number.POSITIVE_INFINITY, nowMs + leftMs),
        })
      }
      visit.send(200, { site, products: [...products.values()] } satisfies OwnSite)
    },
  }
}
