import { HOLDER_LOST } from '../numbers/chain.ts'
import type { Gap } from './compare.ts'
import type { Doubt } from './read-cluster.ts'
import { DATABASE_BEHIND, type OldDoubt } from './types.ts'

/**
 * The time after which a number in doubt counts as old. Until then, the program that drew the number may still store
 * its document.
 */
export const DOUBT_AGE_MS = 3_600_000
/**
 * The `document` value with which a client marks a number as in doubt when the number's database transaction was lost.
 */
const TRANSACTION_LOST = 'transactionLost'
/**
 * The `document` of a number in doubt whose program reported a COMMIT, but could not find the number's row. Its invoice may
 * have been sent already, so the number is never issued again.
 */
export const COMMIT_UNPROVEN = 'commitUnproven'

/**
 * Returns `confirm` or `rollback` for a number that has long been in doubt, or undefined if the document list alone
 * cannot decide. For example, when the number's document was sent out, only the receiver knows the outcome. A number
 * that was drawn with a table `tranca_numbers` is never rolled back, because its database transaction may still be
 * open.
 *
 * @param isComplete true if no documents of the counter seem to be left out of the list, or lost since the doubt began
 */
export function verdictOf(doubt: Doubt, isOnDocument: boolean, isComplete: boolean): OldDoubt['verdict'] {
  if (doubt.document === DATABASE_BEHIND || doubt.document === COMMIT_UNPROVEN)
    return isOnDocument ? 'confirm' : undefined
  const isOwn =
    doubt.document === TRANSACTION_LOST || doubt.document === HOLDER_LOST || doubt.setAside === true
  if (isOnDocument) return isOwn || doubt.database !== undefined ? 'confirm' : undefined
  return isOwn && isComplete && doubt.database === undefined ? 'rollback' : undefined
}

/**
 * Returns true if confirmed numbers were recorded as lost at or after `sinceMs`, which means that a database went back
 * in time. A number that was in doubt then may be on a lost document that was already sent out.
 */
export function hasLossSince(sinceMs: number, gaps: readonly Gap[]): boolean {
  return gaps.some((gap) => gap.wasConfirmed && (gap.recordedMs ?? gap.wallMs) >= sinceMs)
}
