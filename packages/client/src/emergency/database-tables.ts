import { createHash } from 'node:crypto'
import { sessionSqlOf } from '../database/dialects.ts'
import type { OpenTransaction } from '../database/emergency-draws.ts'
import { type Connection, literal, select, selectNumber } from '../database/sql.ts'
import { TrancaError } from '../errors.ts'
import type { SequenceSpec } from '../numbers/sequence.ts'

// The tables and SQL statements that emergency mode uses in the application's database. The issued numbers themselves
// are rows of another table, `tranca_numbers`. Its unique key prevents a process in an emergency and a process that
// reaches the cluster from both committing the same number.

const tables = {
  /**
   * The definitions of the sequences that the cluster has bound to this database. Only a sequence with a row in this
   * table gets emergency numbers. Further rows record closed periods and removed counters.
   */
  tranca_sequences: 'sequence_key VARCHAR(100) NOT NULL PRIMARY KEY, definition VARCHAR(2000) NOT NULL',
  /**
   * A copy of the last number of each counter in the cluster. Emergency numbers start above it, and so skip numbers
   * that were imported, jumped over, or issued before the sequence was bound to this database.
   */
  tranca_floors: `sequence_key VARCHAR(100) NOT NULL, counter VARCHAR(100) NOT NULL, serial_no VARCHAR(64) NOT NULL,
  revision NUMERIC(19) NOT NULL, PRIMARY KEY (counter, serial_no)`,
  /** The numbers that were issued during an emergency and have not been reported to the cluster yet. */
  tranca_unsettled: `counter VARCHAR(100) NOT NULL, serial_no VARCHAR(64) NOT NULL, origin VARCHAR(4000) NOT NULL,
  PRIMARY KEY (counter, serial_no)`,
  /**
   * The table that implements transaction locks. It never has a committed row: a transaction inserts a key and deletes
   * it at once, and other transactions that insert the same key wait until the first one ends.
   */
  tranca_locks: 'lock_key VARCHAR(64) NOT NULL PRIMARY KEY',
} as const

export const locksOf = new WeakMap<object, Set<string>>()
/**
 * The placeholder that a query for the largest number returns if a counter has no rows. It sorts before all numbers.
 */
const NONE = '#'
const HASH_DIGITS = 40

/** The full name of the counter that a counter key in the database stands for. */
export interface Origin {
  readonly namespace: string
  readonly name: string
  readonly scope: { readonly company: string; readonly branch: string; readonly period: string }
}

/**
 * A set of counters that issue no more numbers: either all counters of the periods before `before`, or the removed
 * counters whose company and branch match two patterns.
 */
export type Closure = { readonly before: string } | { readonly company: string; readonly branch: string }

/**
 * Creates the tables of emergency mode that do not exist yet. Many processes may call this at the same time. `query`
 * commits each statement.
 */
export async function createTables(query: Connection): Promise<void> {
  for (const [name, columns] of Object.entries(tables)) {
    const probe = () => select(query, `SELECT 1 FROM ${name} WHERE 1 = 0`)
    await probe().catch(async () => {
      // CREATE TABLE fails if another process has just created the table. So keep the error, and report it only if the
      // table still cannot be read afterwards.
      const failure = await query.run(`CREATE TABLE ${name} (${columns})`).then(
        () => undefined,
        (error: unknown) => error,
      )
      await probe().catch((error: unknown) => {
        const cause = failure ?? error
        const why = cause instanceof Error ? cause.message : String(cause)
        throw new TrancaError('database', `the table ${name} cannot be read or created: ${why}`, { cause })
      })
    })
  }
}

/**
 * Returns the sequence's definition from the application's database, or undefined if the sequence is not bound to that
 * database.
 */
export async function readDefinition(query: Connection, key: string): Promise<SequenceSpec | undefined> {
  const [row] = await select(
    query,
    `SELECT definition FROM tranca_sequences WHERE sequence_key = ${literal(key)}`,
  )
  return row && (decode(row[0]!) as SequenceSpec)
}

export async function writeDefinition(query: Connection, key: string, spec: SequenceSpec): Promise<void> {
  const [before, definition] = [await readDefinition(query, key), encode(spec)]
  if (before === undefined) {
    await insertDefinition(query, key, definition)
  } else if (encode(before) !== definition) {
    await query.run(
      `UPDATE tranca_sequences SET definition = ${definition} WHERE sequence_key = ${literal(key)}`,
    )
  }
}

export async function deleteDefinition(query: Connection, key: string): Promise<void> {
  await query.run(`DELETE FROM tranca_sequences WHERE sequence_key = ${literal(key)}`)
}

