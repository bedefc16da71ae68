import { systemRandom } from '../random.ts'
import { bind, PG_READING, type Values } from './sql.ts'
import { randomId } from './table.ts'

/** What this file needs of a client of `pg`. */
interface PgClient {
  readonly processID?: number
  readonly connection?: { on?(event: string, listener: (message: { text?: string }) => void): unknown }
  query(statement: object): Promise<{ rows: Record<string, unknown>[] }>
}

/** `invalid_sql_statement_name` */
const UNKNOWN_STATEMENT = '26000'

interface Statement {
  readonly name: string
  readonly text: string
  readonly parameters: readonly string[]
}

/** For each client, its statements by their SQL; null: the server may not keep them. */
const names = new WeakMap<PgClient, Map<string, Statement> | null>()

/** Runs a statement that PostgreSQL plans once for each connection, where that is safe. */
export async function runPrepared(client: PgClient, sql: string, given: Values): Promise<unknown> {
  if (!names.has(client)) await examine(client)
  const known = names.get(client)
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
    if ((error as { code?: string }).code === UNKNOWN_STATEMENT) names.set(client, null)
    throw error
  }
}

export const placeholder = (position: number): string => `$${position}`

function statementOf(sql: string, example: Values): Statement {
  const keys = Object.fromEntries(Object.keys(example).map((key) => [key, key]))
  const [text, parameters] = bind(sql, keys, placeholder)
  return { name: `tranca_${randomId(systemRandom)}`, text, parameters: parameters as string[] }
}

/** A pooler such as PgBouncer changes the server's process between transactions, and greets with a process id of its own. */
async function examine(client: PgClient): Promise<void> {
  const [row = {}] = (await client.query({ ...PG_READING, text: 'SELECT pg_backend_pid()' })).rows
  const isDirect = Number(Object.values(row)[0]) === client.processID && client.connection?.on !== undefined
  names.set(client, isDirect ? new Map() : null)
  client.connection?.on?.('commandComplete', ({ text = '' }) => {
    if (text.startsWith('DEALLOCATE') || text === 'DISCARD ALL') names.set(client, null)
  })
}
