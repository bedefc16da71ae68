// Needs: databases
// Servers on which a client must not write, or cannot: replicas, a read-only window, a user who lacks a right.
import { connect } from '@tranca/client'
import { dialects } from '@tranca/client/internal'
import { startDevCluster } from '@tranca/dev-cluster'
import { MariaDb } from '@tranca/testbed/mariadb'
import { Postgres } from '@tranca/testbed/postgres'
import { until } from '@tranca/tool/until'
import t, { type Test } from 'tap'

const spec = { kind: 'gapless', digits: 'decimal', width: 6, start: '000001' } as const
const ROWS = 'SELECT counter, serial_no FROM tranca_numbers ORDER BY 1, 2'
const REPLICA = { code: 'databaseCopied', message: /is a replica or read-only/ }
const cluster = await startDevCluster({ directory: t.testdir(), members: 1, ports: 'free' })
t.teardown(() => cluster.close())

/** Its background work is off, so each row comes from a call of the test. */
async function openErp(t: Test, namespace: string, pool: { end(): Promise<void> }) {
  const session = await connect({ addresses: cluster.addresses, namespace, ttlMs: 600_000 })
  t.teardown(() => session.close().then(() => pool.end()))
  const numbers = await session.numbers(pool)
  numbers.close()
  const sequence = session.owner('u').sequence('nf', { spec })
  return {
    session,
    numbers,
    sequence,
    post: (first = 'SELECT 1') =>
      numbers.transaction(async (connection, draw) => {
        await (connection as { query(sql: string): Promise<unknown> }).query(first)
        return (await draw(sequence)).value
      }),
    view: async () => (await session.request({ op: 'sequence.databases', namespace })).databases[0]!,
  }
}

const largestOf = (name: string, collation: string) =>
  `SELECT ${dialects.find((one) => one.name === name)!.largest} AS largest FROM ` +
  `(SELECT '99AA' COLLATE ${collation} AS serial_no UNION ALL SELECT '99AC' COLLATE ${collation}) numbers`

await t.test('MariaDB or MySQL', async (t) => {
  const [primary, replica] = (await Promise.all(
    [1, 2].map((id) => MariaDb.open({ 'server-id': id, 'log-bin': 'changes' })),
  )) as [MariaDb, MariaDb]
  t.teardown(() => Promise.all([primary.close(), replica.close()]))
  const source = process.env.TRANCA_MYSQLD === undefined ? 'MASTER' : 'SOURCE'
  const [log] = (await primary.query<{ Log_name: string; File_size: number }>('SHOW BINARY LOGS')).slice(-1)
  const { host, port, user, password } = primary.address
  const options = Object.entries({
    host,
    port,
    user,
    password,
    log_file: log!.Log_name,
    log_pos: Number(log!.File_size),
  }).map(([name, value]) => `${source}_${name} = ${JSON.stringify(value)}`)
  await replica.query(
    `CHANGE ${source === 'MASTER' ? 'MASTER TO' : 'REPLICATION SOURCE TO GET_SOURCE_PUBLIC_KEY = 1,'} ${options.join(', ')}`,
  )
  await replica.query('START REPLICA')
  const erp = await openErp(t, 'maria', primary.pool({}))
  await erp.post()
  t.match((await erp.view()).checkedBy?.server, new RegExp(`/${port} \\(erp\\)$`))
  const rows = await primary.query(ROWS)
  await until(
    'the replica has all rows',
    async () => (await replica.query(ROWS).catch(() => [])).length === rows.length,
  )

  await t.rejects(openErp(t, 'maria', replica.pool({})), REPLICA, 'a writable replica')
  const direct = replica.pool({})
  const connection = await direct.getConnection()
  const other = erp.session.owner('u').sequence('other', { spec })
  for (const end of ['ROLLBACK', 'COMMIT']) {
    await connection.query('BEGIN')
    await erp.numbers.draw(connection, other)
    await connection.query(end)
    const servers = await replica.query("SELECT 1 FROM tranca_numbers WHERE counter = '#server'")
    t.equal(servers.length, end === 'COMMIT' ? 2 : 1, `the recorded servers after a ${end} there`)
  }
  await connection.query(
    "DELETE FROM tranca_numbers WHERE counter LIKE 'other%' OR (counter = '#server' AND aborted > 0)",
  )
  connection.release()
  await direct.end()
  await replica.query('STOP REPLICA')
  await replica.query('SET GLOBAL read_only = 1')
  await t.rejects(openErp(t, 'maria', replica.pool({})), REPLICA, 'a read-only one that is paused')
  t.strictSame(await replica.query(ROWS), rows)
  await primary.query('SET GLOBAL read_only = 1')
  await openErp(t, 'maria', primary.pool({}))
  t.strictSame(await primary.query(ROWS), rows, 'the old primary opens, and gets no mark')
  await replica.query('SET GLOBAL read_only = 0')
  t.equal(
    await (await openErp(t, 'maria', replica.pool({}))).post(),
    '000002',
    'the promoted one needs no statement',
  )
  t.strictSame(await primary.query(largestOf('mariadb', 'utf8mb4_danish_ci')), [{ largest: '99AC' }])
})

await t.test('PostgreSQL', async (t) => {
  const [primary, subscriber] = await Promise.all([
    Postgres.open({ settings: { wal_level: 'logical', fsync: 'off' } }),
    Postgres.open(),
  ])
  t.teardown(() => Promise.all([primary.close(), subscriber.close()]))
  const erp = await openErp(t, 'pg', primary.pool({ max: 1 }))
  await erp.post('SET default_transaction_read_only = on')
  for (let tries = 0; tries < 3; tries++) await t.rejects(erp.post(), { code: '25006' })
  t.equal(await erp.post('SET TRANSACTION READ WRITE'), '000002', 'refused numbers have returned')

  const { host, port, user, password, database } = primary.address
  await primary.query('CREATE PUBLICATION erp FOR ALL TABLES')
  await subscriber.query(dialects[0]!.createTable)
  await subscriber.query(
    `CREATE SUBSCRIPTION erp CONNECTION 'host=${host} port=${port} user=${user} password=${password} dbname=${database}' PUBLICATION erp`,
  )
  const rows = await primary.query(ROWS)
  await until(
    'the subscriber has all rows',
    async () => (await subscriber.query(ROWS)).length === rows.length,
  )
  await t.rejects(openErp(t, 'pg', subscriber.pool({})), REPLICA)
  t.strictSame(await subscriber.query(ROWS), rows)
  t.strictSame(await primary.query(largestOf('postgresql', '"da-x-icu"')), [{ largest: '99AC' }])

  await t.test('a program ends while its rolled back number waits for the table', async (t) => {
    const pool = primary.pool({ max: 1 })
    const ending = await openErp(t, 'ending', pool)
    await ending.post()
    const connection = await pool.connect()
    await connection.query('BEGIN')
    const number = await ending.numbers.draw(connection, ending.sequence)
    await connection.query('ROLLBACK')
    number.settleLater({ committed: false })
    await ending.session.close()
    connection.release()
    await primary.query(`DELETE FROM tranca_numbers WHERE counter LIKE 'nf%' OR counter LIKE '#mark%'`)
    const next = await openErp(t, 'ending', primary.pool({}))
    await next.numbers.settleDoubts()
    t.equal(await next.post(), number.value)
  })
})
