import { RefusedError } from '../errors.ts'
import type { Reservation } from '../numbers/sequence.ts'
import type { RequestOf } from '../operations.ts'
import type { Caller, CallOptions } from '../session/caller.ts'
import { committedNumbers } from './committed-numbers.ts'
import type { RollbackCause } from './rollback-cause.ts'
import type { NumberRow, RowOutcome } from './table.ts'

/**
 * The time that a caller waits for the cluster's response to the confirmation or rollback of a number. The request
 * continues after this time.
 */
const ANSWER_MS = 2_000

/**
 * The cluster's error codes that mean that the number has already been settled (confirmed or returned), for example by
 * another client.
 */
const settledBefore: ReadonlySet<string> = new Set(['notReserved', 'reservationLost'])

/**
 * The label, shown as the document key in the cluster's list of numbers in doubt, for a number whose transaction ended
 * early with an unknown outcome.
 */
const LOST = 'transactionLost'

/**
 * The outcome of settling a drawn number.
 *
 * - `confirmed`: the caller's transaction has committed the number.
 * - `returned`: the caller's transaction has not committed the number.
 * - `pending`: the outcome is not final yet, for example because the database or the cluster did not respond in time.
 *   Normally a running client settles the number later. After a database failover, or a transaction that ended early,
 *   the number may have to wait for an administrator.
 */
export type Settlement = 'confirmed' | 'returned' | 'pending'

/**
 * Returns the values of the `tranca_numbers` row for a reservation. The number must have been reserved with a database
 * id.
 */
export function rowOf({ row, value, id }: Reservation): NumberRow {
  return { counter: row!.counter, value, reservation: id, reservedMs: row!.reservedMs }
}

/**
 * The holder's evidence that a number was not committed. With it, the cluster issues the number again even if the
 * database has since been reset to older data. `notCommitted` means that the holder's transaction ended without a
 * successful COMMIT. `writeRefused` means that the database accepts no writes.
 */
export type Evidence = 'notCommitted' | 'writeRefused'
export type Result = RowOutcome | Evidence

/**
 * Confirms or rolls back a number in the cluster, according to `result`. The number's `companions` (the other numbers
 * that are settled with it) get the same outcome.
 */
export async function report(
  caller: Caller,
  number: Reservation,
  result: Result,
  database: number,
  cause?: RollbackCause,
): Promise<Settlement> {
  // `taken` means that another document has this number, which proves nothing about the other numbers of its group.
  // Leave those out of this report: the background work later confirms or returns each of them according to its own
  // row.
  const companions = result === 'taken' ? [] : number.companions
  const options = { deadlineMs: ANSWER_MS }
  if (result === 'used' || result === 'taken') {
    for (const one of [...companions, number]) committedNumbers.note(database, rowOf(one))
    const confirm = (one: Reservation) => one.confirm().catch(unlessSettled)
    await caller.within(
      settleWithCompanions(caller, number, companions, { action: 'confirm' }, confirm),
      'sequence.confirm',
      options,
    )
  } else {
    const why = { database, ...(result !== 'aborted' && { evidence: result }) }
    const rollback = (one: Reservation) =>
      one.rollback({ ...why, ...fieldsOf(cause, result) }).catch(unlessSettled)
    await caller.within(
      settleWithCompanions(caller, number, companions, { action: 'rollback', ...why }, rollback),
      'sequence.rollback',
      options,
    )
  }
  if ([number, ...companions].some(({ staysInDoubt }) => staysInDoubt)) return 'pending'
  return result === 'used' ? 'confirmed' : 'returned'
}

/**
 * Asks the cluster to keep a number in doubt (neither confirmed nor issued again), because a document may have the
 * number although the table has no row for it. The number stays in doubt until a person, or a comparison with the ERP's
 * documents, decides.
 */
export async function keepInDoubt(caller: Caller, number: Reservation, document = LOST): Promise<void> {
  const options = { deadlineMs: ANSWER_MS }
  const depart = (one: Reservation) => one.depart(document, options)
  const action = { action: 'depart', document } as const
  await settleWithCompanions(caller, number, number.companions, action, depart, options)
}

/**
 * Applies one action to a number and to its `companions` (the other numbers that are settled with it). The companions
 * share one request. If that request does not settle all of them, each companion gets a separate request.
 */
function settleWithCompanions(
  caller: Caller,
  number: Reservation,
  companions: readonly Reservation[],
  action: Pick<RequestOf<'sequence.settle'>, 'action' | 'evidence' | 'database' | 'document'>,
  alone: (number: Reservation) => Promise<void>,
  options: CallOptions = {},
): Promise<unknown> {
  if (companions.length === 0) return alone(number)
  const { owner, name, scope } = number.sequence
  const numbers = companions.map(({ value, id }) => ({ value, id }))
  const counter = { owner, name, scope: { ...scope, period: number.period } }
  const together = caller
    .call({ op: 'sequence.settle', ...counter, numbers, ...action }, options)
    .catch(() => undefined)
    .then((answer) => Promise.all(answer?.settled === numbers.length ? [] : companions.map(alone)))
  return Promise.all([together, alone(number)])
}

/**
 * Converts the cause of a rollback into fields of the rollback request. The evidence `duplicateKey` also asserts that
 * no COMMIT has succeeded, so it is sent only if that is certain.
 */
function fieldsOf(cause: RollbackCause | undefined, result: Result): Parameters<Reservation['rollback']>[0] {
  const isOfNumber = cause === 'numberStored' || cause === 'numberKey'
  return {
    ...(isOfNumber && result === 'notCommitted' && { evidence: 'duplicateKey' }),
    ...(cause !== undefined && { cause: cause === 'numberKey' ? 'keyViolated' : cause }),
  }
}

function unlessSettled(error: unknown): void {
  if (!(error instanceof RefusedError && settledBefore.has(error.code))) throw error
}
