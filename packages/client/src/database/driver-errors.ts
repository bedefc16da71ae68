import type { Foreign } from './shape.ts'

// This file classifies the errors of database drivers. Each list of error codes has those of PostgreSQL first, and then
// those of MySQL, SQLite, SQL Server and Oracle.

const NO_TABLE = ['42P01', '42S02', '1146', 'ER_NO_SUCH_TABLE']
/**
 * The error messages for a missing table. SQLite has no error code for this case, and some wrappers for SQL Server and
 * Oracle keep only the message.
 */
const NO_TABLE_TEXTS = /no such table|Invalid object name|ORA-00942/
const READ_ONLY = ['25006', '1290', '1792', '1836', 'SQLITE_READONLY', 'MSSQL-3906', 'ORA-16000']
const NO_RIGHT = ['42501', '1142', 'MSSQL-229', 'ORA-01031', 'ORA-41900']
const DUPLICATE_KEY = ['23505', '1062', 'MSSQL-2601', 'MSSQL-2627', 'ORA-00001', 'P2002']
/**
 * SQLite's error message for a unique key violation. The message is the only part of this error that is the same in all
 * SQLite drivers.
 */
const DUPLICATE_KEY_TEXT = /UNIQUE constraint failed/
/**
 * The error codes after which the server has rolled back the whole transaction: InnoDB's deadlock, and MariaDB's
 * snapshot conflict.
 */
const ROLLED_BACK = ['1213', '1020']

/**
 * The codes for a server that is down, starting or full: those of Node.js, PostgreSQL, postgres.js, MySQL, MariaDB's
 * connector, Prisma 7, mssql and oracledb.
 */
const UNREACHABLE =
  /^(E(CONN(REFUSED|RESET)|TIMEDOUT|(HOST|NET)UNREACH|NOTFOUND|AI_AGAIN|PIPE)|57P0[123]|53300|CONNECT_TIMEOUT|CONNECTION_CLOSED|PROTOCOL_CONNECTION_LOST|1040|1053|45028|P10(01|02|17)|ESOCKET|ETIMEOUT|NJS-5(0[0-3]|10))$/
/** The messages of pg, Knex and Prisma 7 for such a server, where their errors have none of these codes. */
const UNREACHABLE_TEXTS =
  /Connection terminated|timeout exceeded when trying to connect|Timeout acquiring a connection|Can't reach database server|Server has closed the connection/

/** The lists of database error codes, exported for the client libraries in other languages. */
export const errorCodes = {
  writeRefused: [...NO_TABLE, ...READ_ONLY, ...NO_RIGHT],
  duplicateKey: DUPLICATE_KEY,
  tableTooNew: ['1412'],
}

/**
 * Returns true if InnoDB has refused a read because the table was created after the transaction's snapshot. This error
 * proves that the original transaction is still open.
 */
export function isTableTooNew(error: Foreign): boolean {
  return layersOf(error).some((one) => hasCode(one, errorCodes.tableTooNew))
}

/** Returns true if a statement has failed because its table does not exist. */
export function isTableMissing(error: Foreign): boolean {
  return layersOf(error).some((one) => hasCode(one, NO_TABLE) || NO_TABLE_TEXTS.test(one.message))
}

/**
 * Returns true if the database has refused a write because the table is missing, the server is read-only, or the user
 * lacks the permission. The write has then left no row and no lock.
 */
export function isWriteRefused(error: Foreign): boolean {
  return isTableMissing(error) || layersOf(error).some((one) => hasCode(one, [...READ_ONLY, ...NO_RIGHT]))
}

/** Returns true if the database is down or out of reach. A refused password or a missing database is not such an error. */
export function isUnreachable(error: Foreign): boolean {
  return [...layersOf(error), error?.cause?.cause, error?.meta?.driverAdapterError?.cause].some(
    (one) =>
      one?.syscall === 'connect' ||
      [one?.code, one?.errno, one?.originalCode].some((code) => UNREACHABLE.test(code)) ||
      UNREACHABLE_TEXTS.test(one?.message),
  )
}

/** Returns the database's message about a unique key violation, or undefined if the error is of another kind. */
export function violationOf(error: Foreign): string | undefined {
  const found = layersOf(error).findLast(
    (one) => hasCode(one, DUPLICATE_KEY) || DUPLICATE_KEY_TEXT.test(one.message),
  )
  // Prefer the driver's own fields to `message`, because Knex puts the whole SQL statement into `message`.
  return found && String(found.sqlMessage ?? `${found.constraint ?? found.message} ${found.detail ?? ''}`)
}

/**
 * Returns true if the error means that the server has rolled back the whole transaction, as after a deadlock. Each
 * later statement would then commit by itself.
 */
export function isRolledBack(error: Foreign): boolean {
  const code = error?.errno ?? error?.meta?.driverAdapterError?.cause?.originalCode
  return ROLLED_BACK.includes(String(code))
}

/**
 * Returns true if the error means that MySQL cannot run the statement as a prepared statement, but only as plain text.
 */
export function isUnpreparable(error: Foreign): boolean {
  return hasCode(error, ['1295'])
}

/**
 * Returns the error together with the errors that it wraps, because a framework may have wrapped the driver's error.
 */
function layersOf(error: Foreign): Foreign[] {
  return [error, error?.cause, error?.original].filter(Boolean)
}

/**
 * Returns true if a database error has one of the given codes. The message is searched too, because Prisma includes the
 * driver's code only there.
 */
function hasCode({ code, errno, number, message }: Foreign, codes: readonly string[]): boolean {
  return [code, errno, `MSSQL-${number}`, /Code: `(\w+)`/.exec(message)?.[1]].some((one) =>
    codes.includes(String(one)),
  )
}
