// Needs: postgres
// `session.numbers` of the TypeScript client, with a real member and a real PostgreSQL.
import { connect, openAdmin, type Query, type Session } from '@tranca/client'
import { systemClock } from '@tranca/client/internal'
import { startDevCluster } from '@tranca/dev-cluster'
import { Postgres } from '@tranca/testbed/postgres'
import { until } from '@tranca/tool/until'
import pg from 'pg'
import t, { type Test } from 'tap'

t.setTimeout(600_000)

const spec = { kind: 'gapless', digits: 'decimal', width: 6, start: '000001' } as const
const postgres = await Postgres.open()
t.teardown(() => postgres.close())
const cluster = await startDevCluster({ directory: t.testdir(), members: 1, ports: 'free' })
t.teardown(() => cluster.close())
let made = 0

/** A new database with an invoice table that has no unique key, and a new namespace. */
async function openErp(t: Test, namespace = `erp${made + 1}`) {
  made += 1
  const database = `erp${made}`
  await postgres.query(`CREATE DATABASE ${database}`)
  const pool = postgres.pool({ database, max: 4 })
  await pool.query('CREATE TABLE invoice (number text)')
  const ends: (() => unknown)[] = [() => pool.end()]
  t.teardown(async () => {
    for (const end of ends.reverse()) await end()
  })
  const session = async (more = {}): Promise<Session> => {
    const opened = await connect({ addresses: cluster.addresses, namespace, ttlMs: 600_000, ...more })
    ends.push(() => opened.close())
    return opened
  }
  /** A process of the ERP. Its background is off, so that the test says when doubts are settled. */
  const server = async (more = {}) => {
    const opened = await session(more)
    const errors: unknown[] = []
    const numbers = await opened.numbers({
      query: (sql) => pool.query(sql),
      onError: (error) => errors.push(error),
    })
    numbers.close()
    const connection = new pg.Client({ ...postgres.address, database })
    connection.on('error', () => undefined)
    await connection.connect()
    ends.push(() => connection.end())
    const query = (sql: string) => connection.query(sql)
    const sequence = opened.owner('u').sequence('nf', { spec })
    const insert = (text: string) => query(`INSERT INTO invoice VALUES ('${text}')`)
    const post = (through: Query = query) =>
      numbers.transaction(through, async (draw) => {
        const { text } = await draw(sequence)
        await insert(text)
        return text
      })
    return { session: opened, numbers, query, sequence, insert, post, errors }
  }
  const invoices = async () =>
    (await pool.query('SELECT number FROM invoice ORDER BY 1')).rows.map((row) => row.number)
  return { pool, session, server, invoices, namespace }
}

/** What is not settled. */
async function openOf({ sequence }: { sequence: ReturnType<ReturnType<Session['owner']>['sequence']> }) {
  const { reserved, inDoubt, free } = await sequence.get()
  return { reserved: reserved.length, inDoubt, free }
}
const NOTHING = { reserved: 0, inDoubt: 0, free: 0 }

for (const [step, isCommitted] of [
  ['INSERT', false],
  ['SELECT', false],
  ['COMMIT', false],
  ['SELECT COUNT', true],
] as const) {
  await t.test(`a process dies before ${step}`, async (t) => {
    const erp = await openErp(t)
    const [dying, living] = [await erp.server(), await erp.server()]
    let hasDrawn = false
    const query: Query = async (sql) => {
      hasDrawn ||= sql.startsWith('INSERT')
      if (hasDrawn && sql.startsWith(step)) {
        await dying.session.close()
        await dying.query('SELECT pg_terminate_backend(pg_backend_pid())')
      }
      return dying.query(sql)
    }
    const result = await dying.post(query).catch(() => 'failed')
    t.equal(result, isCommitted ? '000001' : 'failed')
    t.equal(await living.post(), '000002', 'work goes on meanwhile')
    t.equal(await living.numbers.settleDoubts(), 0)
    await living.post()
    t.strictSame(await erp.invoices(), isCommitted ? ['000001', '000002', '000003'] : ['000001', '000002'])
    t.strictSame(await openOf(living), NOTHING)
  })
}

