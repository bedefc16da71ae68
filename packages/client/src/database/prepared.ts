import { systemRandom } from '../runtime/random.ts'
import { bind, PG_READING, type Values } from './sql.ts'
import { randomId } from './table.ts'

/** The parts of a `pg` client that are needed to run prepared statements. */
interface PgClient {
  readonly processID?: number
  readonly connection?: { on?(event: string, listener: (message: { text?: string }) => void): unknown }
  query(statement: object): Promise<{ rows: Record<string, unknown>[] }>
}

/** PostgreSQL's error code `invalid_sql_statement_name`: the server does not have the prepared statement. */
const UNKNOWN_STATEMENT = '26000'

interface Statement {
  readonly name: string
  readonly text: string
  readonly parameters: readonly string[]
}

/**
 * The prepared statements of each `pg` client, keyed by their SQL. The value is null if the client must not use
 * prepared statements, because the server might not keep them.
 */
const preparedStatements = new WeakMap<PgClient, Map<string, Statement> | null>()

/**
 * Runs a statement as a named prepared statement, which PostgreSQL plans only once for each connection. Runs it as an
 * ordinary statement on a connection where prepared statements are not safe.
 */
export async function runPrepared(client: PgClient, sql: string, given: Values): Promise<unknown> {
  if (!preparedStatements.has(client)) await detectPreparedSupport(client)
  const known = preparedStatements.get(client)
  const { types } = PG_READING
  if (!known) {
    const [text, values] = bind(sql, given, placeholder)
    return client.query({ types, text, values })
  }
  if (!known.has(sql)) known.set(sql, statementOf(sql, given))
  const { name, text, parameters } = known.get(sql)!
  try {
    return await client.query({ types, name, text, values: parameters.map((key) => given[key]) })
  } catch (error) {
    if ((error as { code?: string }).code === UNKNOWN_STATEMENT) preparedStatements.set(client, null)
    throw error
  }
}

export const placeholder = (position: number): string => `$${position}`

function statementOf(sql: string, example: Values): Statement {
  const keys = Object.fromEntries(Object.keys(example).map((key) => [key, key]))
  const [text, parameters] = bind(sql, keys, placeholder)
  return { name: `tranca_${randomId(systemRandom)}`, text, parameters: parameters as string[] }
}

/**
 * Detects whether a `pg` client can use prepared statements, which requires a direct connection to PostgreSQL. A pooler
 * such as PgBouncer switches the server process between transactions. It is recognized because the process id in its
 * handshake differs from `pg_backend_pid()`.
 */
async function detectPreparedSupport(client: PgClient): Promise<void> {
  const [row = {}] = (await client.query({ ...PG_READING, text: 'SELECT pg_backend_pid()' })).rows
  const isDirect = Number(Object.values(row)[0]) === client.processID && client.connection?.on !== undefined
  preparedStatements.set(client, isDirect ? new Map() : null)
  client.connection?.on?.('commandComplete', ({ text = '' }) => {
    if (text.startsWith('DEALLOCATE') || text === 'DISCARD ALL') preparedStatements.set(client, null)
  })
}
