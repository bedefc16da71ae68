// Needs: databases
// Emergency mode with a small pool, on each engine at the isolation levels that it has.
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Connector, type Transport } from '@tranca/client'
import { tcpTransport } from '@tranca/client/internal'
import { startDevCluster } from '@tranca/dev-cluster'
import { dayOf, formatKeyFile, generateKeyPair, signKey } from '@tranca/license-key'
import { MariaDb } from '@tranca/testbed/mariadb'
import { Postgres } from '@tranca/testbed/postgres'
import { until } from '@tranca/tool/until'
import t from 'tap'

t.setTimeout(600_000)

const USERS = 4
const spec = { kind: 'gapless', digits: 'decimal', width: 6, start: '000001' } as const
const folder = t.testdir()
const [postgres, mariadb, cluster] = await Promise.all([
  Postgres.open(),
  MariaDb.open(),
  startDevCluster({ directory: join(folder, 'cluster'), members: 1, ports: 'free' }),
])
t.teardown(() => Promise.all([postgres.close(), mariadb.close(), cluster.close()]))
const vendor = generateKeyPair()
const wallMs = () => Date.parse('2031-03-01T12:00:00Z')
const today = { installationId: 'example-1', day: dayOf(wallMs(), 0), utcOffsetMinutes: 0 }
const key = formatKeyFile(
  signKey({ format: 1, kind: 'emergency', serial: 2, number: 1, ...today }, vendor.privateKeyPem),
)

interface Connection {
  query(sql: string): Promise<unknown>
}

async function openErp(server: Postgres | MariaDb, level: string) {
  const database = `erp_${server.address.port}_${level.replace(' ', '_').toLowerCase()}`
  await server.query(`CREATE DATABASE ${database}`)
  await server.query('CREATE TABLE invoice (number varchar(9))', database)
  const pool =
    server instanceof Postgres
      ? server.pool({ database, max: USERS })
      : server.pool({ database, connectionLimit: USERS })
  if ('pool' in pool)
    pool.pool.on('connection', (one) => one.query(`SET SESSION TRANSACTION ISOLATION LEVEL ${level}`))
  const wires = new Set<() => void>()
  let isCut = false
  const transport: Transport = {
    dial(address, handlers) {
      if (isCut) return { write: () => undefined, backlog: 0, close: () => undefined }
      const wire = tcpTransport.dial(address, handlers)
      wires.add(() => Object.assign(wire, { write: () => undefined }))
      return wire
    },
  }
  mkdirSync(join(folder, database))
  const file = join(folder, database, 'today.key.json')
  const { installationId } = today
  const times = { afterMs: 4_000, lookMs: 200, wallMs }
  const erp = new Connector({
    ...{ addresses: cluster.addresses, namespace: database, transport, ttlMs: 4_000 },
    emergency: {
      vendorPublicKey: vendor.publicKeyPem,
      installationId,
      file,
      ...times,
      database: { pool, sequences: ['nf'] },
    },
  })
  const numbers = await erp.numbers(pool)
  const nf = erp.owner('ana').sequence('nf', { spec })
  return {
    erp,
    numbers,
    nf,
    pool,
    giveKey: () => writeFileSync(file, key),
    cut: () => {
      isCut = true
      for (const silence of wires) silence()
    },
    heal: () => {
      isCut = false
    },
    post: ({ isLocked = false, begun = async () => {}, stored = async () => {} } = {}) =>
      numbers.transaction(async (handle, draw) => {
        const connection = handle as Connection
        // At REPEATABLE READ, this takes the snapshot.
        await connection.query('SELECT count(*) FROM invoice')
        await begun()
        if (isLocked) for (const _ of [1, 2]) await draw.lock('stock')
        await connection.query(`INSERT INTO invoice VALUES ('${(await draw(nf)).text}')`)
        await stored()
      }),
    invoices: async () =>
      (await server.query<{ number: string }>('SELECT number FROM invoice ORDER BY 1', database)).map(
        ({ number }) => Number(number),
      ),
    /** Leaves the row of a lock, as a program does that has ended its transaction before it takes the lock. */
    commitLock: (name: string) => {
      const key = createHash('sha256').update(`${database}\0${name}`).digest('hex')
      return server.query(`INSERT INTO tranca_locks VALUES ('${key}')`, database)
    },
    unsettled: async () => (await server.query('SELECT 1 FROM tranca_unsettled', database)).length,
  }
}

