import { setTimeout as delay } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { PeerError } from '@tranca/testbed/peers/errors'
import { limits } from '@tranca/testbed/peers/limits'
import type { Peer } from '@tranca/testbed/peers/peer'
import { Postgres } from '@tranca/testbed/postgres'
import { readTls, type TlsFiles } from '@tranca/testbed/tls'
import { CREATE_DOCUMENTS } from './documents.ts'

const TABLES = `CREATE TABLE counter (name text PRIMARY KEY, value bigint NOT NULL);
  INSERT INTO counter VALUES ('invoice', 0);
  CREATE SEQUENCE invoice_number;
  CREATE TABLE locks (name text PRIMARY KEY, owner text NOT NULL);
  ${CREATE_DOCUMENTS}`

const settings = { fsync: 'on', synchronous_standby_names: '*', max_connections: limits.postgresConnections }

/** What an ERP team would pick: its database. A COMMIT waits until the primary and one standby have it on disk. */
export const postgres: Peer = {
  name: 'postgres',
  needsPackages: true,
  works: {
    lock: 'INSERT into a lock table, and DELETE; nothing frees the lock of a dead client',
    advisory:
      'an advisory lock and its release; they are only in the memory of the primary, so no failover keeps them',
    gapless: 'one UPDATE of a counter row, committed at once',
    document: 'BEGIN, UPDATE of a counter row, INSERT, COMMIT; Tranca writes to the same database',
    'document-20ms': 'the same, with 20 ms between the number and the INSERT',
  },
  limit: {
    name: 'nextval',
    works: {
      document: 'BEGIN, SELECT nextval, INSERT, COMMIT; each rollback and crash leaves a gap',
      'document-20ms': 'the same, with 20 ms between the number and the INSERT',
    },
    env: { LOAD_SERIES: 'nextval' },
  },
  build: async () => [process.execPath, fileURLToPath(new URL('load-main.js', import.meta.url))],
  start: async (_directory, signal, tls) => {
    const primary = await Postgres.open({ settings, tls })
    let standby: Postgres | undefined
    const close = async (): Promise<void> => {
      await standby?.close()
      await primary.close()
    }
    try {
      standby = await primary.openStandby()
      await untilSynchronous(primary, signal)
      await primary.query(TABLES)
      const [shown] = await primary.query<{ server_version: string }>('SHOW server_version')
      const database = { ...primary.address, ...(tls && { ssl: { ca: readTls(tls)!.ca } }) }
      const addresses = `${database.host}:${database.port}`
      return {
        version: shown!.server_version.split(' ')[0]!,
        settings: 'a primary and a synchronous standby',
        addresses,
        fastAddresses: async () => addresses,
        database,
        env: { LOAD_DATABASE: JSON.stringify(database), LOAD_URL: urlOf(primary, tls) },
        pids: async () => (await Promise.all([primary, standby!].map(pidsOf))).flat(),
        close,
      }
    } catch (error) {
      await close()
      throw error
    }
  },
}

/** As libpq and JDBC take it. */
function urlOf(
  { address: { host, port, database, user, password } }: Postgres,
  tls: TlsFiles | undefined,
): string {
  const secure = tls ? { sslmode: 'verify-ca', sslrootcert: tls.ca } : { sslmode: 'disable' }
  const settings = Object.entries({ user, password, ...secure })
  return `postgresql://${host}:${port}/${database}?${settings.map(([name, value]) => `${name}=${encodeURIComponent(value)}`).join('&')}`
}

/** Without the processes that may end during a round. */
async function pidsOf(server: Postgres): Promise<number[]> {
  const lasting = "pid <> pg_backend_pid() AND backend_type <> 'autovacuum worker'"
  const rows = await server.query<{ pid: number }>(`SELECT pid FROM pg_stat_activity WHERE ${lasting}`)
  return rows.map(({ pid }) => pid)
}

async function untilSynchronous(primary: Postgres, signal: AbortSignal): Promise<void> {
  for (const endMs = performance.now() + limits.startTimeoutMs; performance.now() < endMs;) {
    const rows = await primary.query("SELECT 1 FROM pg_stat_replication WHERE sync_state = 'sync'")
    if (rows.length > 0) return
    await delay(limits.pollMs, undefined, { signal })
  }
  throw new PeerError(`the standby is not synchronous after ${limits.startTimeoutMs} ms`)
}
