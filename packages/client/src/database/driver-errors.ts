import type { Foreign } from './shape.ts'

// What an error of a driver says. Each list has the codes of PostgreSQL, MySQL, and then SQLite, SQL Server and Oracle.

const NO_TABLE = ['42P01', '42S02', '1146', 'ER_NO_SUCH_TABLE']
/** SQLite has no code for it, and some wrappers of SQL Server and Oracle keep only the message. */
const NO_TABLE_TEXTS = /no such table|Invalid object name|ORA-00942/
const READ_ONLY = ['25006', '1290', '1792', '1836', 'SQLITE_READONLY', 'MSSQL-3906', 'ORA-16000']
const NO_RIGHT = ['42501', '1142', 'MSSQL-229', 'ORA-01031', 'ORA-41900']
const DUPLICATE_KEY = ['23505', '1062', 'MSSQL-2601', 'MSSQL-2627', 'ORA-00001', 'P2002']
/** The drivers of SQLite agree only on the text. */
const DUPLICATE_KEY_TEXT = /UNIQUE constraint failed/
/** InnoDB's deadlock, and MariaDB's conflict with a snapshot. */
const ROLLED_BACK = ['1213', '1020']

/** For the clients in other languages. */
export const errorCodes = {
  writeRefused: [...NO_TABLE, ...READ_ONLY, ...NO_RIGHT],
  duplicateKey: DUPLICATE_KEY,
  tableTooNew: ['1412'],
}

/** Whether InnoDB refuses a read because the table is younger than the snapshot. So that transaction has lasted. */
export function isTableTooNew(error: Foreign): boolean {
  return layersOf(error).some((one) => hasCode(one, errorCodes.tableTooNew))
}

/** Whether a statement has failed because its table does not exist. */
export function isTableMissing(error: Foreign): boolean {
  return layersOf(error).some((one) => hasCode(one, NO_TABLE) || NO_TABLE_TEXTS.test(one.message))
}

/** Whether the database has answered that it takes no such write. It then has no row of it, and holds no lock. */
export function isWriteRefused(error: Foreign): boolean {
  return isTableMissing(error) || layersOf(error).some((one) => hasCode(one, [...READ_ONLY, ...NO_RIGHT]))
}

/** What the database says about a violated unique key. Undefined: the error is another one. */
export function violationOf(error: Foreign): string | undefined {
  const found = layersOf(error).findLast(
    (one) => hasCode(one, DUPLICATE_KEY) || DUPLICATE_KEY_TEXT.test(one.message),
  )
  // Knex puts the whole statement into the message.
  return found && String(found.sqlMessage ?? `${found.constraint ?? found.message} ${found.detail ?? ''}`)
}

/** Whether the server has ended the whole transaction, and commits each further statement by itself. */
export function isRolledBack(error: Foreign): boolean {
  const code = error?.errno ?? error?.meta?.driverAdapterError?.cause?.originalCode
  return ROLLED_BACK.includes(String(code))
}

/** Whether MySQL takes this statement only as a text. */
export function isUnpreparable(error: Foreign): boolean {
  return hasCode(error, ['1295'])
}

/** A framework may have wrapped the driver's error. */
function layersOf(error: Foreign): Foreign[] {
  return [error, error?.cause, error?.original].filter(Boolean)
}

/** Prisma has the driver's code only in its message. */
function hasCode({ code, errno, number, message }: Foreign, codes: readonly string[]): boolean {
  return [code, errno, `MSSQL-${number}`, /Code: `(\w+)`/.exec(message)?.[1]].some((one) =>
    codes.includes(String(one)),
  )
}
