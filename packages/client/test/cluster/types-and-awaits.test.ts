// Needs: databases
// The application's converters for types, and work that returns before its statements have ended.
import { Connector, checkDatabase, type Numbers } from '@tranca/client'
import { startDevCluster } from '@tranca/dev-cluster'
import { MariaDb } from '@tranca/testbed/mariadb'
import { Postgres } from '@tranca/testbed/postgres'
import knex from 'knex'
import { Sequelize } from 'sequelize'
import t, { type Test } from 'tap'
import type { Foreign } from '../../src/database/shape.ts'

t.setTimeout(600_000)

const spec = { kind: 'gapless', digits: 'decimal', width: 2, start: '01' } as const
const [postgres, mariadb, cluster] = await Promise.all([
  Postgres.open(),
  MariaDb.open(),
  startDevCluster({ directory: t.testdir(), members: 1, ports: 'free' }),
])
t.teardown(() => Promise.all([postgres.close(), mariadb.close(), cluster.close()]))

type Server = Postgres | MariaDb
interface Stack {
  readonly pool: object
  raw(handle: Foreign, sql: string): Promise<unknown>
  close(): unknown
}

const stacks = {
  driver(server: Server, settings: object): Stack {
    const pool = server.pool(settings)
    return { pool, raw: (own, sql) => own.query(sql), close: () => pool.end() }
  },
  Knex(server: Server, settings: object): Stack {
    const connection = { ...server.address, ...settings }
    const pool = knex({ client: server === postgres ? 'pg' : 'mysql2', connection, version: '15.0' })
    return { pool, raw: async (trx, sql) => trx.raw(sql), close: () => pool.destroy() }
  },
  Sequelize(server: Server, { database, ...dialectOptions }: Foreign): Stack {
    const { user, password, host, port }: Foreign = server.address
    const dialect = server === postgres ? 'postgres' : 'mysql'
    const pool = new Sequelize(database, user, password, {
      host,
      port,
      dialect,
      dialectOptions,
      logging: false,
    })
    return { pool, raw: (transaction, sql) => pool.query(sql, { transaction }), close: () => pool.close() }
  },
}

const insert = (text: string) => `INSERT INTO invoice VALUES ('${text}')`
let made = 0

async function openErp(t: Test, server: Server, name: keyof typeof stacks, settings = {}) {
  const database = `erp${++made}`
  await server.query(`CREATE DATABASE ${database}`)
  await server.query('CREATE TABLE invoice (number varchar(9))', database)
  const stack = stacks[name](server, { database, ...settings })
  const tranca = new Connector({ addresses: cluster.addresses, namespace: database })
  t.teardown(() => tranca.close().finally(stack.close))
  const numbers = (await tranca.numbers(stack.pool)) as Numbers<object>
  const sequence = tranca.owner('u').sequence('nf', { spec })
  return {
    ...{ ...stack, numbers, sequence },
    post: () => numbers.transaction(async (own, draw) => stack.raw(own, insert((await draw(sequence)).text))),
    invoices: async () =>
      (await server.query<{ number: string }>('SELECT number FROM invoice ORDER BY 1', database))
        .map(({ number }) => number)
        .join(),
  }
}

const typeCast = (field: Foreign, next: () => unknown) =>
  field.type === 'LONGLONG' ? field.string() : next()
const upperCase = (text: string) => text.toUpperCase()
const converters: [string, Server, (keyof typeof stacks)[], object][] = [
  ['large integers as texts', mariadb, ['driver', 'Sequelize'], { typeCast }],
  ['no casts', mariadb, ['driver'], { typeCast: false }],
  [
    'capital letters',
    mariadb,
    ['driver', 'Knex'],
    { typeCast: (field: Foreign) => field.string()?.toUpperCase() },
  ],
  ['upper case', postgres, ['driver', 'Knex'], { types: { getTypeParser: () => upperCase } }],
  ['binary results', postgres, ['driver', 'Knex'], { binary: true }],
]

for (const [title, server, names, settings] of converters)
  for (const name of names)
    await t.test(`${name}: a setting for ${title} does not change what the client reads`, async (t) => {
      const { pool, numbers, sequence, raw, post, invoices } = await openErp(t, server, name, settings)
      await numbers.transaction(async (own) => {
        const number = await numbers.draw(own, sequence)
        await raw(own, insert(number.text))
        await number.verify()
      })
      await post()
      t.equal(await invoices(), '01,02')
      t.equal(await checkDatabase(pool, () => undefined), true)
    })

for (const name of ['driver', 'Knex'] as const) {
  await t.test(`${name}: binary results do not damage the id of a reservation`, async (t) => {
    const { numbers, sequence, raw, invoices } = await openErp(t, postgres, name, { binary: true })
    // Each id with a byte above 127 would be damaged.
    for (let count = 0; count < 140; count++) {
      const work = numbers.transaction((_, draw) => draw(sequence).then(() => Promise.reject('no stock')))
      await work.catch(() => undefined)
    }
    await numbers.transaction(async (own, draw) => raw(own, insert((await draw(sequence)).text)))
    t.equal(await invoices(), '01')
  })

  for (const end of ['COMMIT', 'ROLLBACK'])
    await t.test(`${name}: a draw after the program's own ${end} uses no number`, async (t) => {
      const { numbers, sequence, raw, post, invoices } = await openErp(t, postgres, name)
      await post()
      await post()
      const work = numbers.transaction(async (own, draw) => {
        await raw(own, end)
        await draw(sequence)
      })
      await t.rejects(work, { code: 'notInTransaction' })
      await post()
      t.equal(await invoices(), '01,02,03')
    })

  await t.test(`${name}: a COMMIT after a refused block uses none of its numbers`, async (t) => {
    const { numbers, sequence, post, invoices } = await openErp(t, postgres, name)
    await numbers.transaction((_, draw) => t.rejects(draw.many(sequence, 120)))
    await post()
    t.equal(await invoices(), '01')
  })
}

const late = { code: 'invalid', message: /rolled back.*await/ }

for (const [engine, server] of Object.entries({ postgresql: postgres, mariadb })) {
  for (const name of ['driver', 'Knex'] as const)
    await t.test(`${name} on ${engine}: a draw that outlasts the work rolls it back`, async (t) => {
      const { numbers, sequence, raw, post, invoices } = await openErp(t, server, name)
      const work = numbers.transaction(async (own, draw) => {
        void Promise.allSettled([draw(sequence).then(({ text }) => raw(own, insert(text)))])
      })
      await t.rejects(work, late)
      await post()
      t.equal(await invoices(), '01')
    })

  await t.test(`${engine}: a statement that is refused before COMMIT rolls the work back`, async (t) => {
    const { numbers, sequence, raw, post, invoices } = await openErp(t, server, 'driver')
    const work = numbers.transaction(async (own, draw) => {
      const { text } = await draw(sequence)
      void Promise.allSettled([raw(own, 'SELECT 1').then(() => raw(own, insert(text)))])
    })
    await t.rejects(work, late)
    await post()
    t.equal(await invoices(), '01')
  })

  await t.test(`${engine}: a queued statement and a canceled draw need no await`, async (t) => {
    const { numbers, sequence, raw, invoices } = await openErp(t, server, 'driver')
    await numbers.transaction(async (own, draw) => void raw(own, insert((await draw(sequence)).text)))
    await numbers.transaction(async (own, draw) => {
      await raw(own, insert((await draw(sequence)).text))
      void Promise.allSettled([draw(sequence, { signal: AbortSignal.abort() })])
    })
    t.equal(await invoices(), '01,02')
  })
}
