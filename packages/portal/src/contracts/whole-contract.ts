import { sumOf } from '@tranca/vendor/internal'
import type { Tx } from '../store/store.ts'
import { type StoredContract, type StoredSharer, usesOf } from './shares.ts'

// One installation of a contract may have "the whole contract": it gets all units, and its share is rewritten with
// every change of the contract, until somebody distributes units by hand. Callers of the functions that write must lock
// the contract.

/** Returns the installation that automatically gets all units of the contract, if there is one. */
export function wholeHolderOf({ installations, isLegacy }: StoredContract): StoredSharer | undefined {
  return isLegacy
    ? undefined
    : installations.find(({ role, row }) => role === 'counted' && row.hasWholeContract)
}

/**
 * Returns the installations that can be chosen to get all license units of the contract automatically, because no other
 * installation has any units.
 */
export function wholeCandidatesOf(contract: StoredContract): readonly StoredSharer[] {
  if (contract.isLegacy || wholeHolderOf(contract) !== undefined) return []
  const counted = contract.installations.filter(({ role }) => role === 'counted')
  const withUnits = counted.filter((one) => contract.products.some(({ id }) => unitsOf(one, id) > 0))
  if (withUnits.length === 0) return counted
  return withUnits.length === 1 ? withUnits : []
}

/** Gives an installation all units of the contract, now and after each change. */
export async function giveWholeContract(
  tx: Tx,
  contract: StoredContract,
  holder: StoredSharer,
): Promise<void> {
  await endWholeContract(tx, holder.row.contract)
  await tx.updateTable('installations').set({ hasWholeContract: true }).where('id', '=', holder.id).execute()
  await followContract(tx, contract, holder)
}

/**
 * Ends the automatic distribution of all units of a contract to one installation. The current shares stay as they are.
 */
export async function endWholeContract(tx: Tx, contract: string): Promise<void> {
  await tx
    .updateTable('installations')
    .set({ hasWholeContract: false })
    .where('contract', '=', contract)
    .where('hasWholeContract', '=', true)
    .execute()
}

/**
 * Recalculates how many license units `holder` has after a change of the contract. `holder` is the installation that
 * automatically gets all units. If its type is `shared` (both production and development), its development units stay
 * unchanged, and only its production units change. But if the contract has become smaller than such a division between
 * production and development, the division stays stored, and `sharesOf` shrinks both parts in proportion.
 */
export async function followContract(
  tx: Tx,
  { products, installations }: StoredContract,
  holder: StoredSharer,
): Promise<void> {
  const use = usesOf(holder.row.type)[0]!
  const ids = products.map(({ id }) => id)
  const own = tx.deleteFrom('shares').where('installation', '=', holder.id)
  await own.where('product', 'not in', ids).execute()
  for (const { id: product, quantity } of products) {
    const before = holder.distributed.find(({ id }) => id === product)?.[use] ?? 0
    const distributed = sumOf(
      installations.map((one) => (one.role === 'counted' ? unitsOf(one, product) : 0)),
    )
    if (quantity < distributed && unitsOf(holder, product) > before) continue
    const units = Math.max(0, before + quantity - distributed)
    if (units === before) continue
    await tx
      .insertInto('shares')
      .values({ installation: holder.id, product, production: 0, development: 0, [use]: units })
      .onConflict((conflict) => conflict.columns(['installation', 'product']).doUpdateSet({ [use]: units }))
      .execute()
  }
}

function unitsOf({ distributed }: StoredSharer, product: number): number {
  const { production = 0, development = 0 } = distributed.find(({ id }) => id === product) ?? {}
  return production + development
}
