/** What this file needs of a client of `pg`. */
interface PgClient {
  readonly pipeline?: boolean
  readonly connection?: {
    on?(event: string, listener: (message: { text?: string; status?: string }) => void): unknown
  }
}

/** Inside a transaction block, PostgreSQL lets none of these commands end the transaction or undo an earlier statement. */
const PLAIN_TAG = /^(?:SELECT|INSERT|UPDATE|DELETE|MERGE|SET)\b/

const counters = new WeakMap<PgClient, { count: number }>()

/**
 * Counts from now on the errors of a connection, and its commands that are not plain. The server names each command that it has
 * completed, so no SQL is parsed. Undefined: this client does not show them, or may have statements on their way while it seems idle.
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
 * The state of the connection after its last statement: `I` outside a transaction, `T` inside one, `E` inside a failed one.
 * The first call only begins to listen.
 */
export function transactionStatusOf(client: PgClient): string | undefined {
  if (!statuses.has(client)) {
    statuses.set(client, undefined)
    client.connection?.on?.('readyForQuery', ({ status }) => statuses.set(client, status))
  }
  return statuses.get(client)
}

/** Whether the last statement of a client of `pg` may have run outside of a transaction. */
export function mayBeOutside(client: PgClient): boolean {
  return client.connection?.on !== undefined && transactionStatusOf(client) !== 'T'
}
