import { dayOf, type UsageDay } from '@tranca/license-key'
import { id as anyId, oneOf, optional, record as shape } from '@tranca/license-key/shape'
import type { Listing } from '@tranca/web/server'
import type { Demand, UsageRow } from '../api/index.ts'
import { record } from '../audit.ts'
import { catalogOf } from '../contracts/catalog.ts'
import { unknown } from '../refusals.ts'
import type { DeedRoutes, ListRoutes, ReadRoutes } from '../routes.ts'
import { companyOf } from '../server/visit.ts'
import type { Service } from '../service.ts'
import { demandOf, type HourUse, lackingOf } from './demand.ts'
import { featureUses } from './features.ts'
import { withIdleUnits } from './idle-units.ts'

const DAY_MS = 86_400_000
const HOUR_MS = 3_600_000
const LISTED_DAYS = 90

export const usageReads: Pick<ReadRoutes, 'demand' | 'customerDemand'> = {
  demand: {
    for: 'reader',
    check: shape<{ days?: string }>({ days: optional(oneOf(['30', '90', '365'])) }),
    answer: async (visit, { days = '90' }) => ({
      products: await demandsOf(visit.service, companyOf(visit).customer, Number(days)),
    }),
  },
  customerDemand: {
    for: 'desk.reader',
    check: shape({ customer: anyId }),
    answer: async ({ service }, { customer }) => ({
      products: await demandsOf(service, customer, LISTED_DAYS),
    }),
  },
}

/** What a customer would need of each product, over all installations. */
async function demandsOf(service: Service, customer: string, days: number): Promise<readonly Demand[]> {
  const products = new Map<number, ProductUse>()
  for (const row of await usageOf(service, customer, days)) {
    const { product, name, contracted } = row
    const use = products.get(product) ?? new ProductUse({ product, name, contracted })
    products.set(product, use)
    use.add(row)
  }
  const { db } = service.store
  const catalog = await catalogOf(db)
  const demands = [...products.values()].map((use) => {
    const features = featureUses(use.features, catalog)
    return { ...use.demand(), ...(features.length > 0 && { features }) }
  })
  const contracts = await db
    .selectFrom('contracts')
    .select('products')
    .where('customer', '=', customer)
    .where('validUntil', '>=', dayOf(service.now(), 0))
    .execute()
  const contracted = contracts.flatMap((contract) => contract.products)
  return withIdleUnits(demands, contracted, catalog)
}

/** Adds up the rows of one product. */
class ProductUse {
  readonly #of: Pick<Demand, 'product' | 'name' | 'contracted'>
  readonly #causes: Record<string, number> = {}
  readonly #days = new Map<string, HourUse>()
  readonly #hours = new Map<string, HourUse>()
  readonly features: StoredUse['features'][] = []

  constructor(of: Pick<Demand, 'product' | 'name' | 'contracted'>) {
    this.#of = of
  }

  add(row: StoredUse): void {
    const { day, peak, causes, hours, features, utcOffsetMinutes } = row
    const denied = lackingOf(row)
    this.features.push(features)
    add(this.#days, day, { day, peak, denied })
    for (const [cause, count] of Object.entries(causes)) {
      this.#causes[cause] = (this.#causes[cause] ?? 0) + count
    }
    if (hours === null) return add(this.#hours, day, { day, peak, denied })
    for (const [at, units] of hours.peaks.entries()) {
      const local = new Date(Date.parse(day) + at * HOUR_MS + utcOffsetMinutes * 60_000).toISOString()
      const use = { day: local.slice(0, 10), hour: Number(local.slice(11, 13)) }
      add(this.#hours, local.slice(0, 13), {
        ...use,
        peak: units,
        denied: Math.min(denied, hours.denied[at] ?? 0),
      })
    }
  }

  demand(): Demand {
    const days = [...this.#days.values()].sort((a, b) => (a.day < b.day ? -1 : 1))
    return demandOf({ ...this.#of, causes: this.#causes }, days, [...this.#hours.values()])
  }
}

function add(sums: Map<string, HourUse>, key: string, { peak, denied, ...when }: HourUse): void {
  const before = sums.get(key)
  sums.set(key, { ...when, peak: peak + (before?.peak ?? 0), denied: denied + (before?.denied ?? 0) })
}

export const usageDeeds: Pick<DeedRoutes, 'deleteUsage'> = {
  deleteUsage: {
    for: 'administrator',
    check: shape({ installation: anyId }),
    answer: async ({ service, email, company }, { installation }) => {
      await service.store.change(async (tx) => {
        const { customer } = company!
        const own = await tx
          .selectFrom('installations')
          .select('id')
          .where('id', '=', installation)
          .where('customer', '=', customer)
          .executeTakeFirst()
        if (own === undefined) throw unknown('installation', installation)
        await tx.deleteFrom('usage').where('installation', '=', installation).execute()
        await record(tx, { by: email, action: 'deleteUsage', customer, target: installation }, service.now())
      })
      return undefined
    },
  },
}

const listing: Listing<UsageRow> = {
  key: ({ day, product, installation }) => `${day} ${product} ${installation}`,
  sort: '-day',
  columns: {
    day: { of: ({ day }) => day },
    product: { of: ({ product }) => product, match: 'whole' },
    name: { of: ({ name }) => name },
    installation: { of: ({ installation }) => installation },
    contracted: { of: ({ contracted }) => contracted },
    average: { of: ({ average }) => average },
    peak: { of: ({ peak }) => peak },
    checkouts: { of: ({ checkouts }) => checkouts },
    denied: { of: ({ denied }) => denied },
    causes: {
      of: ({ causes }) =>
        Object.entries(causes)
          .map(([cause, count]) => `${cause} ${count}`)
          .join(', '),
    },
  },
}

export const usageLists: Pick<ListRoutes, 'usage'> = {
  usage: {
    for: 'reader',
    listing,
    rows: async (visit) => {
      const rows = await usageOf(visit.service, companyOf(visit).customer, LISTED_DAYS)
      return rows.map(({ hours, features, utcOffsetMinutes, ...row }) => row)
    },
  },
}

interface StoredUse extends UsageRow {
  readonly hours: NonNullable<UsageDay['hours']> | null
  readonly features: NonNullable<UsageDay['features']>
  readonly utcOffsetMinutes: number
}

async function usageOf(
  { store, now }: Service,
  customer: string,
  days: number,
): Promise<readonly StoredUse[]> {
  const rows = await store.db
    .selectFrom('usage')
    .innerJoin('installations', 'installations.id', 'usage.installation')
    .innerJoin('contracts', 'contracts.id', 'installations.contract')
    .selectAll('usage')
    .select(['installations.alias as alias', 'contracts.products as products', 'contracts.utcOffsetMinutes'])
    .where('installations.customer', '=', customer)
    .where('usage.day', '>', dayOf(now() - days * DAY_MS, 0))
    .orderBy('usage.day')
    .execute()
  const catalog = await catalogOf(store.db)
  const names = new Map(catalog.products.map(({ id, name }) => [id, name]))
  return rows.map(({ day, product, unitMs, alias, products, ...row }) => ({
    ...row,
    day,
    product,
    name: names.get(product) ?? String(product),
    contracted: products.find(({ id }) => id === product)?.quantity ?? 0,
    average: Math.round((unitMs / DAY_MS) * 100) / 100,
    installation: alias,
  }))
}