await t.test('a frozen transaction keeps its number, and holds up no other doubt', async (t) => {
  const erp = await openErp(t)
  const [frozen, living] = [await erp.server(), await erp.server()]
  await frozen.query('BEGIN')
  const number = await frozen.numbers.draw(frozen.query, frozen.sequence)
  await frozen.sequence.reserve({ database: frozen.numbers.database })
  await frozen.session.close()
  t.equal(await living.numbers.settleDoubts(), 1)
  t.equal(await living.post(), '000002')
  await frozen.insert(number.text)
  await frozen.query('COMMIT')
  t.equal(await number.settle(), 'pending')
  t.equal(await living.numbers.settleDoubts(), 0)
  t.strictSame([await erp.invoices(), await openOf(living)], [['000001', '000002'], NOTHING])
})

await t.test('a process that wakes up late is shut out', async (t) => {
  const erp = await openErp(t)
  const [late, living] = [await erp.server(), await erp.server()]
  let isAsleep = true
  const query: Query = async (sql) => {
    if (sql.startsWith('INSERT') && isAsleep) {
      isAsleep = false
      await late.session.owner('u').release()
      await living.numbers.settleDoubts()
      t.equal(await living.post(), '000001')
    }
    return late.query(sql)
  }
  t.equal(await late.post(query), '000002')
  t.strictSame([await erp.invoices(), await openOf(living), late.errors], [['000001', '000002'], NOTHING, []])
})

await t.test('settle says "confirmed" only to the transaction that committed the number', async (t) => {
  const erp = await openErp(t)
  const [first, second] = [await erp.server(), await erp.server()]
  await first.query('BEGIN')
  const number = await first.numbers.draw(first.query, first.sequence)
  await first.query('ROLLBACK')
  await first.session.owner('u').release()
  await second.numbers.settleDoubts()
  t.equal(await second.post(), number.text)
  t.equal(await number.settle(), 'returned')
})

await t.test('savepoints, swallowed errors and draws that nobody waits for', async (t) => {
  const erp = await openErp(t)
  const server = await erp.server()
  const { numbers, query, sequence, insert } = server
  await numbers.transaction(query, async (draw) => {
    await query('SAVEPOINT first')
    await insert((await draw(sequence)).text)
    await query('ROLLBACK TO first')
    await insert((await draw(sequence)).text)
  })
  const swallowing = numbers.transaction(query, async (draw) => {
    await insert((await draw(sequence)).text)
    await query('SELECT 1 / 0').catch(() => undefined) // PostgreSQL would turn the COMMIT into a rollback.
  })
  await t.rejects(swallowing, { code: 'transactionLost' })
  const failing = numbers.transaction(query, async (draw) => {
    await Promise.all([draw(sequence), Promise.reject(new Error('no stock'))])
  })
  await t.rejects(failing, { message: 'no stock' })
  const escaped = await numbers.transaction(query, async (draw) => draw)
  await t.rejects(escaped(sequence), { code: 'invalid' })
  t.equal(await server.post(), '000001')
  t.strictSame([await erp.invoices(), await openOf(server)], [['000001', '000002'], NOTHING])
  const tombstones = await erp.pool.query('SELECT 1 FROM tranca_numbers WHERE aborted > 0')
  t.equal(tombstones.rowCount, 0, 'a transaction that has ended needs none')
})

await t.test('more transactions than connections all end', async (t) => {
  const erp = await openErp(t)
  const { numbers, sequence } = await erp.server()
  const post = async () => {
    const connection = await erp.pool.connect()
    await numbers.transaction(
      (sql) => connection.query(sql),
      async (draw) => {
        await connection.query('INSERT INTO invoice VALUES ($1)', [(await draw(sequence)).text])
      },
    )
    connection.release()
  }
  await Promise.all(Array.from({ length: 40 }, post))
  t.strictSame(
    (await erp.invoices()).map(Number),
    Array.from({ length: 40 }, (_, at) => at + 1),
  )
})

