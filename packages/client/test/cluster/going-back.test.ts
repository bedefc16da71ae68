// Needs: databases, postgres14
// A database that goes back in time or changes its server, with a real standby of PostgreSQL and two servers of MariaDB.

import { connect } from '@tranca/client'
import { startDevCluster } from '@tranca/dev-cluster'
import { condaFolder } from '@tranca/testbed/conda'
import { MariaDb } from '@tranca/testbed/mariadb'
import { Postgres } from '@tranca/testbed/postgres'
import { until } from '@tranca/tool/until'
import t, { type Test } from 'tap'

t.setTimeout(300_000)

const spec = { kind: 'gapless', digits: 'decimal', width: 6, start: '000001' } as const
const cluster = await startDevCluster({ directory: t.testdir(), members: 1, ports: 'free' })
t.teardown(() => cluster.close())

interface Connection {
  query(sql: string): Promise<unknown>
  release(): void
}

/** A program whose pool reaches the server that `take` names at the moment. */
async function openErp(t: Test, namespace: string, take: () => Promise<Connection>) {
  const session = await connect({ addresses: cluster.addresses, namespace, ttlMs: 600_000 })
  t.teardown(() => session.close())
  const on = (connection: Connection) => async (sql: string) => {
    const result = await connection.query(sql)
    return Array.isArray(result) ? result[0] : result
  }
  const lent = async <T>(work: (query: ReturnType<typeof on>) => Promise<T>): Promise<T> => {
    const connection = await take()
    return work(on(connection)).finally(() => connection.release())
  }
  const open = () => session.numbers({ query: (sql) => lent((query) => query(sql)) })
  const numbers = await open()
  numbers.close()
  const sequence = session.owner('u').sequence('nf', { spec })
  const commitUndone = () =>
    lent(async (query) => {
      await query('BEGIN')
      await query('SAVEPOINT before_draw')
      const number = await numbers.draw(query, sequence)
      await query('ROLLBACK TO SAVEPOINT before_draw')
      await query('COMMIT')
      return number
    })
  const commit = (verifies = true) =>
    lent(async (query) => {
      await query('BEGIN')
      const number = await numbers.draw(query, sequence)
      if (verifies) await number.verify()
      await query('COMMIT')
      return number
    })
  return {
    ...{ session, numbers, open, commit, commitUndone },
    post: async () => {
      const number = await commit()
      await number.settle({ committed: true })
      return number.value
    },
    missing: async () => {
      const { databases } = await session.request({ op: 'sequence.databases', namespace })
      return databases[0]!.missing.map(({ from, to, inDoubt }) => `${from}..${to}${inDoubt ? '?' : ''}`)
    },
  }
}

await t.test('PostgreSQL: a standby that lacks commits takes over', async (t) => {
  const primary = await Postgres.open()
  t.teardown(() => primary.close())
  let pool = primary.pool({ max: 3 })
  const erp = await openErp(t, 'pg', () => pool.connect())
  await erp.post()
  const standby = await primary.openStandby()
  t.teardown(() => standby.close())
  await standby.stop()
  await erp.post()
  const [seen, unknown] = [await erp.commit(), await erp.commit()]
  await erp.commit()
  await pool.end()
  await primary.crash()
  await standby.start()
  await standby.query('SELECT pg_promote()')
  pool = standby.pool({ max: 3 })
  t.equal(await erp.post(), '000006')
  t.equal(await seen.settle({ committed: true }), 'confirmed')
  t.equal(await unknown.settle(), 'pending')
  await erp.session.owner('u').release()
  await erp.numbers.settleDoubts()
  t.strictSame(await erp.missing(), ['000002..000003', '000004..000005?'])
  t.equal(await erp.post(), '000007')
  const timelines = await standby.query('SELECT LEFT(pg_walfile_name(pg_current_wal_lsn()), 8) AS id')
  t.strictSame(timelines, [{ id: '00000002' }])
  await pool.end()
})

await t.test('PostgreSQL: a reported COMMIT is the only write that is lost', (t) => loseCommit(t, 'only'))
await t.test('PostgreSQL 14: a reported COMMIT is the only write that is lost', async (t) =>
  loseCommit(t, 'only14', await condaFolder('postgres14', new AbortController().signal)),
)

