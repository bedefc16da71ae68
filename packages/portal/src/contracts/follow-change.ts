import type { Catalog } from '@tranca/vendor'
import type { ContractChange } from '../api/index.ts'
import type { Service } from '../service.ts'
import type { Tx } from '../store/store.ts'
import { tellOfShares, tellOfUndistributed } from './share-mail.ts'
import { type ContractRow, shareChangesOf, sharedAmong, sharersOf, undistributedOf } from './shares.ts'
import { endWholeContract, followContract, wholeHolderOf } from './whole-contract.ts'

interface Change {
  /** The contract before the change, or undefined if it is new. */
  readonly before: ContractRow | undefined
  readonly after: ContractRow
  readonly catalog: Catalog
  /**
   * True if the change comes from an order. The order's next step distributes the units explicitly, so none are
   * distributed automatically.
   */
  readonly isOrder: boolean
}

/**
 * Updates the installations' shares after a changed contract was stored, and e-mails the customer what has changed for
 * them.
 */
export async function followChange(
  service: Service,
  tx: Tx,
  { before, after, catalog, isOrder }: Change,
): Promise<Pick<ContractChange, 'shares' | 'undistributed'>> {
  const nowMs = service.now()
  if (isOrder) await endWholeContract(tx, after.id)
  const sharers = before === undefined ? [] : await sharersOf(tx, after.id)
  const old = before && sharedAmong(sharers, before, catalog, nowMs)
  let next = sharedAmong(sharers, after, catalog, nowMs)
  const holder = wholeHolderOf(next)
  if (holder !== undefined) {
    await followContract(tx, next, holder)
    next = { ...next, installations: await sharersOf(tx, after.id) }
  }
  const shares = old === undefined ? [] : shareChangesOf(old, next)
  await tellOfShares(service, tx, after, shares)
  const undistributed = isOrder ? [] : undistributedOf(next)
  const earlier = new Map(old && undistributedOf(old).map(({ product, units }) => [product, units]))
  // A customer may keep undistributed units on purpose, so an e-mail is sent only if their number has grown.
  if (undistributed.some(({ product, units }) => units > (earlier.get(product) ?? 0))) {
    await tellOfUndistributed(service, tx, after, undistributed)
  }
  return { ...(shares.length > 0 && { shares }), ...(undistributed.length > 0 && { undistributed }) }
}
