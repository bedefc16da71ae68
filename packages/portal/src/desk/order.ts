import { dayStartMs } from '@tranca/license-key'
import { type Check, FieldError, record as shape } from '@tranca/license-key/shape'
import { checkOrder, checkPlan, type Order, type Plan } from '@tranca/vendor'
import type { SplitKey } from '../api/index.ts'
import { catalogOf } from '../contracts/catalog.ts'
import { endWholeContract } from '../contracts/whole-contract.ts'
import { download } from '../installations/routes.ts'
import { refusal } from '../refusals.ts'
import type { ActionRoutes } from '../routes.ts'
import type { Visit } from '../server/visit.ts'
import { type Db, json, type Tx } from '../store/store.ts'
import { findCustomer, importContracts } from './contracts.ts'
import { monthsAfter } from './installations.ts'
import { checkLaterOrder } from './later-order.ts'

/** The last day for contracts that come from orders, which name no end. */
const NO_END = '2999-12-31'

const object: Check<object> = (value, field) => {
  if (typeof value === 'object' && value !== null) return value
  throw new FieldError(field, value, 'an order, as tranca-vendor issue reads it')
}

export const orderActions: Pick<ActionRoutes, 'issueOrder' | 'splitOrder'> = {
  issueOrder: {
    for: 'desk.clerk',
    check: shape<{ order: object }>({ order: object }),
    answer: async (visit, { order: given }) => {
      const { service } = visit
      const order = checkOrder(await catalogOf(service.store.db))(given, 'order')
      const { installationId: id, contractId = id } = order
      const shares = order.products.map(({ id, quantity = 0, distribution, overdraft = 0 }) => ({
        ...{ id, overdraft },
        ...(distribution ?? { production: quantity, development: 0 }),
      }))
      const later = await checkLaterOrder(service, order, [{ installationId: id, products: shares }])
      await keepContract(visit, order)
      await service.store.change((tx) => keepInstallation(visit, tx, { id, contractId, order, shares }))
      return { ...(await download(visit, id, 'issue', endOf(visit, order))), ...later }
    },
  },
  splitOrder: {
    for: 'desk.clerk',
    check: shape<{ order: object; plan: object }>({ order: object, plan: object }),
    answer: async (visit, { order: given, plan: planned }) => {
      const { service } = visit
      const catalog = await catalogOf(service.store.db)
      const order = checkOrder(catalog)(given, 'order')
      const { installations } = checkPlan(catalog, order)(planned, 'plan')
      const { contractId = order.installationId } = order
      const later = await checkLaterOrder(service, order, installations)
      await mustFit(visit, order, contractId, installations)
      await keepContract(visit, order)
      await service.store.change(async (tx) => {
        for (const { installationId: id, products } of installations) {
          await keepInstallation(visit, tx, { id, contractId, order, shares: products })
        }
      })
      const keys: SplitKey[] = []
      for (const { installationId: installation } of installations) {
        keys.push({
          installation,
          ...(await download(visit, installation, 'issue', endOf(visit, order))),
          ...later,
        })
      }
      return { keys }
    },
  },
}

function endOf({ service }: Visit, { validFrom, validUntil, utcOffsetMinutes, months }: Order): string {
  const startMs = validFrom === undefined ? 0 : dayStartMs(validFrom, utcOffsetMinutes)
  return validUntil ?? monthsAfter(Math.max(service.now(), startMs), utcOffsetMinutes, months)
}

/** Refuses a plan that exceeds the contract together with the units of its other installations. */
async function mustFit(
  { service }: Visit,
  order: Order,
  contract: string,
  installations: Plan['installations'],
): Promise<void> {
  const planned = installations.map(({ installationId }) => installationId)
  const others = await service.store.db
    .selectFrom('shares')
    .innerJoin('installations', 'installations.id', 'shares.installation')
    .select(['product as id', 'production', 'development'])
    .where('installations.contract', '=', contract)
    .where('installations.state', '!=', 'released')
    .where('installations.id', 'not in', planned)
    .execute()
  const all = [...others, ...installations.flatMap(({ products }) => products)]
  for (const { id: product, quantity = 0 } of order.products) {
    const units = all
      .filter(({ id }) => id === product)
      .reduce((sum, { production, development = 0 }) => sum + production + development, 0)
    if (units <= quantity) continue
    const detail = {
      field: `product ${product}`,
      value: String(units),
      expected: `at most ${quantity}`,
      product,
    }
    throw refusal('contractExceeded', `product ${product}: ${units} of ${quantity} units`, detail)
  }
}