/**
 * Returns the closures of a sequence (its closed periods and removed counters). Each closure has its own row, because
 * they would not all fit into the row of the definition.
 */
export async function readClosures(
  query: Connection,
  key: string,
): Promise<{ id: string; closure: Closure; revision: number }[]> {
  const [first, last] = ['0', '9'].map((digit) => literal(decimalHashOf(key) + digit.repeat(HASH_DIGITS)))
  const rows = await select(
    query,
    `SELECT sequence_key, definition FROM tranca_sequences WHERE sequence_key BETWEEN ${first} AND ${last}`,
  )
  return rows.map(([id, row]) => ({ id: id!, ...(decode(row!) as { closure: Closure; revision: number }) }))
}

/**
 * Stores the closures of a sequence (its closed periods and removed counters) in the application's database. A stored
 * closure that is missing from `closures` is deleted, but only if it was stored at a revision older than `revision`. A
 * closure disappears, for example, when a removed sequence name is allowed again.
 */
export async function writeClosures(
  query: Connection,
  { key, revision }: { readonly key: string; readonly revision: number },
  closures: readonly Closure[],
): Promise<void> {
  const rows = await readClosures(query, key)
  const wanted = new Map(
    closures.map((one) => [decimalHashOf(key) + decimalHashOf(JSON.stringify(one)), one]),
  )
  for (const [id, closure] of wanted)
    if (!rows.some((row) => row.id === id)) await insertDefinition(query, id, encode({ closure, revision }))
  for (const row of rows)
    if (!wanted.has(row.id) && row.revision < revision) await deleteDefinition(query, row.id)
}

/**
 * Stores the floors of a sequence (the cluster's last number of each counter) in the application's database. An old
 * floor is deleted only after one with a newer revision is stored, so a process that was paused cannot lower a floor. A
 * floor stays when its counter is removed.
 *
 * @param floors the last numbers, by counter key
 */
export async function writeFloors(
  query: Connection,
  { key, revision }: { readonly key: string; readonly revision: number },
  floors: ReadonlyMap<string, string>,
): Promise<void> {
  const rows = await select(
    query,
    `SELECT counter, serial_no FROM tranca_floors WHERE sequence_key = ${literal(key)}`,
  )
  const written = new Set(rows.map((row) => row.join(' ')))
  for (const [counter, value] of floors) {
    if (written.has(`${counter} ${value}`)) continue
    const values = `${literal(key)}, ${literal(counter)}, ${literal(value)}, ${revision}`
    const sql = `INSERT INTO tranca_floors (sequence_key, counter, serial_no, revision) VALUES (${values})`
    await insertOnce(query, sql, `SELECT 1 FROM tranca_floors WHERE ${numberIs(counter, value)}`)
  }
  for (const [counter = '', value = ''] of rows) {
    if ((floors.get(counter) ?? value) === value) continue
    await query.run(`DELETE FROM tranca_floors WHERE ${numberIs(counter, value)} AND revision < ${revision}`)
  }
}

/**
 * Returns the largest number of a counter in the tables `tranca_numbers` and `tranca_floors`, or undefined if the
 * counter is new.
 *
 * @param max the SQL expression that finds the largest number
 */
export async function readLargest(
  query: Connection,
  counter: string,
  max: string,
): Promise<string | undefined> {
  const largestIn = (table: string) =>
    `SELECT COALESCE(${max}, '${NONE}') AS largest FROM ${table} WHERE counter = ${literal(counter)}`
  const rows = await select(query, `${largestIn('tranca_numbers')} UNION ALL ${largestIn('tranca_floors')}`)
  const largest = rows.flat().sort().at(-1)
  return largest === NONE ? undefined : largest
}

/**
 * Records an emergency number as used, in the transaction that stores its document. If another open transaction has the
 * same number, the database makes this call wait until that transaction ends.
 *
 * @returns false if another transaction has committed the number
 */
export async function takeNumber(
  transaction: OpenTransaction,
  number: {
    readonly counter: string
    readonly value: string
    readonly origin: Origin
    readonly wallMs: number
    /** A random id that distinguishes the number's row from a row that another process writes for the same number. */
    readonly id: number
  },
): Promise<boolean> {
  const { counter, value, origin, wallMs, id } = number
  // Store the negated id as the row's reservation id. The cluster's reservations never have a negative id, so the two
  // cannot be confused.
  if (!(await transaction.use({ counter, value, reservation: -id, reservedMs: Math.floor(wallMs) })))
    return false
  await transaction.connection.run(
    `INSERT INTO tranca_unsettled (counter, serial_no, origin) VALUES (:counter, :value, ${encode(origin)})`,
    { counter, value },
  )
  return true
}

