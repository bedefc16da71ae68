import { id as anyId, record as shape } from '@tranca/license-key/shape'
import type { DeskContract } from '../api/index.ts'
import { nothing } from '../checks.ts'
import { catalogOf } from '../contracts/catalog.ts'
import { choiceOf, licensesOf } from '../contracts/licenses.ts'
import { historyOf } from '../installations/routes.ts'
import { unknown } from '../refusals.ts'
import type { ReadRoutes } from '../routes.ts'
import type { Service } from '../service.ts'
import { contractsVersion } from './contract-version.ts'

export const contractReads: Pick<ReadRoutes, 'contract' | 'products'> = {
  contract: {
    for: 'desk.reader',
    check: shape({ contract: anyId }),
    answer: async ({ service }, { contract: id }) => {
      const { db } = service.store
      const stored = db.selectFrom('contracts').selectAll().where('id', '=', id)
      const { customer = '' } = (await stored.executeTakeFirst()) ?? {}
      // The version is read before the values, so that the shown values are never older than the version.
      const version = await contractsVersion(db, [{ contract: id, customer: { id: customer } }])
      const row = await stored.executeTakeFirst()
      const contract = row && (await deskContracts(service, row.customer)).find((one) => one.contract === id)
      if (row === undefined || contract === undefined) throw unknown('contract', id)
      return {
        ...contract,
        version,
        taxId: row.taxId,
        salesman: row.salesman,
        licenses: await licensesOf(service, db, row, [choiceOf(row, contract.company)], false),
        history: await historyOf(service, 'target', id),
      }
    },
  },
  products: {
    for: 'desk.reader',
    check: nothing,
    answer: async ({ service }) => {
      const { products } = await catalogOf(service.store.db)
      return { products: products.map(({ id, name, nature }) => ({ id, name, nature })) }
    },
  },
}

/** Returns the contracts of one customer, or of all if none is named. */
export async function deskContracts(service: Service, customer?: string): Promise<readonly DeskContract[]> {
  const { db } = service.store
  let query = db
    .selectFrom('contracts')
    .innerJoin('customers', 'customers.id', 'contracts.customer')
    .innerJoin('companies', 'companies.taxId', 'contracts.taxId')
    .selectAll('contracts')
    .select(['customers.name as customerName', 'companies.name as company'])
    .orderBy('contracts.id')
  if (customer !== undefined) query = query.where('contracts.customer', '=', customer)
  const rows = await query.execute()
  const shares = await db
    .selectFrom('shares')
    .innerJoin('installations', 'installations.id', 'shares.installation')
    .select((e) => [
      'contract',
      'product',
      e.fn.sum<string>(e('production', '+', e.ref('development'))).as('units'),
    ])
    .where('installations.state', '!=', 'released')
    .where('installations.type', '!=', 'homologation')
    .groupBy(['contract', 'product'])
    .execute()
  const byContract = Map.groupBy(shares, (share) => share.contract)
  return rows.map((row) => {
    const own = (byContract.get(row.id) ?? []).map(({ product, units }) => ({
      product,
      units: Number(units),
    }))
    const quantities = new Map(row.products.map(({ id, quantity = 0 }) => [id, quantity]))
    return {
      ...choiceOf(row, row.company),
      customer: row.customer,
      customerName: row.customerName,
      products: row.products,
      contracted: [...quantities.values()].reduce((sum, one) => sum + one, 0),
      distributed: own.reduce((sum, { units }) => sum + units, 0),
      over: own
        .filter(({ product, units }) => units > (quantities.get(product) ?? 0))
        .map(({ product }) => product),
    }
  })
}
