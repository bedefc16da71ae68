import { checkNewLicense, type Delegation } from '@tranca/license-key'
import { FieldError } from '@tranca/license-key/shape'
import { type Catalog, productsOf, termsOf } from '@tranca/vendor'
import type { StoppedContract } from '../api/index.ts'
import { type ContractRow, orderOf } from './shares.ts'

type Terms = Pick<ContractRow, 'products' | 'terms' | 'utcOffsetMinutes'>

/**
 * Checks that a key with all products of a contract can be made under a catalog, by the rules that each refresh applies.
 *
 * @throws FieldError
 */
export function checkKeyOf(
  catalog: Catalog,
  contract: Terms,
  delegation: Delegation | undefined = contract.terms.delegation,
): void {
  const order = orderOf(contract, { id: 'any', name: 'any' }, 'any')
  const { customer, installationId, utcOffsetMinutes } = order
  checkNewLicense({
    ...{ format: 1, kind: 'license', serial: 1, customer, installationId, utcOffsetMinutes },
    ...{ issuedAt: '2026-01-01T00:00:00.000Z', validFrom: '2026-01-01', validUntil: '2026-01-01' },
    ...(delegation && { delegation }),
    products: productsOf(catalog, order),
    ...termsOf(catalog, order),
  })
}

/**
 * Returns the contracts that prevent a change of the catalog: those that would lose a product, and those in force that
 * get keys now and would get none afterwards.
 */
export function stoppedContracts(
  contracts: readonly ContractRow[],
  catalogs: { readonly before: Catalog; readonly after: Catalog },
  isInForce: (contract: ContractRow) => boolean,
): readonly StoppedContract[] {
  const known = new Set(catalogs.after.products.map(({ id }) => id))
  const [faultBefore, faultAfter] = [faultsUnder(catalogs.before), faultsUnder(catalogs.after)]
  return contracts.flatMap((one): StoppedContract[] => {
    const { id: contract, products } = one
    const removed = products.find(({ id }) => !known.has(id))
    if (removed !== undefined) return [{ contract, cause: 'removed', product: removed.id }]
    const fault = isInForce(one) ? faultAfter(one) : undefined
    if (fault === undefined || faultBefore(one) !== undefined) return []
    const at = /^products\[(\d+)\]\.(?!name$)/.exec(fault.field)?.[1]
    if (at === undefined) return [{ contract, cause: 'size' }]
    return [{ contract, cause: 'nature', product: products[Number(at)]!.id }]
  })
}

/** Checking a key of a large catalog is slow, so contracts that differ only in their amounts share one check. */
function faultsUnder(catalog: Catalog): (contract: Terms) => FieldError | undefined {
  const faults = new Map<string, FieldError | undefined>()
  return (contract) => {
    const shape = JSON.stringify([contract.products, contract.terms], (name, value: unknown) =>
      typeof value === 'number' && name !== 'id' ? Math.sign(value) : value,
    )
    if (faults.has(shape)) return faults.get(shape)
    try {
      checkKeyOf(catalog, contract)
      faults.set(shape, undefined)
    } catch (error) {
      if (!(error instanceof FieldError)) throw error
      faults.set(shape, error)
    }
    return faults.get(shape)
  }
}
