// Oracle's SQL has no way to set a timeout, so the library sets the driver's timeout for the library's own statements.

/**
 * The timeout for the library's INSERT statements on Oracle. It is short, because an INSERT blocks while an open
 * transaction has a row with the same key.
 */
const INSERT_MS = 1_000
/**
 * The timeout for the library's statements on Oracle, other than INSERT. It is long, because the deletion of old rows
 * reads the whole table.
 */
const STATEMENT_MS = 60_000

/**
 * Calls `run` with a timeout set on the Oracle connection, and then restores the previous timeout.
 *
 * @param connection the connection of the package `oracledb` on which `run` executes `sql`
 */
export async function withOracleLimit<T>(
  connection: { callTimeout: number },
  sql: string,
  run: () => Promise<T>,
): Promise<T> {
  const before = connection.callTimeout
  connection.callTimeout = sql.startsWith('INSERT') ? INSERT_MS : STATEMENT_MS
  try {
    return await run()
  } finally {
    connection.callTimeout = before
  }
}