/** Returns the counters, of all namespaces, that have emergency numbers which are not yet reported to the cluster. */
export async function readUnsettledCounters(
  query: Connection,
): Promise<{ counter: string; origin: Origin }[]> {
  const rows = await select(query, 'SELECT DISTINCT counter, origin FROM tranca_unsettled')
  return rows.map(([counter, origin]) => ({ counter: counter!, origin: decode(origin!) as Origin }))
}

/** Returns the emergency numbers of a counter that are not yet reported to the cluster, in ascending order. */
export async function readUnsettled(query: Connection, counter: string): Promise<string[]> {
  return (await select(query, `SELECT serial_no FROM tranca_unsettled WHERE counter = ${literal(counter)}`))
    .flat()
    .sort()
}

export async function deleteUnsettled(
  query: Connection,
  counter: string,
  values: readonly string[],
): Promise<void> {
  const list = values.map(literal).join(', ')
  await query.run(
    `DELETE FROM tranca_unsettled WHERE counter = ${literal(counter)} AND serial_no IN (${list})`,
  )
}

/**
 * Takes a named lock in the application's database. Waits until no other open transaction holds the lock, and holds it
 * until `transaction` ends.
 */
export async function takeLock(transaction: OpenTransaction, namespace: string, name: string): Promise<void> {
  const { connection, table, handle = transaction } = transaction
  const key = { value: createHash('sha256').update(`${namespace}\0${name}`).digest('hex') }
  const held = locksOf.get(handle) ?? new Set()
  // On MySQL and MariaDB, a transaction enters a queue before it takes a lock. Skip the queue if this transaction
  // already holds the lock, because waiting behind the other transactions would be a deadlock.
  const queue = held.has(key.value) ? undefined : sessionSqlOf(table.dialect)?.queue
  if (queue !== undefined && (await selectNumber(connection, queue.enter, key)) !== 1) {
    throw new TrancaError(
      'database',
      `lock ${JSON.stringify(name)}: the database's time limit for locks has passed`,
    )
  }
  try {
    // A program that has ended its transaction too early commits its row for a moment. PostgreSQL would fail the
    // transactions that insert the same key meanwhile, so they take that row over.
    const onConflict = table.dialect.name.startsWith('postgresql')
      ? ' ON CONFLICT (lock_key) DO UPDATE SET lock_key = excluded.lock_key'
      : ''
    await connection.run(`INSERT INTO tranca_locks (lock_key) VALUES (:value)${onConflict}`, key)
    // Put the key into the DELETE as a literal. Drivers send a parameter as NVARCHAR, and SQL Server would then scan
    // the table and wait for the row locks of other keys.
    await connection.run(`DELETE FROM tranca_locks WHERE lock_key = ${literal(key.value)}`)
    locksOf.set(handle, held.add(key.value))
  } finally {
    if (queue !== undefined) await connection.run(queue.leave, key)
  }
}

async function insertDefinition(query: Connection, key: string, definition: string): Promise<void> {
  const sql = `INSERT INTO tranca_sequences (sequence_key, definition) VALUES (${literal(key)}, ${definition})`
  await insertOnce(query, sql, `SELECT 1 FROM tranca_sequences WHERE sequence_key = ${literal(key)}`)
}

/**
 * Hashes the text into a string of decimal digits. The hash has no letters, because only digits sort alike in every
 * collation.
 */
function decimalHashOf(text: string): string {
  return String(BigInt(`0x1${createHash('sha256').update(text).digest('hex')}`)).slice(-HASH_DIGITS)
}

/**
 * Runs an INSERT, and ignores its error if the query `find` then finds the row. Another process may insert the same row
 * at the same time.
 */
async function insertOnce(query: Connection, insert: string, find: string): Promise<void> {
  await query.run(insert).catch(async (error: unknown) => {
    if ((await select(query, find)).length === 0) throw error
  })
}

function numberIs(counter: string, value: string): string {
  return `counter = ${literal(counter)} AND serial_no = ${literal(value)}`
}

/** Returns the value as an SQL string literal with its JSON in base64url, which needs no escaping. */
function encode(value: object): string {
  return literal(Buffer.from(JSON.stringify(value)).toString('base64url'))
}

function decode(text: string): unknown {
  return JSON.parse(Buffer.from(text, 'base64url').toString())
}
