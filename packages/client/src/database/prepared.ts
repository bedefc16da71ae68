import { systemRandom } from '../random.ts'
import { PG_READING } from './sql.ts'
import { randomId } from './table.ts'

/** What this file needs of a client of `pg`. */
interface PgClient {
  readonly processID?: number
  readonly connection?: { on?(event: string, listener: (message: { text?: string }) => void): unknown }
  query(statement: object): Promise<{ rows: Record<string, unknown>[] }>
}

/** `invalid_sql_statement_name` */
const UNKNOWN_STATEMENT = '26000'

/** For each client, the names of its statements; null: the server may not keep them. */
const names = new WeakMap<PgClient, Map<string, string> | null>()

/** Runs a statement that PostgreSQL plans once for each connection, where that is safe. */
export async function runPrepared(client: PgClient, text: string, values: unknown[]): Promise<unknown> {
  if (!names.has(client)) await examine(client)
  const known = names.get(client)
  if (!known) return client.query({ ...PG_READING, text, values })
  if (!known.has(text)) known.set(text, `tranca_${randomId(systemRandom)}`)
  try {
    return await client.query({ ...PG_READING, name: known.get(text), text, values })
  } catch (error) {
    if ((error as { code?: string }).code === UNKNOWN_STATEMENT) names.set(client, null)
    throw error
  }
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
