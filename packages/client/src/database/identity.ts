import { TrancaError } from '../errors.ts'
import { type Dialect, dialects } from './dialects.ts'
import { databaseCopied, mistake, sharedConnection } from './mistakes.ts'
import { mustBePrimary, mustBeWritable } from './server.ts'
import { type Connection, messageOf, select, selectNumber } from './sql.ts'

// This file detects which engine and which database a connection reaches. A copy of a database has all rows of the
// original, including the database id. So the table also records the server, catalog and schema where the id was
// created, and the id is valid only there.

const PARTS = ['server', 'catalog', 'schema'] as const
/** The placeholder for a server, catalog or schema name on an engine that has no such name. */
const NONE = '-'
const ANY = '*'

/**
 * The id of a database, and the locations where that id is valid. `allowed` has three lists: the allowed servers,
 * catalogs and schemas.
 */
export interface Identity {
  readonly id: number
  readonly allowed: readonly (readonly string[])[]
}

export interface ConnectionState {
  /** The server, catalog and schema that the database connection reaches, in this order. */
  readonly place: readonly string[]
  /** True if the connection is inside a transaction. Undefined if the database engine cannot report that. */
  readonly isInside: boolean | undefined
  /**
   * The id that distinguishes the current transaction from others on the same connection. It is meaningful only for a
   * dialect that has no `verify` statement.
   */
  readonly transaction: string
}

/**
 * Returns the server, catalog and schema of a connection, and whether the connection is inside a transaction.
 *
 * @param known a row with the columns of {@link Dialect.place} that a statement has just returned; it saves that query
 */
export async function stateOf(
  connection: Connection,
  dialect: Dialect,
  known?: readonly string[],
): Promise<ConnectionState> {
  const row = known ?? (await select(connection, dialect.place))[0] ?? []
  const [place, transaction = 'unknown'] = [row.slice(0, PARTS.length), row[PARTS.length]]
  if (transaction !== 'unknown') return { place, transaction, isInside: transaction !== 'none' }
  if (dialect.outside.length === 0) return { place, transaction, isInside: undefined }
  try {
    for (const sql of dialect.outside) await connection.run(sql)
    return { place, transaction, isInside: false }
  } catch {
    return { place, transaction, isInside: true }
  }
}

/**
 * Compares a connection's server, catalog and schema (`place`) with those that the table allows. Returns the first one
 * that is not allowed, or undefined if all are allowed.
 */
export function mismatch(
  { allowed }: Identity,
  place: readonly string[],
): [part: string, found: string, expected: readonly string[]] | undefined {
  const at = PARTS.findIndex(
    (_, at) => place[at] !== NONE && !allowed[at]!.some((one) => one === ANY || one === place[at]),
  )
  return at < 0 ? undefined : [PARTS[at]!, place[at] ?? '', allowed[at]!]
}

/**
 * Returns true if the connection reaches the catalog and schema that the table has recorded, but on a different server,
 * as happens after a failover.
 */
export function isOtherServer(identity: Identity, place: readonly string[]): boolean {
  return (
    mismatch(identity, place) !== undefined && mismatch(identity, [NONE, ...place.slice(1)]) === undefined
  )
}

/**
 * A callback that decides whether the table with the given database id may be used on a server that the table has not
 * recorded.
 */
export type MayMove = (table: { readonly id: number; readonly dialect: Dialect }) => Promise<boolean>

/**
 * Detects the database engine, creates the table `tranca_numbers` if it is missing, and returns the dialect and the
 * database's identity. Many processes may do this at the same time.
 *
 * @param newId the id to store if the database has no id yet
 */
export async function openDatabase(
  connection: Connection,
  newId: number,
  mayMove?: MayMove,
): Promise<[Dialect, Identity]> {
  const dialect = await detect(connection)
  if (dialect.detect !== '' && (await stateOf(connection, dialect)).isInside)
    throw sharedConnection('settler')
  if (dialect.readAutocommit !== '' && (await selectNumber(connection, dialect.readAutocommit)) === 0) {
    throw new TrancaError('database', 'autocommit is off: expected connections that commit each statement')
  }
  if ((await readId(connection, dialect).catch(() => undefined)) === undefined)
    await create(connection, dialect, newId)
  // Repeat the engine detection if it has found no known engine. All detection queries also fail while the database is
  // briefly unreachable, and that must not select the generic dialect.
  if (dialect.detect === '' && (await detect(connection)) !== dialect)
    return openDatabase(connection, newId, mayMove)
  if (dialect.isUnsafe !== '' && (await selectNumber(connection, dialect.isUnsafe)) > 0) {
    throw mistake('notTransactional')
  }
  return [dialect, await identify(connection, dialect, mayMove)]
}

