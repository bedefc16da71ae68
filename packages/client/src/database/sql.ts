import { TrancaError } from '../errors.ts'

/**
 * A callback that runs one SQL statement without parameters. For a SELECT, it returns the rows, or an object with
 * `rows`. An example for `pg` is `(sql) => client.query(sql)`.
 */
export type Query = (sql: string) => unknown

/** The values for the `:name` parameters of an SQL statement, by name. */
export type Values = Readonly<Record<string, string | number>>

/**
 * The library's interface to a database connection. `run` executes one SQL statement, and returns its result in the
 * same form as a {@link Query}.
 */
export interface Connection {
  run(sql: string, values?: Values): Promise<unknown>
  /**
   * Runs a statement like `run`, but may prepare it. It is meant for a statement that is executed for every document.
   */
  runOften?(sql: string, values: Values): Promise<unknown>
  /**
   * Returns true if the connection can run an SQL script (several statements in one string) right now, and would report
   * a failure with PostgreSQL's own error code.
   */
  takesScripts?(): boolean
  /**
   * Returns how many statements have failed, or may have begun, ended or partly undone a transaction, since the library
   * began to use this connection.
   */
  readonly controlCommands?: (() => number) | undefined
  /** Returns true if the database server has reported that the last statement ran inside a transaction. */
  isInside?(): boolean
  /**
   * Returns true if the library can read on this connection now, without the read running inside another user's
   * transaction. It is called after the transaction of a draw has ended.
   */
  isFree?(): boolean
  /**
   * Keeps the connection out of its pool until the library's `read` has finished, even if the application releases the
   * connection earlier.
   */
  keepUntil?(read: Promise<unknown>): void
  /** Delays the application's queries on this connection until the library's `read`, just sent, has finished. */
  delayQueries?<T>(read: Promise<T>): Promise<T>
}

/**
 * The mysql2 options that make the library's statements ignore how the application converts results. `typeCast` is a
 * function, because only a function overrides the application's `typeCast`.
 */
export const MYSQL_READING = { typeCast: (_: unknown, next: () => unknown) => next(), nestTables: false }

/** The parsers for PostgreSQL's `int8` and `int4`, by type OID, for a `pg` pool that has the option `binary`. */
const BINARY: Readonly<Record<number, (bytes: Buffer) => unknown>> = {
  20: (bytes) => bytes.readBigInt64BE(),
  23: (bytes) => bytes.readInt32BE(),
}

/**
 * The `pg` options for the library's statements. They override the type parsers that the application has configured.
 */
export const PG_READING = {
  types: { getTypeParser: (oid: number, format: string) => (format === 'binary' && BINARY[oid]) || String },
}

/**
 * Replaces each `:name` parameter in the SQL with the driver's placeholder. Returns the new SQL, and the values in the
 * order of the placeholders.
 */
export function bind(
  sql: string,
  values: Values | undefined,
  placeholder: (position: number, value: string | number) => string,
): [sql: string, values: (string | number)[]] {
  const list: (string | number)[] = []
  if (values === undefined) return [sql, list]
  return [
    sql.replace(/:(\w+)/g, (_, name: string) => placeholder(list.push(values[name]!), values[name]!)),
    list,
  ]
}

/**
 * Returns true if an SQL statement returns rows. Some frameworks run such a statement differently, so the library must
 * determine this in advance. MariaDB's RETURNING does not count, because older servers ignore that clause.
 */
export function givesRows(sql: string): boolean {
  return sql.startsWith('SELECT') || sql.startsWith('SHOW') || sql.includes('DO NOTHING RETURNING')
}

/**
 * Wraps a query callback as a `Connection`. The callback takes no parameters, so the values are written into the SQL as
 * literals.
 */
export function connectionOf(query: Query): Connection {
  const written = (_: number, value: string | number) =>
    typeof value === 'number' ? integer(value) : literal(value)
  return { run: async (sql, values) => query(bind(sql, values, written)[0]) }
}

/**
 * Returns the text as a quoted SQL literal. Throws if the text has a character outside a small set that never needs
 * escaping.
 */
export function literal(text: string): string {
  if (/^[\w./#-]*$/.test(text)) return `'${text}'`
  throw new TrancaError(
    'invalid',
    `tranca_numbers: ${JSON.stringify(text)}: expected only A-Z, a-z, 0-9 and _./#-`,
  )
}

export function integer(value: number): string {
  if (Number.isSafeInteger(value)) return String(value)
  throw new TrancaError('invalid', `tranca_numbers: ${value}: expected a whole number`)
}

/** Runs a statement, and returns how many rows it has changed, or undefined if the driver does not report that. */
export async function execute(
  connection: Connection,
  sql: string,
  values?: Values,
): Promise<number | undefined> {
  return countOf(await connection.run(sql, values))
}

export function countOf(result: unknown): number | undefined {
  const { rowCount, affectedRows } = (result ?? {}) as Record<string, unknown>
  const count = rowCount ?? affectedRows
  return typeof count === 'number' && count >= 0 ? count : undefined
}

/** Runs a query, and returns each row as a list of its column values, converted to strings. */
export async function select(connection: Connection, sql: string, values?: Values): Promise<string[][]> {
  return rowsOf(await connection.run(sql, values))
}

/** Returns the rows of a query result as the driver gave them, or undefined if the result has no list of rows. */
export function rawRowsOf(result: unknown): unknown[] | undefined {
  const rows: unknown = Array.isArray(result) ? result : (result as { rows?: unknown } | undefined)?.rows
  return Array.isArray(rows) ? rows : undefined
}

/**
 * Returns the rows of an INSERT with RETURNING as lists of strings. Unlike {@link rowsOf}, it returns an empty list if
 * the result has no readable rows, because a query callback or an adapter need not pass them on.
 */
export function rowsIfAny(result: unknown): string[][] {
  const found = rawRowsOf(result)?.map(textsOf) ?? []
  return found.includes(undefined) ? [] : (found as string[][])
}

export function rowsOf(result: unknown): string[][] {
  const found = rawRowsOf(result)?.map(textsOf) ?? [undefined]
  if (!found.includes(undefined)) return found as string[][]
  const expected = 'the rows, or an object with `rows`; with mysql2, return the first element of its result'
  throw new TrancaError('invalid', `query: its result for a SELECT has another form: expected ${expected}`)
}

/** Runs a query, and returns the first column of the first row as a number, or NaN if there is no row. */
export async function selectNumber(connection: Connection, sql: string, values?: Values): Promise<number> {
  return Number((await select(connection, sql, values))[0]?.[0])
}

function textsOf(row: unknown): string[] | undefined {
  if (typeof row !== 'object' || row === null) return undefined
  const values = Object.values(row)
  if (values.length > 0 && values.every(hasText)) return values.map(String)
  // Flatten a nested row. With the option `nestTables`, mysql2 returns a row as one object for each table.
  const isNested = !Array.isArray(row) && values.every((one) => one !== null && typeof one === 'object')
  return isNested ? textsOf(values.flatMap(Object.values)) : undefined
}

/**
 * Returns true if a column value converts to a meaningful string. Objects with their own `toString` are accepted,
 * because the application may have configured its driver to return buffers or the objects of a decimal library.
 */
function hasText(value: unknown): boolean {
  if (typeof value !== 'object') return ['string', 'number', 'bigint'].includes(typeof value)
  return (
    !Array.isArray(value) && value?.toString !== undefined && value.toString !== Object.prototype.toString
  )
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error)
}