async function keepContract({ service, email }: Visit, order: Order): Promise<void> {
  const {
    contractId = order.installationId,
    customer,
    utcOffsetMinutes,
    delegation,
    features,
    namespaces,
  } = order
  const { db } = service.store
  const before = await db
    .selectFrom('contracts')
    .select(['taxId', 'validUntil', 'terms'])
    .where('id', '=', contractId)
    .executeTakeFirst()
  // A known customer keeps its name and companies, which come from the vendor's ERP and not from orders.
  const known = await findCustomer(db, customer.id)
  const taxId = before?.taxId ?? (known && (await mainCompany(db, known.id))) ?? known?.id ?? customer.id
  const products = order.products.map(({ distribution: _, ...product }) => product)
  const validUntil = before?.validUntil ?? NO_END
  const owner = { customer: known ?? customer, company: { taxId } }
  const contract = { contract: contractId, ...owner, validUntil, utcOffsetMinutes, products }
  await importContracts(service, [contract], { by: email, isPreview: false, isOrder: true, delegation })
  const toleranceDays = order.onlineValidation?.toleranceDays
  const terms = {
    ...{ validDays: 30, offlineDays: 90, ...before?.terms },
    ...(toleranceDays !== undefined && { toleranceDays }),
    ...(features && { features }),
    ...(namespaces && { namespaces }),
    ...(delegation && { delegation }),
  }
  await db
    .updateTable('contracts')
    .set({ terms: json(terms) })
    .where('id', '=', contractId)
    .execute()
}

/** The tax id of the customer's company with the most contracts. */
async function mainCompany(db: Db, customer: string): Promise<string | undefined> {
  const found = await db
    .selectFrom('companies')
    .leftJoin('contracts', 'contracts.taxId', 'companies.taxId')
    .select('companies.taxId')
    .where('companies.customer', '=', customer)
    .groupBy('companies.taxId')
    .orderBy((e) => e.fn.count('contracts.id'), 'desc')
    .orderBy('companies.taxId')
    .executeTakeFirst()
  return found?.taxId
}

/** Stores an installation that has a hardlock, with its share of the contract. */
async function keepInstallation(
  { service, email }: Visit,
  tx: Tx,
  {
    id,
    contractId: contract,
    order,
    shares,
  }: {
    readonly id: string
    readonly contractId: string
    readonly order: Order
    readonly shares: Plan['installations'][number]['products']
  },
): Promise<void> {
  const before = await tx.selectFrom('installations').selectAll().where('id', '=', id).executeTakeFirst()
  if (
    before !== undefined &&
    (before.binding !== null || before.state !== 'bound' || before.contract !== contract)
  ) {
    const expected = `an installation of ${contract} with a hardlock`
    const message = `${id} gets its keys by itself, or is one of contract ${before.contract}`
    throw refusal('wrongState', message, { field: 'installationId', value: id, expected })
  }
  if (before === undefined) {
    const made = {
      createdBy: email,
      createdMs: service.now(),
      lastRefreshMs: null,
      releasedMs: null,
      validUntil: null,
    }
    const of = { customer: (await findCustomer(tx, order.customer.id))?.id ?? order.customer.id, contract }
    await tx
      .insertInto('installations')
      .values({ id, ...of, alias: id, type: 'shared', state: 'bound', ...made })
      .execute()
  }
  await endWholeContract(tx, contract)
  await tx.deleteFrom('shares').where('installation', '=', id).execute()
  for (const { id: product, production, development = 0, overdraft = 0 } of shares) {
    if (production + development === 0) continue
    await tx
      .insertInto('shares')
      .values({ installation: id, product, production, development, overdraft })
      .execute()
  }
}
