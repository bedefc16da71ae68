import { createHash } from 'node:crypto'
import { sessionSqlOf } from '../database/dialects.ts'
import type { OpenTransaction } from '../database/emergency-draws.ts'
import { type Connection, literal, select, selectNumber } from '../database/sql.ts'
import { TrancaError } from '../errors.ts'
import type { SequenceSpec } from '../sequence.ts'

// The SQL of emergency mode. The numbers themselves are rows of `tranca_numbers`, whose unique key decides between a process in
// an emergency and one that reaches the cluster.

const tables = {
  /** A row allows emergency numbers: the cluster has bound the sequence to this database. Further rows hold its closures. */
  tranca_sequences: 'sequence_key VARCHAR(100) NOT NULL PRIMARY KEY, definition VARCHAR(2000) NOT NULL',
  /** The last number of each counter, as the cluster had it. It covers imports, jumps and the time before the binding. */
  tranca_floors: `sequence_key VARCHAR(100) NOT NULL, counter VARCHAR(100) NOT NULL, serial_no VARCHAR(64) NOT NULL,
  revision NUMERIC(19) NOT NULL, PRIMARY KEY (counter, serial_no)`,
  /** Emergency numbers that the cluster does not know yet. */
  tranca_unsettled: `counter VARCHAR(100) NOT NULL, serial_no VARCHAR(64) NOT NULL, origin VARCHAR(4000) NOT NULL,
  PRIMARY KEY (counter, serial_no)`,
  /** Always empty for others: its key makes them wait. */
  tranca_locks: 'lock_key VARCHAR(64) NOT NULL PRIMARY KEY',
} as const

export const locksOf = new WeakMap<object, Set<string>>()
/** It sorts before all numbers. */
const NONE = '#'
const HASH_DIGITS = 40

/** Which counter a key stands for. */
export interface Origin {
  readonly namespace: string
  readonly name: string
  readonly scope: { readonly company: string; readonly branch: string; readonly period: string }
}

/** Counters that have ended: those of the periods before one, or those whose company and branch fit two patterns. */
export type Closure = { readonly before: string } | { readonly company: string; readonly branch: string }

/** Many processes may do this at once. `query` commits each statement. */
export async function createTables(query: Connection): Promise<void> {
  for (const [name, columns] of Object.entries(tables)) {
    const probe = () => select(query, `SELECT 1 FROM ${name} WHERE 1 = 0`)
    await probe().catch(async () => {
      // It fails if another process was quicker. Only the result counts.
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

/** Undefined: the sequence is not bound to this database. */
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

/** Each closure has its own row: all would not fit into the definition, and an older client would overwrite them there. */
export async function readClosures(
  query: Connection,
  key: string,
): Promise<{ id: string; closure: Closure; revision: number }[]> {
  const [first, last] = ['0', '9'].map((digit) => literal(digitsOf(key) + digit.repeat(HASH_DIGITS)))
  const rows = await select(
    query,
    `SELECT sequence_key, definition FROM tranca_sequences WHERE sequence_key BETWEEN ${first} AND ${last}`,
  )
  return rows.map(([id, row]) => ({ id: id!, ...(decode(row!) as { closure: Closure; revision: number }) }))
}

/** Only a newer copy takes a closure away, as after a removed name was allowed again. */
export async function writeClosures(
  query: Connection,
  { key, revision }: { readonly key: string; readonly revision: number },
  closures: readonly Closure[],
): Promise<void> {
  const rows = await readClosures(query, key)
  const wanted = new Map(closures.map((one) => [digitsOf(key) + digitsOf(JSON.stringify(one)), one]))
  for (const [id, closure] of wanted)
    if (!rows.some((row) => row.id === id)) await insertDefinition(query, id, encode({ closure, revision }))
  for (const row of rows)
    if (!wanted.has(row.id) && row.revision < revision) await deleteDefinition(query, row.id)
}

/**
 * A floor goes only after a newer one is there, so a process that slept cannot lower it. It outlives its counter.
 *
 * @param floors by the keys of their counters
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
 * The largest number that the database knows of; undefined: the counter is new.
 *
 * @param max the expression that finds it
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
 * Takes a number in the transaction of its document. The database makes it wait for an open transaction that has the number.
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
    /** Tells this row from that of another process. */
    readonly id: number
  },
): Promise<boolean> {
  const { counter, value, origin, wallMs, id } = number
  // No reservation has a negative id.
  if (!(await transaction.use({ counter, value, reservation: -id, reservedMs: Math.floor(wallMs) })))
    return false
  await transaction.connection.run(
    `INSERT INTO tranca_unsettled (counter, serial_no, origin) VALUES (:counter, :value, ${encode(origin)})`,
    { counter, value },
  )
  return true
}

/** The counters that have unsettled numbers, in all namespaces. */
export async function readUnsettledCounters(
  query: Connection,
): Promise<{ counter: string; origin: Origin }[]> {
  const rows = await select(query, 'SELECT DISTINCT counter, origin FROM tranca_unsettled')
  return rows.map(([counter, origin]) => ({ counter: counter!, origin: decode(origin!) as Origin }))
}

/** In ascending order. */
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

/** Waits until no other open transaction has the name, and keeps it until this one ends. */
export async function takeLock(transaction: OpenTransaction, namespace: string, name: string): Promise<void> {
  const { connection, table, handle = transaction } = transaction
  const key = { value: createHash('sha256').update(`${namespace}\0${name}`).digest('hex') }
  const held = locksOf.get(handle) ?? new Set()
  // The holder of a name must not queue behind those that wait for it.
  const queue = held.has(key.value) ? undefined : sessionSqlOf(table.dialect)?.queue
  if (queue !== undefined && (await selectNumber(connection, queue.enter, key)) !== 1) {
    throw new TrancaError(
      'database',
      `lock ${JSON.stringify(name)}: the database's time limit for locks has passed`,
    )
  }
  try {
    await connection.run('INSERT INTO tranca_locks (lock_key) VALUES (:value)', key)
    // Drivers send a parameter as NVARCHAR. SQL Server would then scan the table, and wait for the locks of other names.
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

/** A hash of digits, which every collation sorts alike. */
function digitsOf(text: string): string {
  return String(BigInt(`0x1${createHash('sha256').update(text).digest('hex')}`)).slice(-HASH_DIGITS)
}

/** Another process may insert the same row at the same time. */
async function insertOnce(query: Connection, insert: string, find: string): Promise<void> {
  await query.run(insert).catch(async (error: unknown) => {
    if ((await select(query, find)).length === 0) throw error
  })
}

function numberIs(counter: string, value: string): string {
  return `counter = ${literal(counter)} AND serial_no = ${literal(value)}`
}

/** As a literal that needs no escaping. */
function encode(value: object): string {
  return literal(Buffer.from(JSON.stringify(value)).toString('base64url'))
}

function decode(text: string): unknown {
  return JSON.parse(Buffer.from(text, 'base64url').toString())
}
