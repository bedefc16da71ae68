import type { Dialect } from './dialects.ts'
import { type Connection, select } from './sql.ts'

// On MariaDB and MySQL, a table such as a MyISAM table keeps its rows after a ROLLBACK. A document may then have a
// number although the number's row in `tranca_numbers` is gone. Only a warning shows that.

/** The code of the warning `ER_WARNING_NOT_COMPLETE_ROLLBACK`. */
const INCOMPLETE = '1196'

/**
 * Returns true if the rollback that has just run on this connection has left rows behind. Returns false if the
 * connection does not answer, because the caller must get the transaction's own error.
 */
export async function wasIncomplete(
  connection: Connection,
  { warnings }: Pick<Dialect, 'warnings'>,
): Promise<boolean> {
  if (warnings === '') return false
  const rows = await select(connection, warnings).catch(() => [])
  return rows.some(([, code]) => code === INCOMPLETE)
}

/** Like {@link wasIncomplete}, for a transaction that is still open and is about to be rolled back. */
export async function willBeIncomplete(connection: Connection, dialect: Dialect): Promise<boolean> {
  if (dialect.warnings === '') return false
  try {
    await connection.run(dialect.mark)
    await connection.run(dialect.rollbackToMark)
  } catch {
    return false
  }
  return wasIncomplete(connection, dialect)
}