await t.test(
  'processes that start at once agree on the id, and another database settles nothing',
  async (t) => {
    const erp = await openErp(t)
    const servers = await Promise.all([erp.server(), erp.server(), erp.server(), erp.server()])
    t.equal(new Set(servers.map(({ numbers }) => numbers.database)).size, 1)
    const other = await (await openErp(t, erp.namespace)).server()
    await servers[0].sequence.reserve({ database: servers[0].numbers.database })
    await servers[0].session.close()
    t.equal(await other.numbers.settleDoubts(), 0)
    t.strictSame(await openOf(other), { ...NOTHING, inDoubt: 1 })
  },
)

await t.test('the background settles without a call', async (t) => {
  const erp = await openErp(t)
  const dying = await erp.server()
  const living = await erp.session()
  await living.numbers({ query: (sql) => erp.pool.query(sql) })
  const admin = openAdmin(cluster.addresses)
  t.teardown(() => admin.close())
  const fromRevision = (await admin.request({ op: 'status' })).status.revision
  await dying.sequence.reserve({ database: dying.numbers.database })
  await dying.session.close()
  for await (const { value } of admin.watch({
    namespace: erp.namespace,
    kinds: ['sequence.returned'],
    fromRevision,
  })) {
    t.equal(value, '000001')
    break
  }
})

await t.test('a number that the table has is passed over', async (t) => {
  const erp = await openErp(t)
  const server = await erp.server()
  await server.post()
  await erp.pool.query(`INSERT INTO tranca_numbers SELECT counter, '00000' || n, 1, 0, 0
    FROM tranca_numbers, generate_series(2, 4) n WHERE serial_no = '000001'`)
  t.equal(await server.post(), '000005')
  t.strictSame(await openOf(server), NOTHING)
})

await t.test('pruning keeps new rows, tombstones and the largest number', async (t) => {
  const erp = await openErp(t)
  let aheadMs = 0
  const server = await erp.server({
    clock: { ...systemClock, now: () => systemClock.now() + aheadMs },
    ttlMs: 600_000,
  })
  for (let count = 0; count < 4; count++) await server.post()
  await erp.pool.query(`UPDATE tranca_numbers SET reserved_ms = 1 WHERE serial_no IN ('000001', '000002', '000004');
    INSERT INTO tranca_numbers SELECT counter, serial_no, 9, 9, 1 FROM tranca_numbers WHERE serial_no = '000001'`)
  // An hour passes in steps that the session survives.
  for (; aheadMs <= 3_900_000; aheadMs += 300_000) await server.numbers.settleDoubts()
  const { rows } = await erp.pool.query(
    "SELECT serial_no || ' ' || aborted AS row FROM tranca_numbers WHERE reservation > 0",
  )
  t.strictSame(rows.map(({ row }) => row).sort(), ['# 0', '000001 9', '000003 0', '000004 0'])
})

await t.test('a program that reuses numbers does not stall, and the cluster warns', async (t) => {
  const erp = await openErp(t)
  await erp.pool.query('CREATE UNIQUE INDEX ON invoice (number)')
  const [dying, living] = [await erp.server(), await erp.server()]
  await dying.insert((await dying.sequence.reserve({ reuse: true })).text)
  await dying.session.close()
  let failures = 0
  for (let order = 0; order < 50; order++) {
    const number = await living.sequence.reserve()
    const isStored = await living.insert(number.text).then(
      () => true,
      () => false,
    )
    if (!isStored) failures += 1
    await (isStored ? number.confirm() : number.rollback())
  }
  t.ok(failures >= 3 && failures <= 20, `${failures} have failed`)
  const admin = openAdmin(cluster.addresses)
  t.teardown(() => admin.close())
  const { sequences } = await admin.request({ op: 'sequence.list', namespace: living.session.namespace })
  t.strictSame([sequences[0]!.passedOver, sequences[0]!.inDoubt], [{ count: 1, value: '000001' }, 0])
})