async function loseCommit(t: Test, namespace: string, programs?: string): Promise<void> {
  const primary = await Postgres.open({ programs })
  t.teardown(() => primary.close())
  const poolOf = (server: Postgres, options = '') =>
    server.pool({ max: 1, options }).on('error', () => undefined)
  let pool = poolOf(primary)
  const erp = await openErp(t, namespace, () => pool.connect())
  const mustStayInDoubt = async (server: Postgres, number: Awaited<ReturnType<typeof erp.commit>>) => {
    pool = poolOf(server)
    // A caller whose pool gives no connection in time is answered by its own report.
    await pool.query('SELECT 1')
    t.strictSame(await server.query(`SELECT 1 FROM tranca_numbers WHERE serial_no = '${number.value}'`), [])
    t.equal(await number.settle({ committed: true }), 'pending')
    const sequence = erp.session.owner('u').sequence('nf')
    await until('the doubt', async () =>
      (await sequence.inDoubt()).some(({ value }) => value === number.value),
    )
    await erp.numbers.settleDoubts()
    t.equal(Number(await erp.post()), Number(number.value) + 1)
  }

  const undone = await erp.commitUndone()
  t.equal(await undone.settle({ committed: true }), 'returned', 'without a crash, a missing row was undone')
  t.equal(await erp.post(), undone.value)

  // One process of the server dies. The start time and the timeline stay.
  await pool.end()
  pool = poolOf(primary, '-c synchronous_commit=off')
  const writer = "SELECT pid FROM pg_stat_activity WHERE backend_type = 'walwriter'"
  const { pid } = (await primary.query<{ pid: number }>(writer))[0]!
  await primary.query('CHECKPOINT')
  process.kill(pid, 'SIGSTOP')
  const unwritten = await erp.commit(false).finally(() => process.kill(pid, 'SIGKILL'))
  await pool.end()
  await until(
    'the recovery',
    async () => (await primary.query(`${writer} AND pid <> ${pid}`).catch(() => [])).length > 0,
  )
  await mustStayInDoubt(primary, unwritten)

  const standby = await primary.openStandby()
  t.teardown(() => standby.close())
  await standby.stop()
  const unsent = await erp.commit(false)
  await pool.end()
  await primary.crash()
  await standby.start()
  await standby.query('SELECT pg_promote()')
  await mustStayInDoubt(standby, unsent)
  await pool.end()
}

await t.test('MariaDB: another server needs no statement, and a copy is refused', async (t) => {
  const servers = await Promise.all([MariaDb.open(), MariaDb.open()])
  for (const server of servers) await server.query('CREATE DATABASE books')
  const pools = servers.map((server) => server.pool({ database: 'books', connectionLimit: 3 }))
  t.teardown(async () => {
    await Promise.all(pools.map((pool) => pool.end()))
    await Promise.all(servers.map((server) => server.close()))
  })
  const copy = async () => {
    const [made] = await servers[0].query<Record<string, string>>('SHOW CREATE TABLE tranca_numbers', 'books')
    const rows = await servers[0].query<object>('SELECT * FROM tranca_numbers', 'books')
    await pools[1]!.query('DROP TABLE IF EXISTS tranca_numbers')
    await pools[1]!.query(made!['Create Table']!)
    await pools[1]!.query('INSERT INTO tranca_numbers VALUES ?', [rows.map(Object.values)])
  }
  let active = 0
  const erp = await openErp(t, 'maria', () => pools[active]!.getConnection())
  await copy()
  await erp.post()
  const refusal = { code: 'databaseCopied', message: /tranca sequence copy/ }
  await t.rejects(
    openErp(t, 'maria', () => pools[1]!.getConnection()),
    refusal,
  )
  await copy()
  active = 1
  t.equal(await erp.post(), '000002', 'a running program follows')
  ;(await erp.open()).close()
  t.equal(await erp.post(), '000003', 'and one that starts is admitted')
  t.strictSame(await erp.missing(), [])
})
