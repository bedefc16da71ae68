import { setTimeout as delay } from 'node:timers/promises'
import type pg from 'pg'
import { FIND_INVOICE, SEAT_MS, scope, type Way } from './way.ts'

const TABLES = `CREATE TABLE seat (name text PRIMARY KEY, ends timestamptz NOT NULL);
  CREATE TABLE counter (name text PRIMARY KEY, value bigint NOT NULL);
  INSERT INTO counter VALUES ('invoice', 0)`

const STATEMENTS = `
  PREPARE renew_seat (text) AS INSERT INTO seat VALUES ($1, now() + interval '${SEAT_MS} ms')
    ON CONFLICT (name) DO UPDATE SET ends = excluded.ends;
  PREPARE take_lock (bigint) AS SELECT pg_advisory_lock($1);
  PREPARE release_lock (bigint) AS SELECT pg_advisory_unlock($1);
  PREPARE lock_until_commit (bigint) AS SELECT pg_advisory_xact_lock($1);
  PREPARE draw (int) AS UPDATE counter SET value = value + 1
    WHERE name = 'invoice' AND NOT EXISTS (${FIND_INVOICE}) RETURNING lpad(value::text, 9, '0') AS number;
  PREPARE store (text, int) AS INSERT INTO invoice VALUES ($1, $2, '${scope.company}', '${scope.branch}')`

/**
 * The same calls without Tranca, in the form that is fastest for PostgreSQL. Each user keeps a connection with prepared
 * statements. A whole request has two round trips and one COMMIT, and locks the counter row last.
 */
export async function postgresAlone(pool: pg.Pool): Promise<Way> {
  await pool.query(TABLES)
  const connections = new Map<string, Promise<pg.PoolClient>>()
  const open = async (): Promise<pg.PoolClient> => {
    const connection = await pool.connect()
    await connection.query(STATEMENTS)
    return connection
  }
  /** Sends the statements in one message, and returns the rows of the last one. */
  const send = async (user: string, sql: string) => {
    const connection = await connections.getOrInsertComputed(user, open)
    return [await connection.query<{ number: string }>(sql)].flat().at(-1)!.rows
  }
  return {
    seat: (user) => send(user, `EXECUTE renew_seat('${user}')`),
    async lock(user, order) {
      await send(user, `EXECUTE take_lock(${order})`)
      await send(user, `EXECUTE release_lock(${order})`)
    },
    async request(user, order, workMs) {
      const [drawn] = await send(
        user,
        `BEGIN; EXECUTE renew_seat('${user}'); EXECUTE lock_until_commit(${order}); EXECUTE draw(${order})`,
      )
      if (workMs > 0) await delay(workMs)
      await send(user, drawn ? `EXECUTE store('${drawn.number}', ${order}); COMMIT` : 'COMMIT')
    },
  }
}
