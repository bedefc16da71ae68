import type { Caller, CallOptions } from '../caller.ts'
import { RefusedError } from '../errors.ts'
import type { RequestOf } from '../operations.ts'
import type { Reservation } from '../sequence.ts'
import { committedNumbers } from './committed-numbers.ts'
import type { RollbackCause } from './rollback-cause.ts'
import type { NumberRow, Outcome } from './table.ts'

/** How long a caller waits for the cluster's answer. The request goes on after that. */
const ANSWER_MS = 2_000

/** With these, somebody else has settled the number before. */
const settledBefore: ReadonlySet<string> = new Set(['notReserved', 'reservationLost'])

/** The key of the document, in the cluster's list of numbers in doubt. */
const LOST = 'transactionLost'

/**
 * `confirmed`: this transaction has committed the number. `pending`: the database or the cluster did not answer in time. Any
 * living client settles the number later. After a failover it may also wait for an administrator.
 */
export type Settlement = 'confirmed' | 'returned' | 'pending'

/** The row of a number that was reserved for a database. */
export function rowOf({ row, value, id }: Reservation): NumberRow {
  return { counter: row!.counter, value, reservation: id, reservedMs: row!.reservedMs }
}

/**
 * Why the holder knows that no COMMIT has succeeded. With that, a number returns also after its table has gone back in time.
 * `writeRefused`: the database takes no writes.
 */
export type Evidence = 'notCommitted' | 'writeRefused'
export type Result = Outcome | Evidence

/** Reports to the cluster what became of a number and its companions. */
export async function report(
  caller: Caller,
  number: Reservation,
  result: Result,
  database: number,
  cause?: RollbackCause,
): Promise<Settlement> {
  // Another document has that number, which says nothing about its companions. They go into doubt, and the table decides.
  const companions = result === 'taken' ? [] : number.companions
  const options = { deadlineMs: ANSWER_MS }
  if (result === 'used' || result === 'taken') {
    for (const one of [...companions, number]) committedNumbers.note(database, rowOf(one))
    const confirm = (one: Reservation) => one.confirm().catch(unlessSettled)
    await caller.within(
      end(caller, number, companions, { action: 'confirm' }, confirm),
      'sequence.confirm',
      options,
    )
  } else {
    const why = { database, ...(result !== 'aborted' && { evidence: result }) }
    const rollback = (one: Reservation) =>
      one.rollback({ ...why, ...fieldsOf(cause, result) }).catch(unlessSettled)
    await caller.within(
      end(caller, number, companions, { action: 'rollback', ...why }, rollback),
      'sequence.rollback',
      options,
    )
  }
  if ([number, ...companions].some(({ staysInDoubt }) => staysInDoubt)) return 'pending'
  return result === 'used' ? 'confirmed' : 'returned'
}

/** A document may have the number without its row. It stays in doubt until a person, or the documents, decide. */
export async function keepInDoubt(caller: Caller, number: Reservation, document = LOST): Promise<void> {
  const options = { deadlineMs: ANSWER_MS }
  const depart = (one: Reservation) => one.depart(document, options)
  const action = { action: 'depart', document } as const
  await end(caller, number, number.companions, action, depart, options)
}

/** The companions share one request. Unless that settles them all, as with an older cluster, each one gets its own. */
function end(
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

/** A cluster below feature level 8 knows only the evidence, which also says that no COMMIT has succeeded. */
function fieldsOf(cause: RollbackCause | undefined, result: Result): Parameters<Reservation['rollback']>[0] {
  const isOfNumber = cause === 'numberStored' || cause === 'numberKey'
  return {
    ...(isOfNumber && result === 'notCommitted' && { evidence: 'duplicateKey' }),
    ...(cause !== undefined && cause !== 'numberKey' && { cause }),
  }
}

function unlessSettled(error: unknown): void {
  if (!(error instanceof RefusedError && settledBefore.has(error.code))) throw error
}