await t.test(
  'numbers in doubt are found with a padded branch, and with the prefix of their range',
  async (t) => {
    const erp = await openErp(t)
    const session = await erp.session()
    const sequence = session.owner('u').sequence('nf', { company: '01', branch: '01  ', spec })
    await sequence.define({ ...spec, utcOffsetMinutes: -180 })
    const ranges = [
      { prefix: 'B', from: '000201', to: '000300', validFrom: '2020-01-01', validUntil: '2999-01-01' },
    ]
    const { scope } = sequence
    await session.request({
      op: 'sequence.authorize',
      owner: 'u',
      name: 'nf',
      scope,
      ranges,
      reason: 'resolution 18764',
    })
    await (await sequence.reserve()).depart('key')
    const found = await sequence.inDoubt()
    t.strictSame(
      found.map(({ text }) => text),
      ['B000201'],
    )
    await found[0]!.confirm()
  },
)

/** A process with the pool of `pg`. Its clock stands still, so no confirmation is sent because of its age. */
async function busyServer(erp: Awaited<ReturnType<typeof openErp>>, pool = erp.pool) {
  const sent: string[] = []
  const nowMs = systemClock.now()
  const session = await erp.session({ clock: { ...systemClock, now: () => nowMs } })
  const numbers = await session.numbers(pool)
  numbers.close()
  const sequence = session.owner('u').sequence('nf', { spec })
  const post = (more: (connection: pg.PoolClient) => Promise<unknown> = async () => undefined) =>
    numbers.transaction(async (connection, draw) => {
      const { text } = await draw(sequence)
      await more(connection)
      return text
    })
  pool.on('connect', (client) => {
    const query = client.query.bind(client) as (...all: unknown[]) => never
    client.query = (statement: string | { text: string }, ...rest: unknown[]) => {
      sent.push((typeof statement === 'string' ? statement : statement.text).split(' ')[0]!)
      return query(statement, ...rest)
    }
  })
  return { session, numbers, sequence, post, sent }
}

await t.test('the next draw carries a confirmation; other requests and the end send it', async (t) => {
  const erp = await openErp(t)
  const [busy, other] = [await busyServer(erp), await erp.server()]
  const reserved = async () => (await other.sequence.get()).reserved.map(({ value }) => value)
  for (let count = 0; count < 3; count++) await busy.post()
  t.strictSame(await reserved(), ['000003'])
  t.strictSame(await openOf(busy), NOTHING, 'the session reads its own confirmations')
  await busy.post()
  await busy.session.owner('u').release()
  t.strictSame(await openOf(other), NOTHING)
  await Promise.all([busy.post(), busy.post()])
  t.not((await reserved()).length, 0)
  await busy.session.close()
  t.strictSame(await openOf(other), NOTHING)
})

await t.test('the form with a callback has confirmed its number when it returns', async (t) => {
  const erp = await openErp(t)
  const [busy, other] = [await busyServer(erp), await erp.server()]
  for (let count = 0; count < 3; count++) {
    await busy.numbers.transaction(other.query, (draw) => draw(busy.sequence))
    t.strictSame(await openOf(other), NOTHING)
  }
})

await t.test('a confirmation that dies with its session is taken from the table', async (t) => {
  const erp = await openErp(t)
  const [busy, other] = [await busyServer(erp), await erp.server()]
  await busy.post()
  await busy.post()
  await other.session.request({ op: 'session.end', session: busy.session.id, reason: 'it has crashed' })
  t.strictSame(await openOf(other), { ...NOTHING, inDoubt: 1 })
  await other.numbers.settleDoubts()
  t.equal(await other.post(), '000003')
  t.strictSame(await openOf(other), NOTHING)
})

await t.test('on a known connection a number costs one statement, and every guard holds', async (t) => {
  const erp = await openErp(t)
  const pool = postgres.pool({ ...erp.pool.options, password: postgres.address.password, max: 1 })
  const server = await busyServer(erp, pool)
  const { numbers, sequence, post, sent } = server
  await pool.connect().then((first) => first.release(true))
  await post()
  sent.length = 0
  await post()
  t.strictSame(sent, ['BEGIN', 'INSERT', 'COMMIT'])
  await numbers.transaction(async (connection, draw) => {
    await connection.query('SAVEPOINT first')
    await draw(sequence)
    await connection.query('ROLLBACK TO first')
  })
  t.strictSame(await openOf(server), { ...NOTHING, free: 1 })
  const swallowing = post((connection) => connection.query('SELECT 1 / 0').catch(() => undefined))
  await t.rejects(swallowing, { code: 'transactionLost' })
  await pool.query('CREATE TABLE late (id int UNIQUE DEFERRABLE INITIALLY DEFERRED)')
  await t.rejects(
    post((connection) => connection.query('INSERT INTO late VALUES (1), (1)')),
    { code: '23505' },
  )
  await pool.query('DISCARD ALL')
  t.equal(await post(), '000003')
  const restarted = post((connection) =>
    connection.query("ROLLBACK; BEGIN; INSERT INTO invoice VALUES ('4')"),
  )
  await t.rejects(restarted, { code: 'transactionLost' })
  t.strictSame([await erp.invoices(), await openOf(server)], [[], { ...NOTHING, inDoubt: 1 }])
  await pool.end()
})