const times = (count: number, work: () => Promise<unknown>) =>
  Promise.all(Array.from({ length: count }, work))
const upTo = (last: number) => Array.from({ length: last }, (_, at) => at + 1)

t.jobs = 4
for (const [server, level] of [
  [postgres, 'READ COMMITTED'],
  [mariadb, 'READ UNCOMMITTED'],
  [mariadb, 'READ COMMITTED'],
  [mariadb, 'REPEATABLE READ'],
] as const) {
  t.test(`${server.constructor.name} at ${level}`, async (t) => {
    const { erp, numbers, nf, pool, post, invoices, commitLock, unsettled, cut, heal, giveKey } =
      await openErp(server, level)
    t.teardown(() => erp.close().then(() => pool.end()))
    await post({ isLocked: true })
    if (server === postgres) await commitLock('stock')
    await times(23, () => post({ isLocked: true }))
    t.strictSame(await invoices(), upTo(24), 'those who wait for one lock do not fail each other')

    cut()
    await once(erp, 'noEmergency')
    let holders = 0
    await times(USERS, () => post({ begun: async () => void (++holders === USERS && heal()) }))
    t.strictSame(await invoices(), upTo(28), 'users who hold the whole pool go on when the cluster is back')

    giveKey()
    cut()
    await once(erp, 'emergencyBegan')
    await times(24, () => post())
    t.strictSame(await invoices(), upTo(52), 'emergency draws do not fail each other')

    const connection = await ('pool' in pool ? pool.getConnection() : pool.connect())
    const own: Connection = connection
    try {
      await t.rejects(numbers.draw(own, nf), { code: 'notInTransaction' })
      await own.query('BEGIN')
      const one = await numbers.draw(own, nf)
      const more = await numbers.drawMany(own, nf, 2)
      t.strictSame(
        [one, ...more.numbers].map(({ value }) => Number(value)),
        [53, 54, 55],
      )
      t.ok(one.isEmergency)
      await one.verify()
      await own.query('ROLLBACK')
      await t.rejects(more.verify(), { code: 'transactionLost' })
      t.equal(await one.settle({ committed: false }), 'returned')
    } finally {
      connection.release()
    }
    await numbers.transaction(async (_, draw) => {
      const nearEnd = erp.owner('ana').sequence('nf', { branch: '02', seedIfAbsent: '999997' })
      await t.rejects(draw.many(nearEnd, 3), { code: 'overflow' })
      t.strictSame(
        (await draw.many(nearEnd, 2)).map(({ text }) => text),
        ['999998', '999999'],
        'all or none',
      )
      await t.rejects(draw(erp.owner('ana').sequence('unlisted')), { code: 'emergencyOnly' })
      t.match(await draw('nf', { branch: '03' }), { text: '000001', isEmergency: true }, 'by name')
      await t.rejects(draw('unlisted'), { code: 'emergencyOnly' })
    })

    const stored = async () => {
      heal()
      await once(erp, 'emergencyEnded')
      throw new RangeError('the user gave up')
    }
    await t.rejects(post({ stored }), RangeError)
    await post()
    t.strictSame(await invoices(), upTo(53), 'an open emergency number is not settled as used')
    // After an outage, the client reports to the cluster which numbers it has issued by itself. A transaction that is
    // still open with one such number can delay the reports for other sequences too. Those reports then finish in the
    // background, so wait for them.
    await until('the report of all emergency numbers', async () => (await unsettled()) === 0)
  })
}
