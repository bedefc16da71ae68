// Needs: databases, stacks
// Work that fails while its statements are under way, in each driver and framework for Node. The drill `careless` has the cases that
// all languages share.
import { AsyncLocalStorage, AsyncResource } from 'node:async_hooks'
import { type Connector, checkDatabase } from '@tranca/client'
import { FaultProxy } from '@tranca/testbed/erp/careless/fault-proxy'
import { MariaDb } from '@tranca/testbed/mariadb'
import { Postgres } from '@tranca/testbed/postgres'
import { freePorts } from '@tranca/tool/free-ports'
import { until } from '@tranca/tool/until'
import knex from 'knex'
import { Sequelize } from 'sequelize'
import t, { type Test } from 'tap'
import type { Foreign } from '../../src/database/shape.ts'
import { buildApplications, fail, openErp, type Stack, startCluster } from './stack-site.ts'

t.setTimeout(600_000)

type Server = Postgres | MariaDb
type Application = Pick<Stack, 'numbers' | 'pool' | 'raw' | 'close'> & Partial<Stack>
type Open = (tranca: Connector, address: Foreign) => Promise<Application>

const [applications, cluster, postgres, mariadb] = await Promise.all([
  buildApplications('--noCheck'),
  startCluster(),
  Postgres.open(),
  MariaDb.open(),
])
t.teardown(() => Promise.all([postgres.close(), mariadb.close(), cluster.close()]))

/** It leaves a busy machine time for a draw. */
const TIMEOUT_MS = 1_500
const charge = (id: number) => `UPDATE customer SET debt = debt + 1 WHERE id = ${id}`
const insert = (number: string) => `INSERT INTO bill VALUES ('${number}', 1)`
const context = new AsyncLocalStorage<Map<string, unknown>>()
Sequelize.useCLS({
  get: (key: string) => context.getStore()?.get(key),
  set: (key: string, value: unknown) => context.getStore()?.set(key, value),
  run: (work: (store: unknown) => void) => context.run(new Map(), work, undefined),
  bind: (work: unknown) => work,
})

function othersOn(server: Server): Record<string, Open> {
  const numbersOf = async (tranca: Connector, pool: object) => ({
    pool,
    numbers: (await tranca.numbers(pool)) as Stack['numbers'],
  })
  return {
    async 'the driver'(tranca, address) {
      const pool = server.pool(address)
      return {
        ...(await numbersOf(tranca, pool)),
        raw: (own: Foreign, sql) => own.query(sql),
        close: () => pool.end(),
      }
    },
    async Knex(tranca, connection) {
      const postProcessResponse = (data: unknown) => ({ data })
      const db = knex({ client: server === postgres ? 'pg' : 'mysql2', connection, postProcessResponse })
      return {
        ...(await numbersOf(tranca, db)),
        raw: (trx: Foreign, sql) => trx.raw(sql),
        nested: (trx: Foreign, work) => trx.transaction(work),
        close: () => db.destroy(),
      }
    },
    async Sequelize(tranca, { host, port, user, password, database, ...dialectOptions }) {
      const dialect = server === postgres ? 'postgres' : 'mysql'
      const db = new Sequelize(database, user, password, {
        host,
        port,
        dialect,
        dialectOptions,
        logging: false,
      })
      return {
        ...(await numbersOf(tranca, db)),
        raw: (_, sql) => db.query(sql),
        nested: (transaction: Foreign, work) => db.transaction({ transaction }, work),
        close: () => db.close(),
      }
    },
  }
}

