// Needs: dotnet, java, python, databases
// The clients in other languages, with a table that is copied, changes its server, and goes back in time.
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import { connect as openSession } from '@tranca/client'
import { dialects } from '@tranca/client/internal'
import { until } from '@tranca/tool/until'
import t, { type Test } from 'tap'
import { Site } from '../src/erp/careless/site.ts'
import { Driver } from '../src/erp/drivers/driver.ts'
import type { DriverName } from '../src/erp/drivers/programs.ts'
import type { Step } from '../src/erp/drivers/protocol.ts'
import { Postgres } from '../src/postgres.ts'

const clients: readonly DriverName[] = ['dotnet', 'advpl']
const allClients: readonly DriverName[] = [...clients, 'java', 'python', 'typescript']

t.setTimeout(600_000)

const site = await Site.open(t.testdir(), new AbortController().signal)
t.teardown(() => site.close())
const [first, second] = await Promise.all([Postgres.open(), Postgres.open()])
t.teardown(() => Promise.all([first.close(), second.close()]).then(() => undefined))

const wait = (what: string, look: () => Promise<boolean>) =>
  until(what, look, { pollMs: 100, timeoutMs: 90_000 })

t.jobs = 8
for (const client of clients) t.test(client, (t) => examine(t, client))
for (const client of [...clients, 'java', 'python'] as const)
  t.test(`${client} during maintenance`, (t) => maintain(t, client))
t.test('a server that hides its timeline', async (t) => {
  const primary = await site.cluster.openPostgres()
  const erps = []
  for (const client of allClients) {
    const erp = await openErp(t, client, `${client}_hidden`, [primary])
    const { database } = erp
    await primary.query(`ALTER USER ${database} NOSUPERUSER; ALTER DATABASE ${database} OWNER TO ${database}`)
    await primary.query('REVOKE EXECUTE ON FUNCTION pg_current_wal_lsn FROM PUBLIC', database)
    const running = await erp.start(primary)
    await running.started
    await erp.abandon()
    await wait('a number returns on the same server', async () => (await erp.stateOf('000001')) === 'free')
    await running.stop()
    await erp.abandon()
    erps.push(erp)
  }
  const standby = await primary.openStandby()
  t.teardown(() => standby.close())
  await primary.crash()
  await standby.query('SELECT pg_promote()')
  for (const erp of erps) {
    const running = await erp.start(standby)
    await running.started
    await wait('the doubt is held', async () => (await erp.missing()).includes('000001?'))
    t.equal(await erp.post(running), '000002', erp.database)
    await running.stop()
  }
})

t.test('a cut-over while the subscription runs', async (t) => {
  const settings = { wal_level: 'logical', wal_retrieve_retry_interval: 50, fsync: 'off' }
  const [old, next] = [
    await site.cluster.openPostgres({ settings }),
    await site.cluster.openPostgres({ settings }),
  ]
  for (const client of allClients) await cutOver(t, client, old, next)
})

async function cutOver(t: Test, client: DriverName, old: Postgres, next: Postgres): Promise<void> {
  const erp = await openErp(t, client, `${client}_cut`, [old, next])
  const { database } = erp
  const running = await erp.start(old)
  await running.started
  const { host, port, user, password } = old.address
  const source = `host=${host} port=${port} user=${user} password=${password} dbname=${database}`
  await old.query('CREATE PUBLICATION erp FOR ALL TABLES', database)
  await next.query(dialects[0]!.createTable, database)
  await next.query(`CREATE SUBSCRIPTION erp CONNECTION '${source}' PUBLICATION erp`, database)
  await wait('the subscriber has the table', async () => (await erp.serversOf(next)) === 1)
  erp.cut()
  erp.failOver(next)
  // A pool may first hand out the connections that the switch has broken.
  await wait(
    'a document is rolled back',
    async () => (await erp.drawn(running, [['draw'], ['fail']])) === 'failed',
  )
  t.equal(await erp.serversOf(next), 1, `${client}: a rollback leaves it a replica`)
  await wait('a document is stored', async () => (await erp.post(running)) !== 'driver')
  t.equal(await erp.serversOf(next), 2)
  await wait('the rollback is settled', async () => /free|confirmed/.test(await erp.stateOf('000001')))
  await running.stop()
  const starting = await erp.start(next)
  t.strictSame([await starting.started, await erp.missing()], [{}, []])
  await starting.stop()
  await next.query('DROP SUBSCRIPTION erp', database)
}

t.test('a short run gets the number of a run that has crashed', async (t) => {
  // AdvPL has a job that settles.
  for (const client of allClients.filter((one) => one !== 'advpl')) {
    const erp = await openErp(t, client, `${client}_short`, [first])
    for (const expected of ['000001', '000002']) {
      const run = await erp.start(first)
      await run.started
      t.equal(await erp.post(run), expected, client)
      await run.stop()
      await erp.abandon()
    }
  }
})