await t.test('a partitioned table works', async (t) => {
  const erp = await openErp(t)
  await erp.server()
  await erp.pool.query(`ALTER TABLE tranca_numbers RENAME TO plain;
    CREATE TABLE tranca_numbers (LIKE plain INCLUDING ALL) PARTITION BY LIST (counter);
    ALTER TABLE tranca_numbers ATTACH PARTITION plain DEFAULT`)
  const server = await busyServer(erp)
  t.strictSame(
    [await server.post(), await server.post(), await openOf(server)],
    ['000001', '000002', NOTHING],
  )
})

await t.test('a wrong `query` is named', async (t) => {
  const erp = await openErp(t)
  const session = await erp.session()
  const query: Query = (sql) => erp.pool.query(sql)
  const numbers = await session.numbers({ query })
  await t.rejects(
    numbers.transaction(query, async () => undefined),
    { message: /^query: it is the one that session.numbers got/ },
  )
  const pair: Query = async (sql) => [(await erp.pool.query(sql)).rows, []]
  await t.rejects(session.numbers({ query: pair }), {
    message: /^query: its result for a SELECT has another form/,
  })
  const denied: Query = () => Promise.reject(new Error('permission denied'))
  await t.rejects(session.numbers({ query: denied }), {
    code: 'database',
    message: /cannot be read or created: permission denied/,
  })
})

await t.test('a program starts while its database is down or silent, and only its draws fail', async (t) => {
  const erp = await openErp(t)
  const session = await erp.session()
  const refused = Object.assign(new Error('connect ECONNREFUSED'), { code: 'ECONNREFUSED' })
  const errors: unknown[] = []
  let statementsLeft = 0
  const query: Query = (sql) => (statementsLeft-- > 0 ? erp.pool.query(sql) : Promise.reject(refused))
  const silence = Promise.withResolvers<void>()
  const [down, silent] = await Promise.all([
    session.numbers({ query, onError: (error) => errors.push(error) }),
    session.numbers({ query: (sql) => silence.promise.then(() => erp.pool.query(sql)), onError: () => {} }),
  ])
  t.match(errors[0], { code: 'database', message: /cannot be reached: connect ECONNREFUSED/, cause: refused })
  t.equal(await session.owner('u').withLock('order', () => 'locked'), 'locked')
  await t.rejects(down.draw(query, 'nf'), { code: 'database' })
  await t.rejects(down.drawMany(query, 'nf', 2), { code: 'database' })

  down.close()
  for (const count of [1, 2, 4]) {
    statementsLeft = count
    await t.rejects(
      down.settleDoubts(),
      { message: /cannot be reached/ },
      `it fails after ${count} statements`,
    )
  }
  statementsLeft = Number.POSITIVE_INFINITY
  silence.resolve()
  t.strictSame([await down.settleDoubts(), await silent.settleDoubts()], [0, 0])
  silent.close()
  t.ok(down.database > 0)
  t.equal(down.database, silent.database)

  statementsLeft = 0
  const idle = await session.numbers({ query, onError: () => {} })
  statementsLeft = Number.POSITIVE_INFINITY
  await until('it opens in the background', async () => idle.database === down.database, {
    timeoutMs: 60_000,
  })
  idle.close()

  const misspelled = postgres.pool({ database: 'misspelled' })
  await t.rejects(session.numbers(misspelled), { code: '3D000' }, 'waiting would not cure this')
  await misspelled.end()
})
