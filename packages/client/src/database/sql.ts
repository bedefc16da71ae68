import { TrancaError } from '../errors.ts'

/**
 * Runs one SQL statement without parameters. For a SELECT it returns the rows, or an object with `rows`: `(sql) =>
 * client.query(sql)` fits for `pg`.
 */
export type Query = (sql: string) => unknown

/** For the `:name`s of a statement. */
export type Values = Readonly<Record<string, string | number>>

/** Runs statements, and returns what a {@link Query} returns. */
export interface Connection {
  run(sql: string, values?: Values): Promise<unknown>
  /** The same for a statement that each document runs. */
  runOften?(sql: string, values: Values): Promise<unknown>
  /** Whether `run` now takes several statements in one text, and fails with PostgreSQL's own code. */
  takesScripts?(): boolean
  /** How many statements of this lease have failed, or may have begun, ended or undone a transaction. */
  readonly controlCommands?: (() => number) | undefined
  /** Whether the server has reported that the last statement ran inside a transaction. */
  isInside?(): boolean
  /** After the transaction of a draw: whether a read can now run on this connection without entering another user's transaction. */
  isFree?(): boolean
  /** Keeps the connection out of its pool until such a read has ended, also if the application releases it before. */
  keepUntil?(read: Promise<unknown>): void
}

/** Options of a statement for mysql2. Only a function overrides the application's `typeCast`. */
export const MYSQL_READING = { typeCast: (_: unknown, next: () => unknown) => next(), nestTables: false }

/** The readers of `int8` and `int4`, for a pool of pg with `binary`. */
const BINARY: Readonly<Record<number, (bytes: Buffer) => unknown>> = {
  20: (bytes) => bytes.readBigInt64BE(),
  23: (bytes) => bytes.readInt32BE(),
}

/** Options of a statement for pg, which override the application's parsers. */
export const PG_READING = {
  types: { getTypeParser: (oid: number, format: string) => (format === 'binary' && BINARY[oid]) || String },
}

/** Replaces each `:name` by a driver's placeholder, and lists the values in their order. */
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

/** For a framework that must know it beforehand. MariaDB's RETURNING does not count, because older servers ignore it. */
export function givesRows(sql: string): boolean {
  return sql.startsWith('SELECT') || sql.includes('DO NOTHING RETURNING')
}

/** A callback has no parameters, so it gets literals. */
export function connectionOf(query: Query): Connection {
  const written = (_: number, value: string | number) =>
    typeof value === 'number' ? integer(value) : literal(value)
  return { run: async (sql, values) => query(bind(sql, values, written)[0]) }
}

/** Only texts that need no escaping are allowed. */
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

/** How many rows the statement has changed; undefined: the driver does not say. */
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

/** The rows, each as the texts of its columns. */
export async function select(connection: Connection, sql: string, values?: Values): Promise<string[][]> {
  return rowsOf(await connection.run(sql, values))
}

/** The rows as the driver gives them. Undefined: the result has no list of rows. */
export function rawRowsOf(result: unknown): unknown[] | undefined {
  const rows: unknown = Array.isArray(result) ? result : (result as { rows?: unknown } | undefined)?.rows
  return Array.isArray(rows) ? rows : undefined
}

/** As {@link rowsOf}, for an INSERT with RETURNING. A callback or an adapter need not give its rows. */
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

/** The first column of the first row, as a number; NaN without a row. */
export async function selectNumber(connection: Connection, sql: string, values?: Values): Promise<number> {
  return Number((await select(connection, sql, values))[0]?.[0])
}

function textsOf(row: unknown): string[] | undefined {
  if (typeof row !== 'object' || row === null) return undefined
  const values = Object.values(row)
  if (values.length > 0 && values.every(hasText)) return values.map(String)
  // With `nestTables`, a row of mysql2 has one object for each table.
  const isNested = !Array.isArray(row) && values.every((one) => one !== null && typeof one === 'object')
  return isNested ? textsOf(values.flatMap(Object.values)) : undefined
}

/** The application may have asked its driver for buffers, or for the objects of a decimal library. */
function hasText(value: unknown): boolean {
  if (typeof value !== 'object') return ['string', 'number', 'bigint'].includes(typeof value)
  return (
    !Array.isArray(value) && value?.toString !== undefined && value.toString !== Object.prototype.toString
  )
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error)
}
