/** The parts of a `pg` client that are needed to observe the messages from the PostgreSQL server. */
interface PgClient {
  readonly pipeline?: boolean
  readonly connection?: {
    on?(event: string, listener: (message: { text?: string; status?: string }) => void): unknown
  }
}

/**
 * The command tags of ordinary reads and writes. Inside a PostgreSQL transaction, none of these commands can end the
 * transaction or undo an earlier statement.
 */
const PLAIN_TAG = /^(?:SELECT|INSERT|UPDATE|DELETE|MERGE|SET)\b/

const counters = new WeakMap<PgClient, { count: number }>()

/**
 * Returns a function that counts, from this call on, the errors on a `pg` connection and the commands other than
 * ordinary reads and writes. The server reports the tag of each completed command, so no SQL is parsed. Returns
 * undefined if the client does not expose those messages, or is in pipeline mode, where statements may be in flight
 * while it seems idle.
 */
export function countControlCommands(client: PgClient): (() => number) | undefined {
  if (client.pipeline || client.connection?.on === undefined) return undefined
  const counter = counters.get(client) ?? { count: 0 }
  if (!counters.has(client)) {
    counters.set(client, counter)
    client.connection.on('errorMessage', () => counter.count++)
    client.connection.on('commandComplete', ({ text = '' }) => {
      if (!PLAIN_TAG.test(text)) counter.count++
    })
  }
  const before = counter.count
  return () => counter.count - before
}

const statuses = new WeakMap<PgClient, string | undefined>()

/**
 * Returns the state of a `pg` connection after its last statement: `I` outside a transaction, `T` inside one, `E`
 * inside a failed one. The first call for a connection only installs the listener, and returns undefined.
 */
export function transactionStatusOf(client: PgClient): string | undefined {
  if (!statuses.has(client)) {
    statuses.set(client, undefined)
    client.connection?.on?.('readyForQuery', ({ status }) => statuses.set(client, status))
  }
  return statuses.get(client)
}

/** Returns true if the last statement of a `pg` client may have run outside a transaction. */
export function mayBeOutside(client: PgClient): boolean {
  return client.connection?.on !== undefined && transactionStatusOf(client) !== 'T'
}