async function openShop(t: Test, server: Server, open: Open, settings = {}) {
  const { tranca, address, sequence, settled } = await openErp(t, server, cluster)
  const direct: Foreign = server.pool({ database: address.database })
  const rival = await (server === postgres ? direct.connect() : direct.getConnection())
  let stack: Application | undefined
  t.teardown(async () => {
    stack?.numbers.close()
    await rival.query('ROLLBACK')
    rival.release()
    await Promise.all([stack?.close(), direct.end()])
  })
  const rows = async (sql: string): Promise<object[]> => {
    const result = await direct.query(sql)
    return result.rows ?? result[0]
  }
  await rows('CREATE TABLE customer (id int PRIMARY KEY, debt int NOT NULL)')
  // Without a key, only Tranca keeps a number from a second bill.
  await rows('CREATE TABLE bill (number varchar(9), payer int)')
  await rows(`INSERT INTO customer VALUES ${Array.from({ length: 30 }, (_, id) => `(${id}, 0)`)}`)
  stack = await open(tranca, { ...address, ...settings })
  const { numbers, raw } = stack
  const inTwoCalls = async (handle: object, number: string) => {
    await raw(handle, charge(1))
    await raw(handle, insert(number))
  }
  const { bill = inTwoCalls } = stack
  const waiting = (ms: number) =>
    server === postgres
      ? `SELECT 1 FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock' AND query_start < now() - interval '${ms} ms'`
      : `SELECT 1 FROM information_schema.processlist WHERE db = DATABASE() AND info LIKE 'UPDATE%' AND time >= ${ms && ms / 1000 + 1}`
  const whenWaiting = (ms = 0) => until('a statement waits', async () => (await rows(waiting(ms))).length > 0)
  // The larger transaction wins a deadlock.
  for (const sql of ['BEGIN', charge(1), 'UPDATE customer SET debt = 1 WHERE id > 9']) await rival.query(sql)
  return {
    ...stack,
    ...{ sequence, rival, whenWaiting },
    bill: async (handle: object, number: string) => bill(handle, number),
    unlock: (ms = 0) => whenWaiting(ms).then(() => rival.query('COMMIT')),
    /** The number has returned, and only the next bill has it. */
    async mustBeUndone() {
      t.equal((await settled())[1], 1, 'the number has returned')
      await numbers.transaction(async (handle, draw) => bill(handle, (await draw(sequence)).text))
      t.same(await rows('SELECT number FROM bill'), [{ number: '01' }])
    },
  }
}

type Shop = Awaited<ReturnType<typeof openShop>>

/** Work that gives up, as at a deadline, while its write waits for a lock. `tasks` gets what outlives it. */
async function giveUp(shop: Shop, write: Promise<unknown>, tasks: Promise<unknown>[]): Promise<never> {
  tasks.push(Promise.allSettled([write]))
  await shop.whenWaiting()
  tasks.push(shop.unlock())
  return fail()
}

