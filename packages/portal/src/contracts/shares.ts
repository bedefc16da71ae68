import { dayOf } from '@tranca/license-key'
import { allot, type Catalog, type Order, productsOf } from '@tranca/vendor'
import { homologationUnits, type SharedContract, type Sharer, sharesOf, totalOf } from '@tranca/vendor/shares'
import type { Selectable } from 'kysely'
import type { InstallationType, ShareChange, ShareColumn, Undistributed } from '../api/index.ts'
import type { InstallationRow } from '../installations/state.ts'
import type { Db } from '../store/store.ts'
import type { Tables } from '../store/tables.ts'
import { catalogOf } from './catalog.ts'

// The rules of who gets what are in `@tranca/vendor`. This file reads what they need from the store.

export type ContractRow = Selectable<Tables['contracts']>
export type KeyRow = Selectable<Tables['authorizations']>

export interface StoredSharer extends Sharer {
  readonly row: InstallationRow
  /** The installation's license keys, the oldest first. */
  readonly keys: readonly KeyRow[]
}

export interface StoredContract extends SharedContract {
  readonly installations: readonly StoredSharer[]
}

/** Returns the kinds of units, production or development, that can be distributed to an installation of this type. */
export function usesOf(type: InstallationType): readonly ShareColumn['use'][] {
  if (type === 'shared') return ['production', 'development']
  return type === 'homologation' ? [] : [type]
}

/** A contract with its installations, their shares and their keys. */
export async function sharedContract(db: Db, contract: ContractRow, nowMs: number): Promise<StoredContract> {
  return sharedAmong(await sharersOf(db, contract.id), contract, await catalogOf(db), nowMs)
}

/**
 * Returns a contract's products together with its installations, like `sharedContract`, for a caller that has already
 * read the installations from the database.
 */
export function sharedAmong(
  installations: readonly StoredSharer[],
  contract: ContractRow,
  catalog: Catalog,
  nowMs: number,
): StoredContract {
  const order = orderOf(contract, { id: contract.customer, name: contract.customer }, 'none')
  return {
    products: productsOf(catalog, order),
    isLegacy: contract.modality === 'legacy',
    installations,
    today: dayOf(nowMs, contract.utcOffsetMinutes),
  }
}

/**
 * Returns the units of a contract that are not distributed to any installation. A legacy contract has none, because its
 * units cannot be distributed.
 */
export function undistributedOf(contract: StoredContract): readonly Undistributed[] {
  if (contract.isLegacy) return []
  return contract.products.flatMap((product) => {
    const units = sharesOf(contract, product).reduce((free, share) => free - totalOf(share), product.quantity)
    return units === 0 ? [] : [{ product: product.id, name: product.name, units }]
  })
}

/** Returns the installations that may have units. A given-up id counts until its units are free, see `losses.ts`. */
export async function sharersOf(db: Db, contract: string): Promise<readonly StoredSharer[]> {
  const own = db
    .selectFrom('installations')
    .where('contract', '=', contract)
    .where((e) => e.or([e('state', '!=', 'released'), e('freed', '=', '')]))
  const rows = await own.selectAll().orderBy('createdMs').orderBy('place').execute()
  const ids = own.select('id')
  const shares = await db.selectFrom('shares').selectAll().where('installation', 'in', ids).execute()
  const keys = await db
    .selectFrom('authorizations')
    .selectAll()
    .where('installation', 'in', ids)
    .orderBy('serial')
    .execute()
  const [sharesById, keysById] = [
    Map.groupBy(shares, (row) => row.installation),
    Map.groupBy(keys, (row) => row.installation),
  ]
  return rows.map((row) => ({
    ...sharerOf(row, sharesById.get(row.id)),
    row,
    installed: row.installed,
    keys: keysById.get(row.id) ?? [],
  }))
}

/** The shares that another version of a contract changes. */
export function shareChangesOf(old: StoredContract, next: StoredContract): readonly ShareChange[] {
  const counted = [...old.products, ...next.products].filter(({ nature }) => nature !== 'enabling')
  const unitsIn = (contract: StoredContract, id: number): readonly number[] => {
    const product = contract.products.find((one) => one.id === id)
    return product === undefined ? [] : allot(contract, product).map(({ share }) => totalOf(share))
  }
  return [...new Map(counted.map(({ id, name }) => [id, name]))].flatMap(([product, name]) => {
    const [had, gets] = [unitsIn(old, product), unitsIn(next, product)]
    return next.installations.flatMap(({ id: installation, row: { alias } }, at) => {
      const [from, to] = [had[at] ?? 0, gets[at] ?? 0]
      return from === to ? [] : [{ installation, alias, product, name, from, to }]
    })
  })
}

/** Returns each installation's share of each product, for the given contracts or else for all. */
export async function sharesByInstallation(
  db: Db,
  of?: readonly string[],
): Promise<ReadonlyMap<string, ReadonlyMap<number, number>>> {
  const live = db
    .selectFrom('installations')
    .where('state', '!=', 'released')
    .$if(of !== undefined, (query) => query.where('contract', 'in', of!))
  const rows = await live
    .select(['id', 'contract', 'type', 'state'])
    .orderBy('createdMs')
    .orderBy('place')
    .execute()
  const shares = await db
    .selectFrom('shares')
    .selectAll()
    .where('installation', 'in', live.select('id'))
    .execute()
  const contracts = await db
    .selectFrom('contracts')
    .select(['id', 'products', 'modality'])
    .where('id', 'in', live.select('contract'))
    .execute()
  const byContract = Map.groupBy(rows, (row) => row.contract)
  const byInstallation = Map.groupBy(shares, (share) => share.installation)
  const units = new Map(rows.map(({ id }) => [id, new Map<number, number>()]))
  for (const contract of contracts) {
    const installations = (byContract.get(contract.id) ?? []).map((row) =>
      sharerOf(row, byInstallation.get(row.id)),
    )
    const products = contract.products.map(({ id, quantity = 0 }) => ({ id, quantity }))
    for (const product of products) {
      const all = sharesOf(
        { products, installations, isLegacy: contract.modality === 'legacy', today: '' },
        product,
      )
      for (const [at, { id, role }] of installations.entries()) {
        const share = role === 'homologation' ? homologationUnits(product.quantity, all) : totalOf(all[at]!)
        units.get(id)!.set(product.id, share)
      }
    }
  }
  return units
}

/** The contract in the form that `tranca-vendor` works with. */
export function orderOf(
  { products, terms, utcOffsetMinutes }: Pick<ContractRow, 'products' | 'terms' | 'utcOffsetMinutes'>,
  customer: Order['customer'],
  installationId: string,
): Order {
  const { features, namespaces } = terms
  return {
    format: 1,
    customer,
    installationId,
    utcOffsetMinutes,
    products,
    ...(features && { features }),
    ...(namespaces && { namespaces }),
  }
}

function sharerOf(
  { id, type, state }: Pick<InstallationRow, 'id' | 'type' | 'state'>,
  shares: readonly Selectable<Tables['shares']>[] = [],
): Sharer {
  const role = state === 'released' ? 'gone' : type === 'homologation' ? 'homologation' : 'counted'
  const distributed = shares.map(({ product, ...units }) => ({ ...units, id: product }))
  return { id, role, distributed, installed: 0, keys: [] }
}
