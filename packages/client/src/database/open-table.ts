import type { Random } from '../random.ts'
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
 * Opens the table, and asks the cluster whether it is the database or a copy. A table in its recorded place opens also without an
 * answer: the background checks it later.
 *
 * @throws TrancaError `databaseCopied`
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
