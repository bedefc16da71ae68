// Needs: postgres
import { LoadProgram } from '@tranca/testbed/peers/load-program'
import type { PeerWork } from '@tranca/testbed/peers/peer'
import { makePeerTls } from '@tranca/testbed/tls'
import pg from 'pg'
import t from 'tap'
import { checkDocuments } from '../src/guide/run.ts'
import { CREATE_INVOICES } from '../src/guide/ways/way.ts'
import { NAMESPACE, startTarget } from '../src/measure/cluster.ts'
import type { Job } from '../src/measure/job.ts'
import { Load, LoadPool, type Measured } from '../src/measure/load.ts'
import { postgres } from '../src/peers/postgres/postgres.ts'

const home = t.testdir({})
const { signal } = new AbortController()
const servers = await postgres.start(home, signal, await makePeerTls(home))
const database = new pg.Client(servers.database)
await database.connect()
t.teardown(async () => {
  await database.end()
  await servers.close()
})
const row = async (sql: string) => (await database.query(sql)).rows[0]

await t.test('a COMMIT waits for the disk and for a standby, over TLS', async (t) => {
  const standby = 'SELECT sync_state, ssl FROM pg_stat_replication JOIN pg_stat_ssl USING (pid)'
  t.strictSame(await row(standby), { sync_state: 'sync', ssl: true })
  t.strictSame(await row('SHOW fsync'), { fsync: 'on' })
  t.strictSame(await row('SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()'), { ssl: true })
})

await t.test('its clients do each work, and leave no lock', async (t) => {
  const command = await postgres.build(home, signal)
  for (const work of Object.keys(postgres.works) as PeerWork[]) {
    const program = await LoadProgram.open(
      command,
      { addresses: servers.addresses, work, clients: 2 },
      servers.env,
    )
    const { latency } = await program.run({ warmMs: 0, recordMs: 1_000 }).finally(() => program.close())
    t.ok(latency.count > 0, work)
  }
  t.strictSame(await row('SELECT count(*)::int FROM locks'), { count: 0 })
})

await t.test('its limit takes the numbers from a sequence', async (t) => {
  const program = await LoadProgram.open(
    await postgres.build(home, signal),
    { addresses: servers.addresses, work: 'document', clients: 2 },
    { ...servers.env, ...postgres.limit!.env },
  )
  await program.run({ warmMs: 0, recordMs: 300 }).finally(() => program.close())
  t.strictSame(
    await row("SELECT max(number) AS last FROM invoice WHERE series = 'nextval'"),
    await row('SELECT last_value AS last FROM invoice_number'),
  )
})

await t.test("Tranca's documents go into the same table, without a gap", async (t) => {
  const target = await startTarget({ home, isLicensed: false, members: 1, signal })
  const pool = new LoadPool(1)
  t.teardown(async () => {
    pool.kill()
    await target.close()
  })
  const post = async (job: Omit<Job, 'work'>): Promise<Measured> => {
    const { addresses, tls } = target
    const load = await Load.open(
      { work: 'document', ...job },
      { addresses, tls, namespace: NAMESPACE, database: servers.database, pool },
    )
    return load.run({ warmMs: 0, recordMs: 200, look: () => undefined }).finally(() => load.close())
  }
  const alone = await post({ clients: 3, shape: 'connections' })
  const shared = await post({ clients: 8, shape: 'servers' })
  const own = await post({ clients: 8, shape: 'servers', ownsTransaction: true })
  t.ok(own.operations > 0, "the program's own transaction stores documents")
  const drawn = 'SELECT last_value::int AS last FROM invoice_number'
  const before = await row(drawn)
  const limit = await post({ clients: 8, shape: 'servers', usesNextval: true })
  t.ok((await row(drawn)).last >= before.last + limit.operations, 'nextval works in the same shape')
  t.strictSame([shared.load.processes, limit.load.processes], [2, 2])
  const operations = alone.operations + shared.operations + own.operations
  const { count, last } = await row(
    "SELECT count(*)::int, max(number)::int AS last FROM invoice WHERE series = 'tranca'",
  )
  t.ok(count >= operations && operations > 0)
  t.equal(last, count)
})

await t.test("the check of the guide's documents finds a gap, a double and a lost document", async (t) => {
  await database.query('CREATE DATABASE checked')
  const config = { ...servers.database, database: 'checked' }
  const checked = new pg.Client(config)
  await checked.connect()
  t.teardown(() => checked.end())
  await checked.query(CREATE_INVOICES)
  const check = async (numbers: readonly number[]): Promise<void> => {
    await checked.query('TRUNCATE invoice')
    const insert =
      "INSERT INTO invoice SELECT number, at, '01', at FROM unnest($1::text[]) WITH ORDINALITY AS given (number, at)"
    await checked.query(insert, [numbers])
    await checkDocuments(config, 3)
  }
  await t.resolves(check([2, 1, 3]))
  await t.rejects(check([1, 2, 4]), { message: '3 documents have 3 numbers from 1 to 4, expected 1 to 3' })
  await t.rejects(check([1, 3, 3]), { message: '3 documents have 2 numbers from 1 to 3, expected 1 to 3' })
  await t.rejects(check([1, 2]), { message: '2 documents have 2 numbers from 1 to 2, expected 1 to 3' })
})
