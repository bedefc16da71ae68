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
export async function report(number: Reservation, outcome: Outcome, database: number): Promise<void> {
  try {
    if (outcome !== 'aborted') await number.confirm({ deadlineMs: ANSWER_MS })
    else await number.rollback({ database, deadlineMs: ANSWER_MS })
  } catch (error) {
    if (!(error instanceof RefusedError && settledBefore.has(error.code))) throw error
  }
}