for (const [engine, server] of Object.entries({ postgresql: postgres, mariadb })) {
  for (const [name, open] of Object.entries<Open>({ ...applications.stacks[engine], ...othersOn(server) })) {
    const play = (
      title: string,
      act: (t: Test, shop: Shop, tasks: Promise<unknown>[]) => Promise<unknown>,
      settings = {},
    ) =>
      t.test(`${name} on ${engine}: ${title}`, async (t) => {
        const shop = await openShop(t, server, open, settings)
        const tasks: Promise<unknown>[] = []
        await act(t, shop, tasks)
        await Promise.all(tasks)
        await shop.mustBeUndone()
      })

    // TypeORM's own `initialize` fails without the database.
    if (name !== 'TypeORM')
      await t.test(`${name} on ${engine}: a start while the database is down`, async (t) => {
        const { tranca, address, sequence, settled } = await openErp(t, server, cluster)
        const [port] = await freePorts(1)
        const patience = name === 'Prisma' && server === mariadb && { acquireTimeout: TIMEOUT_MS }
        // During its back-off, postgres.js repeats its last error without trying to connect.
        const eagerness = name.endsWith('postgres.js') && { backoff: 0 }
        const { numbers, raw, close } = await open(tranca, { ...address, port, ...patience, ...eagerness })
        t.teardown(close)
        t.teardown(() => numbers.close())
        const store = () =>
          numbers.transaction(async (handle, draw) =>
            raw(handle, `INSERT INTO invoice VALUES ('${(await draw(sequence)).text}')`),
          )
        await t.rejects(store(), { code: 'database', message: /^the database cannot be reached: \S/ })
        const proxy = await FaultProxy.open(server.address, port)
        t.teardown(() => proxy.close())
        await store()
        t.strictSame(await settled(), ['01', 0])
      })

    await play('a deadline of the program', async (t, shop, tasks) => {
      let late = async (): Promise<unknown> => undefined
      const work = shop.numbers.transaction(async (handle, draw) => {
        const { text } = await draw(shop.sequence)
        late = AsyncResource.bind(() => shop.bill(handle, text))
        return giveUp(shop, late(), tasks)
      })
      await t.rejects(work, RangeError)
      await t.rejects(late())
      t.equal((await shop.sequence.get()).free, 1, 'the number returns before the call does')
    })

    if (name === 'Prisma')
      await play('its time-out in a nested write', (t, shop, tasks) => {
        tasks.push(shop.unlock(TIMEOUT_MS))
        const work = shop.numbers.transaction(
          async (handle, draw) => shop.bill(handle, (await draw(shop.sequence)).text),
          { timeout: TIMEOUT_MS },
        )
        return t.rejects(work, { code: 'transactionLost', message: /expired transaction/ })
      })

    if (name === 'Prisma 8')
      await play('its time-out while a write waits', (t, shop, tasks) => {
        tasks.push(shop.unlock(TIMEOUT_MS))
        const work = shop.numbers.transaction(
          async (handle, draw) => shop.bill(handle, (await draw(shop.sequence)).text),
          { timeout: TIMEOUT_MS },
        )
        return t.rejects(work, { code: /TRANSACTION_TIME/ })
      })

    if (name === 'Prisma') {
      await play('its time-out in a transaction of the program', async (t, shop, tasks) => {
        tasks.push(shop.unlock(TIMEOUT_MS))
        const work = async (handle: object) =>
          shop.bill(handle, (await shop.numbers.draw(handle, shop.sequence)).text)
        await t.rejects((shop.pool as Foreign).$extends({}).$transaction(work, { timeout: TIMEOUT_MS }), {
          code: 'P2028',
          meta: { timeout: TIMEOUT_MS },
        })
        // The program settles nothing, so the number returns as that of a killed holder does.
      })

      await play('a savepoint that fails in a nested write', (t, shop, tasks) =>
        shop.numbers.transaction(async (handle, draw) => {
          let late = async (): Promise<unknown> => undefined
          const work = shop.nested!(handle, async (inner) => {
            const { text } = await draw(shop.sequence)
            late = () => shop.bill(inner, text)
            return giveUp(shop, late(), tasks)
          })
          await t.rejects(work, RangeError)
          await t.rejects(late(), { message: /its transaction has ended/ })
        }),
      )
    }

    if (name !== 'the driver')
      await play('a nested transaction that nobody awaited', (t, shop, tasks) => {
        const work = shop.numbers.transaction(async (handle, draw) => {
          const { text } = await draw(shop.sequence)
          return giveUp(
            shop,
            shop.nested!(handle, (inner) => shop.bill(inner, text)),
            tasks,
          )
        })
        return t.rejects(work, RangeError)
      })

    if (server === postgres && !name.endsWith('postgres.js'))
      await play(
        'the time-out of pg drops the ROLLBACK',
        (t, shop, tasks) => {
          tasks.push(shop.unlock(1_500))
          const work = shop.numbers.transaction(async (handle, draw) => {
            await shop.raw(handle, insert((await draw(shop.sequence)).text))
            await shop.raw(handle, charge(1))
          })
          return t.rejects(work, { message: /timeout|Failed query: UPDATE/ })
        },
        { query_timeout: 500 },
      )

    if (server === mariadb)
      await play('a statement waits behind the victim of a deadlock', (t, shop, tasks) => {
        const work = shop.numbers.transaction(async (handle, draw) => {
          const { text } = await draw(shop.sequence)
          const send = async (sql: string) => shop.raw(handle, sql)
          await send(charge(2))
          const victim = send(charge(1))
          await shop.whenWaiting()
          tasks.push(Promise.allSettled([send(insert(text))]))
          tasks.push(shop.rival.query(charge(2)).then(() => shop.rival.query('COMMIT')))
          await victim
        })
        return t.rejects(work)
      })

    const money = (digits: string | null) => ({ cents: Number(digits) * 100 })
    const parsers: Record<number, (text: string) => unknown> = {
      1700: money,
      20: (text) => ({ toString: () => text }),
    }
    const typeCast = (field: Foreign, next: () => unknown) =>
      field.type === 'NEWDECIMAL' ? money(field.string()) : next()
    const ofRows =
      server === postgres
        ? [{ types: { getTypeParser: (oid: number) => parsers[oid] ?? String } }]
        : [{ typeCast }, { typeCast: false }, { nestTables: true }, { rowsAsArray: true }]
    // The others set these options themselves, or cannot start with them.
    for (const settings of ['the driver', 'Knex', 'Kysely'].includes(name) ? ofRows : [])
      await play(
        `the setting ${Object.keys(settings)}`,
        async (t, shop) => {
          await shop.rival.query('COMMIT')
          t.equal(await checkDatabase(shop.pool, () => undefined), true)
          await t.rejects(
            shop.numbers.transaction((_, draw) => draw(shop.sequence).then(fail)),
            RangeError,
          )
        },
        settings,
      )
  }
}
