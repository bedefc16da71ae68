import type { Dialect } from './dialects.ts'
import { type Connection, select } from './sql.ts'

// On MariaDB and MySQL, a table such as a MyISAM table keeps its rows after a ROLLBACK. A document may then have a
// number although the number's row in `tranca_numbers` is gone. Only a warning shows that.

/** The code of the warning `ER_WARNING_NOT_COMPLETE_ROLLBACK`. */
const INCOMPLETE = '1196'
/** The seconds that are added to a transaction's age, because MySQL gives a table's time of change only in whole seconds. */
const SLACK_S = 2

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

/**
 * Stands in for `SHOW WARNINGS`, which MySQL refuses as a prepared statement. Returns the warning of an incomplete rollback
 * if a table that cannot roll back has changed in the last `ageMs`, or does not tell when it has changed.
 */
export async function warningsFromTables(
  run: (sql: string) => Promise<unknown>,
  ageMs: number,
): Promise<unknown> {
  const since = `NOW() - INTERVAL ${Math.ceil(ageMs / 1_000) + SLACK_S} SECOND`
  // By default, MySQL caches the time of a table's last change for a day.
  await run('SET SESSION information_schema_stats_expiry = 0')
  try {
    return await run(
      `SELECT 'Warning' AS level, '${INCOMPLETE}' AS code FROM information_schema.tables JOIN information_schema.engines USING (engine)
    WHERE table_schema = DATABASE() AND IF(transactions = 'NO', IFNULL(update_time >= ${since}, 1), 0) LIMIT 1`,
    )
  } finally {
    await run('SET SESSION information_schema_stats_expiry = DEFAULT')
  }
}
