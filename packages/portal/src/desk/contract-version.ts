import type { Db } from '../store/store.ts'
import { digestOf } from '../versions.ts'

interface Named {
  readonly contract: string
  readonly customer: { readonly id: string }
}

/**
 * Returns a version of everything that an import would overwrite: the contracts, and the names of their customers and
 * companies.
 */
export async function contractsVersion(db: Db, named: readonly Named[]): Promise<string> {
  const ids = named.map(({ contract }) => contract)
  const codes = named.map(({ customer }) => customer.id)
  const contracts = await db
    .selectFrom('contracts')
    .select(['id', 'version'])
    .where('id', 'in', ids)
    .orderBy('id')
    .execute()
  const names = await db
    .selectFrom('customers as given')
    .innerJoin('customers as kept', (join) =>
      join.on((e) => e('kept.id', '=', e.fn.coalesce('given.mergedInto', 'given.id'))),
    )
    .leftJoin('companies', 'companies.customer', 'kept.id')
    .select(['kept.id', 'kept.name', 'companies.taxId', 'companies.name as company'])
    .distinct()
    .where('given.id', 'in', codes)
    .orderBy('kept.id')
    .orderBy('companies.taxId')
    .execute()
  return digestOf([contracts, names])
}
