import type { ExtraRoute } from '@tranca/gateway'
import { hasRoomAfter } from '@tranca/license-key/internal'
import { expect } from '@tranca/messages'
import { wrongField } from './list-route.ts'
import { type Connection, connectionsOf } from './lists/connections.ts'
import type { SiteShare } from './lists/sites.ts'
import type { Product, Readings } from './readings.ts'

/** Where units for a shortage can come from. */
export interface Remedies {
  /** One connection for each unit whose release frees it, the longest without activity first. */
  readonly holders: readonly Connection[]
  /** Units that sites keep and do not use. */
  readonly sites: readonly (Required<
    Pick<SiteShare, 'site' | 'product' | 'name' | 'min' | 'max' | 'used'>
  > & {
    readonly idle: number
  })[]
  /** Free units of the other share of this key: development for production, and the other way round. */
  readonly shares: readonly Pick<Product, 'product' | 'name' | 'installation' | 'available'>[]
  /** Where the vendor's portal is, with a slash at its end. Absent: this cluster is not activated there. */
  readonly portal?: string
}

const holdersMax = 5
const productsPattern = /^(\d{1,9}(,\d{1,9}){0,99})?$/

/** `GET /v1/monitor/remedies?products=11,10&installation=production` */
export function remediesRoute(readings: Readings, vendorUrl: string | undefined): ExtraRoute {
  return {
    method: 'GET',
    path: '/v1/monitor/remedies',
    scope: 'namespace',
    answer: async (visit, { admin }) => {
      const asked = visit.query.get('products') ?? ''
      if (!productsPattern.test(asked))
        throw wrongField('products', asked, expect('numbersMax', { max: 100 }))
      const products = new Set(asked.split(',').map(Number))
      const installation = visit.query.get('installation') ?? 'production'
      const [licenses, grants, key, sites, activation] = await Promise.all([
        readings.licenses.get(admin),
        readings.grants.get(admin),
        readings.key.get(admin),
        readings.sites.get(admin),
        admin.request({ op: 'activation.get' }),
      ])
      const pools = licenses.value.products.filter(({ product }) => products.has(product))
      const own = pools.filter((pool) => pool.installation === installation)
      const other = installation === 'development' ? 'production' : 'development'
      const isActivated = activation.state === 'active' || activation.state === 'late'
      const url = isActivated ? (vendorUrl ?? activation.service?.url) : undefined
      visit.send(200, {
        holders: idleHolders(connectionsOf(grants.value, key.value), own),
        sites: installation === 'production' ? idleAtSites(sites.value, products) : [],
        shares: pools
          .filter((pool) => pool.installation === other && pool.available > 0)
          .map(({ product, name, available }) => ({ product, name, installation: other, available })),
        ...(url !== undefined && { portal: `${new URL(url).origin}/portal/` }),
      } satisfies Remedies)
    },
  }
}

const activeMs = ({ renewedMs, sinceMs }: Connection): number => renewedMs ?? sinceMs

/** A unit is as active as the most active connection that shares it. */
function idleHolders(connections: readonly Connection[], pools: readonly Product[]): readonly Connection[] {
  // Only releases that free a unit count. A named unit stays with its user, and a lease belongs to a whole server.
  const freed = new Map(
    pools
      .filter(({ nature }) => nature !== 'named')
      .map((one) => [`${one.product} ${one.installation}`, one]),
  )
  const units = new Map<string, Connection>()
  for (const one of connections) {
    const pool = `${one.product} ${one.installation}`
    if (one.status === 'query' || one.taken !== undefined || !freed.has(pool)) continue
    if (!hasRoomAfter(freed.get(pool)!, Math.max(1, one.units))) continue
    const unit = `${pool} ${one.unit}`
    const known = units.get(unit)
    if (known === undefined || activeMs(one) > activeMs(known)) units.set(unit, one)
  }
  return [...units.values()].toSorted((a, b) => activeMs(a) - activeMs(b)).slice(0, holdersMax)
}

/** Returns the idle units that sites keep as their minimum. A site gives back any others by itself. */
function idleAtSites(shares: readonly SiteShare[], products: ReadonlySet<number>): Remedies['sites'] {
  return shares.flatMap(({ site, product = 0, name = '', min = 0, max = 0, lent = 0, used = 0 }) => {
    const idle = Math.min(min, lent) - used
    return products.has(product) && idle > 0 ? [{ site, product, name, min, max, used, idle }] : []
  })
}
