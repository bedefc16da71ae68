import { dayOf } from '@tranca/license-key'
import { id as anyId, integer, optional, record as shape } from '@tranca/license-key/shape'
import type { Listing } from '@tranca/web/server'
import type { Demand, Question, UsageRow } from '../api/index.ts'
import { record } from '../audit.ts'
import { checkPeriod } from '../checks.ts'
import { catalogOf } from '../contracts/catalog.ts'
import { lockInstallation } from '../installations/authorize.ts'
import { mostNeeded } from '../pages/demand-text.ts'
import { unknown } from '../refusals.ts'
import type { ActionRoutes, ListRoutes, ReadRoutes } from '../routes.ts'
import { companyOf } from '../server/visit.ts'
import type { Service } from '../service.ts'
import type { Db } from '../store/store.ts'
import { mustBeAsSeen } from '../versions.ts'
import { demandsOf, lackingUnits, withHomologationApart } from './demands.ts'

const DAY_MS = 86_400_000
const LISTED_DAYS = 90

export const usageReads: Pick<ReadRoutes, 'demand' | 'customerDemand'> = {
  demand: {
    for: 'reader',
    check: shape<{ days?: string }>({ days: optional(checkPeriod) }),
    answer: async (visit, { days = '90' }) => ({
      products: await customerDemands(visit.service, companyOf(visit).customer, Number(days)),
    }),
  },
  customerDemand: {
    for: 'desk.reader',
    check: shape({ customer: anyId }),
    answer: async ({ service }, { customer }) => ({
      products: await customerDemands(service, customer, LISTED_DAYS),
    }),
  },
}

export async function customerDemands(
  service: Service,
  customer: string,
  days: number,
): Promise<readonly Demand[]> {
  const { db } = service.store
  const contracts = await db
    .selectFrom('contracts')
    .select(['products', 'validUntil'])
    .where('customer', '=', customer)
    .orderBy('validUntil', 'desc')
    .execute()
  // Today's date selects the running contracts. If all have ended, the last one is used, as the base of the next.
  const today = dayOf(service.now(), 0)
  const counted = contracts.filter(
    ({ validUntil }) => validUntil >= today || validUntil === contracts[0]!.validUntil,
  )
  const contracted = counted.flatMap(({ products }) => products)
  return demandsOf(await usageOf(service, customer, days), contracted, await catalogOf(db))
}

/** For how many days the store has the usage of an installation. */
export async function usageDaysOf(db: Db, installation: string): Promise<number> {
  const days = await db
    .selectFrom('usage')
    .select('day')
    .distinct()
    .where('installation', '=', installation)
    .execute()
  return days.length
}

export const usageActions: Pick<ActionRoutes, 'deleteUsage'> = {
  deleteUsage: {
    for: 'administrator',
    check: shape<Question<'deleteUsage'>>({
      installation: anyId,
      seen: optional(integer({ min: 0, max: Number.MAX_SAFE_INTEGER })),
    }),
    answer: async ({ service, email, company }, { installation, seen }) => {
      await service.store.change(async (tx) => {
        const { customer } = company!
        const found = await lockInstallation(tx, installation)
        if (found?.installation.customer !== customer) throw unknown('installation', installation)
        const days = await usageDaysOf(tx, installation)
        mustBeAsSeen(`the usage of ${installation}`, 'seen', seen, days, { days })
        await tx.deleteFrom('usage').where('installation', '=', installation).execute()
        await record(tx, { by: email, action: 'deleteUsage', customer, target: installation }, service.now())
      })
      return undefined
    },
  },
}

const listing: Listing<UsageRow> = {
  key: ({ day, product, installation, type }) => `${day} ${product} ${installation} ${type}`,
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
    type: { of: ({ type }) => type, match: 'whole' },
    lacking: { of: ({ lacking }) => lacking },
  },
}

export const usageLists: Pick<ListRoutes, 'usage' | 'demand'> = {
  demand: {
    for: 'reader',
    hasPeriod: true,
    listing: {
      key: ({ product }) => product,
      sort: '-denied',
      keepsOrder: true,
      columns: {
        product: { of: ({ name }) => name, also: ({ product }) => String(product) },
        contracted: { of: ({ contracted }) => contracted },
        peak: { of: ({ peak }) => peak },
        denied: { of: ({ denied }) => denied },
        needed: { of: ({ neededFor99 }) => neededFor99 },
      },
    },
    rows: async (visit, days = LISTED_DAYS) =>
      mostNeeded(await customerDemands(visit.service, companyOf(visit).customer, days)),
  },
  usage: {
    for: 'reader',
    hasPeriod: true,
    listing,
    rows: async (visit, days = LISTED_DAYS) => {
      const rows = await usageOf(visit.service, companyOf(visit).customer, days)
      return rows.map(({ hours, features, utcOffsetMinutes, unitMs, ...row }) => row)
    },
  },
}

async function usageOf({ store, now }: Service, customer: string, days: number) {
  const rows = await store.db
    .selectFrom('usage')
    .innerJoin('installations', 'installations.id', 'usage.installation')
    .innerJoin('contracts', 'contracts.id', 'installations.contract')
    .selectAll('usage')
    .select(['installations.alias as alias', 'contracts.products as products', 'contracts.utcOffsetMinutes'])
    .select('installations.type')
    .where('installations.customer', '=', customer)
    .where('usage.day', '>', dayOf(now() - days * DAY_MS, 0))
    .orderBy('usage.day')
    .execute()
  const catalog = await catalogOf(store.db)
  const names = new Map(catalog.products.map(({ id, name }) => [id, name]))
  return rows.flatMap(withHomologationApart).map(({ alias, products, ...row }) => ({
    ...row,
    name: names.get(row.product) ?? String(row.product),
    contracted: products.find(({ id }) => id === row.product)?.quantity ?? 0,
    average: Math.round((row.unitMs / DAY_MS) * 100) / 100,
    lacking: lackingUnits(row).day,
    installation: alias,
  }))
}
