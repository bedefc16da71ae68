import { TrancaError } from '../errors.ts'

/**
 * Runs one SQL statement without parameters. For a SELECT it returns the rows, or an object with `rows`: `(sql) =>
 * client.query(sql)` fits for `pg`.
 */
export type Query = (sql: string) => unknown

/** One reservation, as the table knows it. */
export interface NumberRow {
  readonly counter: string
  readonly value: string
  readonly reservation: number
  readonly reservedMs: number
}

/** `taken`: the number is on a document, but not by this reservation. */
export type Outcome = 'used' | 'taken' | 'aborted'

/** The same statement works on PostgreSQL, MySQL, SQL Server, Oracle and SQLite. */
const CREATE_TABLE = `CREATE TABLE tranca_numbers (
  counter VARCHAR(100) NOT NULL, serial_no VARCHAR(64) NOT NULL, reservation NUMERIC(19) NOT NULL,
  aborted NUMERIC(19) NOT NULL, reserved_ms NUMERIC(19) NOT NULL,
  PRIMARY KEY (counter, serial_no, reservation), UNIQUE (counter, serial_no, aborted))`

const INSERT = 'INSERT INTO tranca_numbers (counter, serial_no, reservation, aborted, reserved_ms)'
const READ_ID = "SELECT reservation FROM tranca_numbers WHERE counter = '#database' AND serial_no = '#'"
/** PostgreSQL would wait without a limit for a frozen transaction. The next round tries again. */
const LOCK_TIMEOUT = "(SELECT set_config('lock_timeout', '200', true)) AS waiting"

/**
 * The table `tranca_numbers` in the application's database: the record of which numbers were committed.
 *
 * A used number has a row with `aborted = 0`, written in the transaction of its document. The unique key lets each number be
 * used once. A reservation that was not committed gets a tombstone, `aborted = reservation`. Both have the same primary key.
 * So the database makes a tombstone wait for the open transaction, and refuses a transaction that comes after it.
 */
export class NumberTable {
  /** Tells this database from others that use the same sequences. */
  readonly id: number
  readonly #isPostgres: boolean

  private constructor(id: number, isPostgres: boolean) {
    this.id = id
    this.#isPostgres = isPostgres
  }

  /**
   * Creates the table if it is missing. Many processes may do that at once.
   *
   * @param query commits each statement
   * @param newId the id for a database that has none yet
   */
  static async open(query: Query, newId: number): Promise<NumberTable> {
    let id = await readId(query).catch(() => undefined)
    if (id === undefined) {
      // Each statement fails if another process was quicker. Only the result counts.
      const failures: unknown[] = []
      for (const sql of [CREATE_TABLE, `${INSERT} VALUES ('#database', '#', ${integer(newId)}, 0, 0)`]) {
        await run(query, sql).catch((error: unknown) => failures.push(error))
      }
      id = await readId(query).catch((error: unknown) => void failures.push(error))
      if (id === undefined) throw noTable(failures)
    }
    const version = await select(query, 'SELECT version()').catch(() => [])
    return new NumberTable(id, version[0]?.[0]?.startsWith('PostgreSQL') === true)
  }

  /** Whether the number is on a document, or this reservation has its tombstone; undefined: nothing is committed. */
  async read(query: Query, { counter, value, reservation }: NumberRow): Promise<Outcome | undefined> {
    const number = `counter = ${literal(counter)} AND serial_no = ${literal(value)}`
    const sql = `SELECT aborted, reservation FROM tranca_numbers WHERE ${number} AND aborted IN (0, ${integer(reservation)})`
    const rows = await select(query, sql)
    if (rows.length === 0) return undefined
    const used = rows.find(([aborted]) => Number(aborted) === 0)
    if (used === undefined) return 'aborted'
    return Number(used[1]) === reservation ? 'used' : 'taken'
  }

  /** Records the number as used. `query` is in the transaction of its document. */
  async use(query: Query, row: NumberRow): Promise<void> {
    await run(query, `${INSERT} VALUES (${valuesOf(row, 0)})`)
  }

  /**
   * Decides what became of a reservation, whatever its holder does. `query` commits each statement.
   *
   * @throws what the database says if the holder's transaction is still open, or the database is away
   */
  async decide(query: Query, row: NumberRow): Promise<Outcome> {
    const before = await this.read(query, row)
    if (before !== undefined) return before
    const values = valuesOf(row, row.reservation)
    try {
      await run(
        query,
        this.#isPostgres ? `${INSERT} SELECT ${values} FROM ${LOCK_TIMEOUT}` : `${INSERT} VALUES (${values})`,
      )
      return 'aborted'
    } catch (error) {
      // Drivers name a violated key in many ways. The row that violated it says the same everywhere.
      const after = await this.read(query, row)
      if (after === undefined) throw error
      return after
    }
  }

  /**
   * Deletes the rows of used numbers that were reserved before this time; all of these must be settled. The largest number of
   * each counter stays, because emergency mode counts on from it. Tombstones stay, because nobody knows how long a process
   * sleeps.
   */
  async prune(query: Query, beforeMs: number): Promise<void> {
    const used = 'aborted = 0 AND reservation > 0'
    const last = `SELECT counter, MAX(serial_no) FROM tranca_numbers WHERE ${used} GROUP BY counter`
    for (const [counter = '', value = ''] of await select(query, last)) {
      if (counter.startsWith('#')) continue
      const older = `serial_no < ${literal(value)} AND reserved_ms < ${integer(beforeMs)}`
      await run(
        query,
        `DELETE FROM tranca_numbers WHERE counter = ${literal(counter)} AND ${used} AND ${older}`,
      )
    }
  }
}

async function readId(query: Query): Promise<number | undefined> {
  const [row] = await select(query, READ_ID)
  return row === undefined ? undefined : Number(row[0])
}

function noTable(failures: readonly unknown[]): TrancaError {
  const shape = failures.find((error) => error instanceof TrancaError && error.code === 'invalid')
  if (shape !== undefined) return shape as TrancaError
  const [cause] = failures
  const why = cause instanceof Error ? cause.message : 'it has no row #database'
  return new TrancaError('database', `the table tranca_numbers cannot be read or created: ${why}`, { cause })
}

function valuesOf({ counter, value, reservation, reservedMs }: NumberRow, aborted: number): string {
  return [literal(counter), literal(value), integer(reservation), integer(aborted), integer(reservedMs)].join(
    ', ',
  )
}

/** Placeholders differ from driver to driver. So values are literals, and only those that need no escaping are allowed. */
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

/** A `query` that throws at once becomes a rejection. */
export async function run(query: Query, sql: string): Promise<unknown> {
  return query(sql)
}

/** The rows, each as the texts of its columns. */
export async function select(query: Query, sql: string): Promise<string[][]> {
  const result = await run(query, sql)
  const rows: unknown = Array.isArray(result) ? result : (result as { rows?: unknown } | undefined)?.rows
  if (Array.isArray(rows) && rows.every(isRow)) return rows.map((row) => Object.values(row).map(String))
  const expected = 'the rows, or an object with `rows`; with mysql2, return the first element of its result'
  throw new TrancaError('invalid', `query: its result for a SELECT has another form: expected ${expected}`)
}

function isRow(row: unknown): row is object {
  if (typeof row !== 'object' || row === null) return false
  const values = Object.values(row)
  return values.length > 0 && values.every((value) => ['string', 'number', 'bigint'].includes(typeof value))
}