async function examine(t: Test, client: DriverName): Promise<void> {
  const erp = await openErp(t, client)
  const { database, drawn, post, stateOf, start } = erp
  let running = await start(first)
  t.strictSame(await running.started, {})
  t.equal(await post(running), '000001')

  await erp.copy(first, second)
  t.equal(await post(running), '000002')
  const refusal = { error: 'databaseCopied', message: /tranca sequence copy --from/ }
  t.match(await (await start(second, true)).started, refusal, 'a copy on another server is refused')
  await second.query("DELETE FROM tranca_numbers WHERE counter = '#server'", database)
  const inPlace = await (await start(second, true)).started
  t.match(inPlace, refusal, 'and so is one that has the place of its original')
  t.notMatch(inPlace.message, /DELETE/)

  await erp.copy(first, second)
  erp.failOver(second)
  t.equal(await post(running), '000003', 'a running program follows a failover')
  await wait('the new server is recorded', async () => (await erp.serversOf(second)) === 2)

  await wait('the number is confirmed', async () => (await stateOf('000003')) === 'confirmed')
  await running.stop()
  await erp.copy(second, first)
  const own = 'SELECT CAST(system_identifier AS text) FROM pg_control_system()'
  await first.query(`DELETE FROM tranca_numbers WHERE counter = '#server' AND serial_no = (${own})`, database)
  running = await start(first)
  t.strictSame(await running.started, {}, 'and so does one that starts')
  t.equal(await erp.serversOf(first), 2)
  t.strictSame(await erp.missing(), [])

  const doomed = await start(first)
  await doomed.started
  await erp.copy(first, second)
  t.equal(await post(running), '000004')
  const gate = first.pool({ database, max: 1, idleTimeoutMillis: 0 })
  t.teardown(() => gate.end())
  await gate.query('SELECT pg_advisory_lock(1)')
  const stall: Step[] = [['draw'], ['sql', 'SELECT pg_advisory_xact_lock_shared(1)'], ['fail']]
  void drawn(doomed, stall)
  await wait('a number is open', async () => /reserved|inDoubt/.test(await stateOf('000005')))
  const rolledBack = drawn(running, stall)
  await wait('another one is open', async () => /reserved|inDoubt/.test(await stateOf('000006')))
  erp.failOver(second)
  t.equal(await post(running), '000007', 'new documents go on')
  await wait('the loss is named', async () => (await erp.missing()).includes('000004'))
  await doomed.kill()
  await gate.query('SELECT pg_advisory_unlock(1)')
  t.equal(await rolledBack, 'failed')
  await wait('the doubt is held', async () => (await erp.missing()).includes('000005?'))
  await wait('a holder returns what it has not committed', async () => (await stateOf('000006')) === 'free')
  t.strictSame(await erp.missing(), ['000004', '000005?'])
  t.strictSame([await post(running), await post(running)], ['000006', '000008'])
}

async function maintain(t: Test, client: DriverName): Promise<void> {
  const erp = await openErp(t, client, `${client}_maintained`)
  const { database, drawn, post, stateOf, start } = erp
  let running = await start(first)
  await running.started
  t.equal(await post(running), '000001')
  const gate = first.pool({ database, max: 1, idleTimeoutMillis: 0 })
  t.teardown(() => gate.end())
  await gate.query('SELECT pg_advisory_lock(1)')
  const broken = drawn(running, [['draw'], ['sql', 'SELECT pg_advisory_xact_lock(1)']])
  const waiting = `SELECT 1 FROM pg_stat_activity WHERE datname = '${database}' AND wait_event = 'advisory'`
  await wait('a number is open', async () => (await first.query(waiting)).length > 0)
  erp.cut()
  t.equal(await broken, 'driver')
  await running.stop()
  await gate.query('SELECT pg_advisory_unlock(1)')
  await erp.copy(first, second)
  await second.query("DELETE FROM tranca_numbers WHERE counter = '#server'", database)
  running = await start(second)
  t.strictSame(await running.started, {})
  await wait(
    'the number of a program that ended during the switchover returns',
    async () => (await stateOf('000002')) === 'free',
  )

  const migration = [
    "UPDATE tranca_numbers SET reservation = reservation + 1 WHERE counter = '#database'",
    "ALTER TABLE tranca_numbers ADD CONSTRAINT no_marks CHECK (counter NOT LIKE '#%') NOT VALID",
  ]
  await second.query(migration.join(';'), database)
  t.equal(await post(running), '000002')
  await wait('the cluster knows why the checks fail', async () => {
    const { databases } = await site.cluster.admin.request({ op: 'sequence.databases', namespace: database })
    return databases.some(({ unchecked }) => unchecked?.failure.includes('no_marks'))
  })
  erp.cut()
  await erp.copy(second, first)
  erp.failOver(first)
  await wait(
    'a running program follows a table with a new id',
    async () => (await erp.serversOf(first)) === 2,
  )
  t.strictSame(await erp.missing(), [])
}

