import type { Caller } from '../caller.ts'
import { RefusedError } from '../errors.ts'
import type { Reservation } from '../sequence.ts'
import type { NumberRow, Outcome } from './table.ts'

/** How long a caller waits for the cluster's answer. The request goes on after that. */
const ANSWER_MS = 2_000

/** With these, somebody else has settled the number before. */
const settledBefore: ReadonlySet<string> = new Set(['notReserved', 'reservationLost'])

/** The row of a number that was reserved for a database. */
export function rowOf({ row, value, id }: Reservation): NumberRow {
  return { counter: row!.counter, value, reservation: id, reservedMs: row!.reservedMs }
}

/** Reports to the cluster what the database has recorded. */
export async function report(
  caller: Caller,
  number: Reservation,
  outcome: Outcome,
  database: number,
): Promise<void> {
  try {
    const options = { deadlineMs: ANSWER_MS }
    if (outcome !== 'aborted') await caller.within(number.confirm(), 'sequence.confirm', options)
    else await caller.within(number.rollback({ database }), 'sequence.rollback', options)
  } catch (error) {
    if (!(error instanceof RefusedError && settledBefore.has(error.code))) throw error
  }
}
