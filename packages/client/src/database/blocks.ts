import { limits } from '@tranca/protocol'
import type { Reservation } from '../numbers/sequence.ts'
import { rowOf } from './settle.ts'
import type { Connection } from './sql.ts'
import type { NumberTable } from './table.ts'
import { tuning } from './tuning.ts'

// A block is a group of reserved numbers that are settled together: one number represents the block, and the others are
// its `companions`. The client looks up only that one number in the table, and applies the result to all. This is
// correct for rows that one statement has inserted, because no savepoint or failover can undo only some of them.

/**
 * Groups the reserved numbers so that they are settled together. Returns the last number, and stores all the others in
 * its `companions`.
 */
export function blockOf(numbers: readonly Reservation[]): Reservation {
  const last = numbers.at(-1)!
  last.companions = numbers.slice(0, -1)
  return last
}

/**
 * Groups the individually drawn numbers of a transaction that ended without a COMMIT, so that each group is returned to
 * the cluster in one step. Only numbers that the table does not show as used are grouped. Returns the numbers that
 * became `companions` of another number. Never rejects: the ungrouped numbers are settled one by one.
 */
export async function gatherAborted(
  table: NumberTable,
  connection: Connection,
  numbers: readonly Reservation[],
): Promise<ReadonlySet<Reservation>> {
  const gathered = new Set<Reservation>()
  const singles = new Map<string, Reservation[]>()
  for (const number of numbers.filter(({ companions }) => companions.length === 0)) {
    const { counter } = rowOf(number)
    if (!singles.has(counter)) singles.set(counter, [])
    singles.get(counter)!.push(number)
  }
  try {
    for (const ofCounter of singles.values()) {
      for (let at = 0; at + tuning.blockMin <= ofCounter.length; at += limits.numbersPerRequestMax) {
        const group = ofCounter.slice(at, at + limits.numbersPerRequestMax)
        await table.guard(connection)
        const unused = await table.unusedOf(connection, group.map(rowOf))
        const block = group.filter(({ value }) => unused.has(value))
        if (block.length > 0) for (const number of blockOf(block).companions) gathered.add(number)
      }
    }
  } catch {
    // Ignore a database error while grouping the numbers. Each ungrouped number is later confirmed or returned with its
    // own queries, and that code handles the error if it occurs again.
  }
  return gathered
}
