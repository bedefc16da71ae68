import type { Random } from '../runtime/random.ts'
import { originalInUse } from './mistakes.ts'
import type { Connection } from './sql.ts'
import { NumberTable } from './table.ts'
import type { TableCheck } from './table-check.ts'

interface Parts {
  readonly check: TableCheck
  readonly random: Random
  readonly onError: (error: unknown) => void
}

/**
 * Opens the table `tranca_numbers`, and asks the cluster whether the table belongs to the real database or to a copy.
 * If the table is on the server, catalog and schema that it has recorded, it opens even without the cluster's response,
 * and is checked later in the background.
 *
 * @throws TrancaError `databaseCopied` if the database is a copy
 */
export async function openTable(
  connection: Connection,
  { check, random, onError }: Parts,
): Promise<NumberTable> {
  let isChecked = false
  const table = await NumberTable.open(connection, random, async (moved) => {
    isChecked = (await check.run(moved, connection, 'otherServer')) === 'checked'
    return isChecked
  })
  const result = isChecked ? 'checked' : await check.run(table, connection, 'samePlace').catch(onError)
  if (result === 'copy') throw originalInUse(table.id)
  return table
}