/**
 * Reads the database's identity, and checks that the connection's server, catalog and schema are those recorded in the
 * table. Records them first if the table has no such record.
 *
 * @throws TrancaError `databaseCopied` if the table was created in another location
 */
export async function identify(
  connection: Connection,
  dialect: Dialect,
  mayMove?: MayMove,
): Promise<Identity> {
  const { place } = await stateOf(connection, dialect)
  let identity = await readIdentity(connection, dialect)
  for (const [at, sql] of dialect.insertPlace.entries()) {
    if (place[at] === NONE || identity.allowed[at]!.length > 0) continue
    await mustBeWritable(connection, dialect)
    // The INSERT fails if another process has inserted the same row first. That is harmless, so report the error only
    // if the row is still missing afterwards.
    const failure = await connection.run(sql).then(
      () => undefined,
      (error: unknown) => error,
    )
    identity = await readIdentity(connection, dialect)
    if (identity.allowed[at]!.length === 0) throw noTable([failure], `#${PARTS[at]}`)
  }
  if (isOtherServer(identity, place)) await mustBePrimary(connection, dialect)
  if (isOtherServer(identity, place) && (await mayMove?.({ id: identity.id, dialect }))) {
    // Record the new server in the table. Ignore an error, because another process may have inserted the same row
    // first; the rows are read and checked again afterwards.
    await connection.run(dialect.insertPlace[0]!).catch(() => undefined)
    identity = await readIdentity(connection, dialect)
  }
  const wrong = mismatch(identity, place)
  if (wrong !== undefined) throw databaseCopied(...wrong)
  return identity
}

async function detect(connection: Connection): Promise<Dialect> {
  for (const dialect of dialects) {
    if (dialect.detect === '') return dialect
    const found = await selectNumber(connection, dialect.detect).catch((error: unknown) => {
      if (error instanceof TrancaError && error.code === 'invalid') throw error
      return 0
    })
    if (found === 1) return dialect
  }
  throw new Error('the last dialect fits every engine')
}

async function create(connection: Connection, dialect: Dialect, database: number): Promise<void> {
  await mustBeWritable(connection, dialect)
  // Creating the table and inserting the database id both fail if another process has done so first. So collect the
  // errors, and throw only if the id is still missing afterwards.
  const failures: unknown[] = []
  const note = (error: unknown): undefined => void failures.push(error)
  await connection.run(dialect.createTable).catch(note)
  await connection.run(dialect.insertId, { database }).catch(note)
  if ((await readId(connection, dialect).catch(note)) === undefined) throw noTable(failures, '#database')
}

async function readId(connection: Connection, dialect: Dialect): Promise<number | undefined> {
  return (await readIdentity(connection, dialect)).id || undefined
}

export async function readIdentity(connection: Connection, dialect: Dialect): Promise<Identity> {
  const rows = await select(connection, dialect.readIdentity)
  const named = (name: string) => rows.filter(([counter]) => counter === `#${name}`)
  return {
    id: Number(named('database')[0]?.[2] ?? 0),
    allowed: PARTS.map((part) => named(part).map(([, value]) => value!)),
  }
}

function noTable(failures: readonly unknown[], row: string): TrancaError {
  const shape = failures.find((error) => error instanceof TrancaError && error.code === 'invalid')
  if (shape !== undefined) return shape as TrancaError
  const [cause] = failures
  const cure = 'A user with more rights can create it, and grant SELECT, INSERT and DELETE'
  const why = cause === undefined ? `it has no row ${row}` : messageOf(cause)
  return new TrancaError('database', `the table tranca_numbers cannot be read or created: ${why}. ${cure}`, {
    cause,
  })
}