/** One database on both servers, and an address that leads to one of them. */
async function openErp(t: Test, client: DriverName, database: string = client, servers = [first, second]) {
  const { admin } = site.cluster
  const namespace = database
  for (const server of servers) await server.query(`CREATE DATABASE ${database}`)
  for (const server of servers)
    await server.query(`CREATE USER ${database} SUPERUSER PASSWORD '${first.address.password}'`)
  await site.cluster.tranca(
    'sequence',
    'configure',
    'nf',
    '--kind',
    'gapless',
    '--width',
    '6',
    '-n',
    namespace,
  )
  let active: Postgres | undefined = first
  const sockets: Socket[] = []
  const relay = createServer({ noDelay: true }, (near) => {
    if (active === undefined) return void near.destroy()
    const far = connect({ host: active.address.host, port: active.address.port, noDelay: true })
    sockets.push(near, far)
    near.on('error', () => far.destroy()).pipe(far)
    far.on('error', () => near.destroy()).pipe(near)
  })
  await once(relay.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => void relay.close())
  let acts = 0
  const drawn = async (driver: Driver, steps: readonly Step[]) => {
    const sequence = { name: 'nf', company: '', width: 6 }
    const { error, numbers } = await driver.play({ id: ++acts, form: 'transaction', sequence, steps })
    return error ?? numbers?.join()
  }
  return {
    database,
    drawn,
    post: (driver: Driver) => drawn(driver, [['draw']]),
    /** Leaves a number without a row, as a program does that dies in its transaction. */
    async abandon() {
      const {
        addresses,
        credentials: { ca, cert, key },
      } = site.cluster
      const tls = { ca: readFileSync(ca), cert: readFileSync(cert), key: readFileSync(key) }
      const session = await openSession({ addresses, namespace, tls })
      const { databases } = await admin.request({ op: 'sequence.databases', namespace })
      await session.owner('u').sequence('nf').reserve({ database: databases[0]!.database })
      await session.close()
    },
    /** Ends all connections, and takes no new one. */
    cut() {
      active = undefined
      for (const socket of sockets.splice(0)) socket.destroy()
    },
    /** The drivers that speak HTTP open a new connection for each use. */
    failOver(server: Postgres) {
      active = server
    },
    /** A program at the common address, which then leads to this server; or one that is connected directly. */
    async start(server: Postgres, isDirect = false) {
      if (!isDirect) active = server
      const env = {
        ...site.env,
        TRANCA_NAMESPACE: namespace,
        ERP_WORKER: client,
        ERP_TTL_MS: '60000',
        ERP_ENGINE: 'postgresql',
        ERP_HOST: server.address.host,
        ERP_PORT: String((isDirect ? server.address : (relay.address() as AddressInfo)).port),
        ERP_USER: database,
        ERP_PASSWORD: first.address.password,
        ERP_DATABASE: database,
        ERP_POOL: '4',
      }
      const driver = new Driver(await site.programOf(client), env, join(site.directory, `${database}.log`))
      t.teardown(() => driver.kill())
      return driver
    },
    async copy(from: Postgres, to: Postgres) {
      const rows = JSON.stringify(await from.query('SELECT * FROM tranca_numbers', database))
      await to.query('DROP TABLE IF EXISTS tranca_numbers', database)
      await to.query(dialects[0]!.createTable, database)
      const copied = `json_populate_recordset(NULL::tranca_numbers, '${rows}')`
      await to.query(`INSERT INTO tranca_numbers SELECT * FROM ${copied}`, database)
    },
    serversOf: async (server: Postgres) =>
      (
        await server.query(
          "SELECT DISTINCT serial_no FROM tranca_numbers WHERE counter = '#server'",
          database,
        )
      ).length,
    async stateOf(value: string) {
      const counter = { namespace, name: 'nf', scope: { company: '', branch: '' } }
      return (await admin.request({ op: 'sequence.lookup', ...counter, value })).state
    },
    async missing() {
      const { databases } = await admin.request({ op: 'sequence.databases', namespace })
      return databases[0]!.missing.map(
        ({ from, to, inDoubt }) => `${from}${to === from ? '' : `..${to}`}${inDoubt ? '?' : ''}`,
      )
    },
  }
}
