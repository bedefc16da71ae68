import { TrancaError } from '../errors.ts'
import { type Dialect, dialects } from './dialects.ts'
import { databaseCopied, mistake, sharedConnection } from './mistakes.ts'
import { mustBePrimary, mustBeWritable } from './server.ts'
import { type Connection, messageOf, select, selectNumber } from './sql.ts'

// Which engine and which database a connection reaches. A copy has the rows of its original, also its id. So the table records
// the place where the id was made, and the id counts only there.

const PARTS = ['server', 'catalog', 'schema'] as const
/** A part that the engine does not have. */
const NONE = '-'
const ANY = '*'

/** The id of a database, and for each part of its place the values that are allowed. */
export interface Identity {
  readonly id: number
  readonly allowed: readonly (readonly string[])[]
}

export interface State {
  /** Server, catalog and schema. */
  readonly place: readonly string[]
  /** Undefined: this engine cannot tell. */
  readonly isInside: boolean | undefined
  /** Tells the transaction from others of this connection, if the dialect has no `verify`. */
  readonly transaction: string
}

/** @param known the row of a statement that has just given the columns of {@link Dialect.place} */
export async function stateOf(
  connection: Connection,
  dialect: Dialect,
  known?: readonly string[],
): Promise<State> {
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

/** The first part of a place that the identity does not allow. */
export function mismatch(
  { allowed }: Identity,
  place: readonly string[],
): [part: string, found: string, expected: readonly string[]] | undefined {
  const at = PARTS.findIndex(
    (_, at) => place[at] !== NONE && !allowed[at]!.some((one) => one === ANY || one === place[at]),
  )
  return at < 0 ? undefined : [PARTS[at]!, place[at] ?? '', allowed[at]!]
}

/** Whether only the server differs, as it does after a failover. */
export function isOtherServer(identity: Identity, place: readonly string[]): boolean {
  return (
    mismatch(identity, place) !== undefined && mismatch(identity, [NONE, ...place.slice(1)]) === undefined
  )
}

/** Decides whether the table with this id may be used on a server that it has not recorded. */
export type MayMove = (table: { readonly id: number; readonly dialect: Dialect }) => Promise<boolean>

/**
 * Creates the table if it is missing. Many processes may do that at once.
 *
 * @param newId the id for a database that has none yet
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
  // A database that was away for a moment must not pass for an unknown engine.
  if (dialect.detect === '' && (await detect(connection)) !== dialect)
    return openDatabase(connection, newId, mayMove)
  if (dialect.isUnsafe !== '' && (await selectNumber(connection, dialect.isUnsafe)) > 0) {
    throw mistake('notTransactional')
  }
  return [dialect, await identify(connection, dialect, mayMove)]
}

/** Records the place of a table that has none. @throws TrancaError `databaseCopied` */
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
    // It fails if another process was quicker. Only the result counts.
    const failure = await connection.run(sql).then(
      () => undefined,
      (error: unknown) => error,
    )
    identity = await readIdentity(connection, dialect)
    if (identity.allowed[at]!.length === 0) throw noTable([failure], `#${PARTS[at]}`)
  }
  if (isOtherServer(identity, place)) await mustBePrimary(connection, dialect)
  if (isOtherServer(identity, place) && (await mayMove?.({ id: identity.id, dialect }))) {
    // It fails if another process was quicker. Only the result counts.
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
  // Each statement fails if another process was quicker. Only the result counts.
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
