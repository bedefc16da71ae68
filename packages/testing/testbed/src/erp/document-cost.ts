import type { LoggingServer, Statement } from './statement-log.ts'

/** How many documents are stored. Their median is reported, because the client's periodic table check adds statements to a few. */
const DOCUMENTS = 21
const BEGIN = /^(BEGIN|START TRANSACTION)\b/i
const END = /^(COMMIT|ROLLBACK)$/i
const DOCUMENT = /^INSERT INTO invoice\b/
/** The statements with which drivers and pools set up, test or reset a connection. */
const HOUSEKEEPING = [
  /^SET (autocommit|SESSION SQL_AUTO_IS_NULL|session_track_\w+)\b/i,
  /^SET (TIME ZONE|DateStyle|extra_float_digits|statement_timeout)\b/,
  /^show transaction_isolation$/,
  /^select oid, typbasetype from pg_type /,
  /^SELECT VERSION\(\),/,
  /^SELECT 1$/,
  // Each measured document commits, so a ROLLBACK is the reset of a pool.
  /^ROLLBACK$/,
]

/** The statements that the database has got for documents in the table `invoice`. */
export interface DocumentCost {
  /** The statements of the median document, on any connection. */
  readonly typical: readonly string[]
  /** The statements that read PostgreSQL's statistics inside the transaction of any document. */
  readonly readingStatistics: readonly string[]
}

/**
 * Posts documents one after the other, and reads the server's log after each.
 *
 * @param post stores one document, and resolves when the cluster has confirmed its number. So a read after COMMIT is counted.
 */
export async function measureDocuments(log: LoggingServer, post: () => Promise<void>): Promise<DocumentCost> {
  await log.takeStatements()
  const documents: Statement[][] = []
  while (documents.length < DOCUMENTS) {
    await post()
    documents.push(await log.takeStatements())
  }
  const costs = documents.map(withoutHousekeeping).sort((one, other) => one.length - other.length)
  const reading = documents.flatMap(transactionOf).filter((sql) => sql.includes('pg_stat'))
  return { typical: costs[(DOCUMENTS - 1) / 2]!, readingStatistics: [...new Set(reading)] }
}

function withoutHousekeeping(statements: readonly Statement[]): string[] {
  return statements.map(({ sql }) => sql).filter((sql) => !HOUSEKEEPING.some((pattern) => pattern.test(sql)))
}

/** Picks from the server's log the SQL statements of the transaction that stored the document. */
function transactionOf(statements: readonly Statement[]): string[] {
  const insert = statements.find(({ sql }) => DOCUMENT.test(sql))
  if (insert === undefined) throw new Error(`the log has no document: ${JSON.stringify(statements)}`)
  const own = statements.filter(({ connection }) => connection === insert.connection).map(({ sql }) => sql)
  const at = own.indexOf(insert.sql)
  const first = own.findLastIndex((sql, index) => index < at && BEGIN.test(sql))
  const last = own.findIndex((sql, index) => index > at && END.test(sql))
  return own.slice(Math.max(first, 0), last + 1)
}
