import type { PostgresPool, PostgresPoolClient } from 'kysely'
import pg from 'pg'
import { StoreError } from './programs.ts'

const connectionsMax = 10
const KEEP_ALIVE_MS = 30_000

interface TimeLimits {
  /** The time limit for opening a connection, or for getting a free one from the pool. */
  readonly connectMs: number
  /** The time limit for one statement, which may wait for the locks of a large import. */
  readonly queryMs: number
}

/** Connections to a PostgreSQL server. A server that says nothing causes a `StoreError`, and no endless wait. */
export function openPool(
  server: Pick<pg.PoolConfig, 'connectionString' | 'host' | 'user' | 'database'>,
  { connectMs, queryMs }: TimeLimits = { connectMs: 30_000, queryMs: 120_000 },
): PostgresPool {
  const pool = new pg.Pool({
    ...server,
    max: connectionsMax,
    connectionTimeoutMillis: connectMs,
    query_timeout: queryMs,
    keepAlive: true,
    keepAliveInitialDelayMillis: KEEP_ALIVE_MS,
    types: {
      // `bigint` columns are read as numbers, because all of ours are instants and counts below 2^53.
      getTypeParser: ((oid: number, format: 'text') =>
        oid === pg.types.builtins.INT8
          ? Number
          : pg.types.getTypeParser(oid, format)) as typeof pg.types.getTypeParser,
    },
  })
  // Without these listeners, a connection that breaks while idle or inside a transaction would end the process. The
  // pool replaces it, and the next query reports the error.
  pool.on('error', () => undefined)
  pool.on('connect', (client) => void client.on('error', () => undefined))
  return {
    connect: async () => {
      const client = await pool.connect().catch((cause: Error) => {
        if (!cause.message.includes('timeout')) throw cause
        throw new StoreError(`PostgreSQL gave no connection within ${connectMs / 1_000} s`, { cause })
      })
      return closedOnTimeout(client, queryMs)
    },
    end: () => pool.end(),
    options: pool.options,
  }
}

/** After a timeout, a connection may be inside a transaction. It is closed, so that nobody else commits that transaction. */
function closedOnTimeout(client: pg.PoolClient, queryMs: number): PostgresPoolClient {
  let timeout: StoreError | undefined
  const query = async (text: string, values: unknown[]) => {
    if (timeout !== undefined) throw timeout
    return client.query(text, values).catch((cause: Error) => {
      if (cause.message !== 'Query read timeout') throw cause
      timeout = new StoreError(`PostgreSQL did not answer within ${queryMs / 1_000} s`, { cause })
      throw timeout
    })
  }
  return { query, release: () => client.release(timeout) } as unknown as PostgresPoolClient
}
