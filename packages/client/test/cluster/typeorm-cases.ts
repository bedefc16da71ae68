// Numbers in the transactions that the real TypeORM begins and ends. stacks.test.ts runs them with TypeORM 1, and vendure.ts with 0.3.
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { drawInTypeOrm, drawManyInTypeOrm } from '@tranca/client'
import type { Fault } from '@tranca/testbed/erp/careless/cases'
import { measureDocuments } from '@tranca/testbed/erp/document-cost'
import {
  type LoggingServer,
  openLoggingMariaDb,
  openLoggingPostgres,
} from '@tranca/testbed/erp/statement-log'
import type { MariaDb } from '@tranca/testbed/mariadb'
import { Postgres } from '@tranca/testbed/postgres'
import { until } from '@tranca/tool/until'
import type { Test } from 'tap'
import { fail, openErp } from './stack-site.ts'

// biome-ignore lint/suspicious/noExplicitAny: TypeORM is not installed when this file is compiled
type Manager = any

type Cluster = { readonly addresses: readonly string[] }

const { DataSource, EntitySchema } = createRequire(join(process.env.TRANCA_STACKS!, 'package.json'))(
  'typeorm',
)

async function openShop(t: Test, server: Postgres | MariaDb, cluster: Cluster) {
  const erp = await openErp(t, server, cluster)
  const { user, ...address } = erp.address
  const type = server instanceof Postgres ? 'postgres' : process.env.TRANCA_MYSQLD ? 'mysql' : 'mariadb'
  const entities = [
    new EntitySchema({ name: 'invoice', columns: { number: { type: 'varchar', primary: true } } }),
  ]
  const db = await new DataSource({ type, ...address, username: user, poolSize: 2, entities }).initialize()
  const numbers = await erp.tranca.numbers(db)
  t.teardown(async () => {
    numbers.close()
    await db.destroy()
  })
  const draw = async (manager: Manager) => (await drawInTypeOrm(numbers, manager, erp.sequence)).text
  const insert = (manager: Manager, text: string) => manager.query(`INSERT INTO invoice VALUES ('${text}')`)
  const store = async (manager: Manager) => insert(manager, await draw(manager))
  const storeAndFail = (manager: Manager) => store(manager).then(fail)
  const transaction = (work: (manager: Manager) => Promise<unknown>): Promise<unknown> => db.transaction(work)
  return { ...erp, db, numbers, draw, insert, store, storeAndFail, transaction }
}

export async function testTypeOrm(
  t: Test,
  postgres: Postgres,
  mariadb: MariaDb,
  cluster: Cluster,
): Promise<void> {
  await testEngine(t, 'PostgreSQL', postgres, cluster)
  await testEngine(t, 'MariaDB', mariadb, cluster)
  await testErrors(t, postgres, cluster)
  await t.test(
    'TypeORM on MariaDB: a number whose document outlives the rollback stays in doubt',
    async (t) => {
      const { transaction, storeAndFail, sequence, address } = await openShop(t, mariadb, cluster)
      await mariadb.query('ALTER TABLE invoice ENGINE = MyISAM', address.database)
      await t.rejects(transaction(storeAndFail), RangeError)
      t.strictSame(
        (await sequence.inDoubt()).map(({ value, document }) => [value, document]),
        [['01', 'transactionLost']],
      )
    },
  )
  await t.test('TypeORM on PostgreSQL: the statements of a document', async (t) =>
    countStatements(t, await openLoggingPostgres(), cluster, 5),
  )
  // The limit is the count of `numbers.draw` in release 0.4.0. MySQL needs two more statements than MariaDB, because its
  // INSERT has no RETURNING clause, and because no variable tells whether a transaction is open.
  const limit = process.env.TRANCA_MYSQLD ? 8 : 6
  await t.test('TypeORM on MariaDB: the statements of a document', async (t) =>
    countStatements(t, await openLoggingMariaDb(), cluster, limit),
  )
}

async function countStatements(t: Test, log: LoggingServer, cluster: Cluster, limit: number): Promise<void> {
  t.teardown(() => log.close())
  const { transaction, store, sequence } = await openShop(t, log.server, cluster)
  const isConfirmed = async () => {
    const { reserved, inDoubt } = await sequence.get()
    return reserved.length + inDoubt === 0
  }
  const { typical, readingStatistics } = await measureDocuments(log, async () => {
    await transaction(store)
    await until('the number is confirmed', isConfirmed, { pollMs: 2, timeoutMs: 60_000 })
  })
  t.ok(typical.length <= limit, `${typical.length} statements, of at most ${limit}`, { statements: typical })
  t.strictSame(readingStatistics, [], 'no statement of the transaction reads the statistics')
}

async function testEngine(
  t: Test,
  engine: string,
  server: Postgres | MariaDb,
  cluster: Cluster,
): Promise<void> {
  const test = (name: string, work: (t: Test, shop: Awaited<ReturnType<typeof openShop>>) => Promise<void>) =>
    t.test(`TypeORM on ${engine}: ${name}`, async (t) => work(t, await openShop(t, server, cluster)))

  await test('a number that is on a stored document is set aside', async (t, shop) => {
    const { db, transaction, store, draw, insert, sequence } = shop
    await insert(db, '01')
    await t.rejects(transaction(store), /duplicate/i)
    await until('the number has come back', async () => (await sequence.get()).reserved.length === 0)
    t.equal(await transaction(draw), '02')
  })

  await test('a name is enough', async (t, { transaction, numbers }) => {
    await transaction(async (manager) => {
      t.equal((await drawInTypeOrm(numbers, manager, 'label', { branch: '02' })).text, '000000001')
      t.match(await drawManyInTypeOrm(numbers, manager, 'label', 1, { branch: '02' }), [
        { text: '000000002' },
      ])
    })
  })

  await test('a number ends as its transaction does', async (t, shop) => {
    const { transaction, store, storeAndFail, settled, numbers, sequence, insert } = shop
    await Promise.all(Array.from({ length: 3 }, () => transaction(store)))
    await t.rejects(transaction(storeAndFail), RangeError)
    t.strictSame(await settled(), ['01,02,03', 1], 'more users than connections')
    await numbers.transaction(store)
    await t.rejects(numbers.transaction(storeAndFail), RangeError)
    t.strictSame(await settled(), ['01,02,03,04', 1], 'also inside numbers.transaction')
    await transaction(async (manager) => {
      for (const { text } of await drawManyInTypeOrm(numbers, manager, sequence, 2))
        await insert(manager, text)
    })
    t.strictSame(await settled(), ['01,02,03,04,05,06', 0])
  })

  await test('nested transactions', async (t, { transaction, store, storeAndFail, settled }) => {
    await t.rejects(
      transaction((outer) => outer.transaction(store).then(fail)),
      RangeError,
    )
    t.strictSame(await settled(), ['', 1], 'the end of an inner one confirms nothing')
    await transaction(async (outer) => {
      await t.rejects(outer.transaction(storeAndFail), RangeError)
      await outer.transaction(store)
      await t.rejects(
        outer.transaction((middle: Manager) => middle.transaction(store).then(fail)),
        RangeError,
      )
    })
    t.strictSame(await settled(), ['02', 2])
    await transaction(async (outer) => {
      await store(outer)
      const duplicate = (inner: Manager) => store(inner).then(() => inner.insert('invoice', { number: '02' }))
      await t.rejects(outer.transaction(duplicate), /duplicate/i)
    })
    t.strictSame(await settled(), ['01,02', 1], 'a statement fails in the inner one')
  })

  await test('one runner has several transactions, and is released in the last', async (t, shop) => {
    const { db, store, settled, transaction } = shop
    const runner = db.createQueryRunner()
    for (const [end, expected] of [
      ['commitTransaction', ['01', 0]],
      ['rollbackTransaction', ['01', 1]],
      ['commitTransaction', ['01,02', 0]],
      ['release', ['01,02', 1]],
    ] as const) {
      await runner.query('SELECT 1')
      await runner.startTransaction('SERIALIZABLE')
      await store(runner)
      await runner[end]()
      t.strictSame(await settled(), expected, end)
      await t.rejects(store(runner), { code: 'notInTransaction' })
    }
    await Promise.all([transaction(store), transaction(store)])
    t.strictSame(await settled(), ['01,02,03,04', 0], 'the pool has no open transaction')
  })

  await test('subscribers draw, run statements and fail', async (t, { db, draw, settled }) => {
    db.subscribers.push({
      beforeInsert: async ({ entity, manager }: Manager) =>
        Object.assign(entity, { number: await draw(manager) }),
      beforeQuery: ({ query, queryRunner }: Manager) => query === 'SELECT 7' || queryRunner.query('SELECT 7'),
    })
    t.strictSame(await db.manager.save('invoice', [{}, {}]), [{ number: '01' }, { number: '02' }])
    await t.rejects(db.manager.insert('invoice', {}), { code: 'notInTransaction' })
    for (const [hook, expected] of [
      ['afterInsert', ['01,02', 1]],
      ['beforeTransactionCommit', ['01,02', 1]],
      ['afterTransactionCommit', ['01,02,03', 0]],
    ] as const) {
      db.subscribers.push({ [hook]: fail })
      await t.rejects(db.manager.save('invoice', {}), RangeError)
      db.subscribers.pop()
      t.strictSame(await settled(), expected, hook)
    }
  })

  await test('tasks that outlive their work store nothing', async (t, shop) => {
    const { transaction, draw, insert, store, settled } = shop
    let late: Promise<unknown> | undefined
    const outlived = transaction(async (manager) => {
      const text = await draw(manager)
      late = t.rejects(
        manager.query('SELECT 1').then(() => insert(manager, text)),
        { code: 'invalid' },
      )
      await fail()
    })
    await t.rejects(outlived, RangeError)
    await late
    t.strictSame(await settled(), ['', 1], 'a statement behind the ROLLBACK')
    const begin = async (manager: Manager) => {
      late = t.rejects(store(manager))
    }
    await t.rejects(transaction(begin), { code: 'invalid', message: /expected await/ })
    await late
    t.strictSame(await settled(), ['', 1], 'a draw without await')
    await transaction(async (outer) => {
      await t.rejects(
        outer.transaction((inner: Manager) => begin(inner).then(fail)),
        RangeError,
      )
      await late
    })
    t.strictSame(await settled(), ['', 1], 'a draw that outlives its savepoint')
    const afterRollback = transaction(async (manager) => {
      const text = await draw(manager)
      await manager.query('ROLLBACK')
      await insert(manager, text)
    })
    await t.rejects(afterRollback, { code: 'invalid' })
    t.strictSame(await settled(), ['', 1], 'a ROLLBACK that TypeORM does not know')
    const runner = shop.db.createQueryRunner()
    const endAll = (inner: Manager) => store(inner).then(() => inner.query('ROLLBACK'))
    await t.rejects(
      runner.manager.transaction((outer: Manager) => outer.transaction(endAll)),
      { code: 'invalid' },
    )
    t.equal(runner.isTransactionActive, false, 'TypeORM leaves its savepoints although they are gone')
    await runner.release()
  })

  await test('the end of the transaction fails', async (t, shop) => {
    const { transaction, store, storeAndFail, settled, proxy, address } = shop
    const forget = async () => {
      await server.query("DELETE FROM invoice WHERE number = '02'", address.database)
      await server.query("DELETE FROM tranca_numbers WHERE serial_no = '02'", address.database)
    }
    let made = 0
    const withFault = (fault: Fault, work = store) =>
      proxy.play({ id: ++made, steps: [] } as never, { fault, forget }, async ({ id }) => {
        await transaction((manager) => manager.query(`SELECT 1 /* act ${id} */`).then(() => work(manager)))
        return undefined as never
      })
    await t.rejects(withFault('rollbackFails', storeAndFail), RangeError)
    t.strictSame(await settled(), ['', 1], 'a ROLLBACK that fails')
    await t.rejects(withFault('commitLost'))
    t.strictSame(await settled(), ['', 1], 'a COMMIT that did not arrive')
    await t.rejects(withFault('answerLost'))
    t.strictSame(await settled(), ['01', 0], 'a COMMIT without an answer')
    await withFault('failover')
    t.strictSame(await settled(), ['01', 0], 'a COMMIT that succeeded, and was lost')
  })

  await test('the victim of a deadlock goes on, and stores nothing', async (t, shop) => {
    const { db, draw, insert, settled } = shop
    const runners = [db.createQueryRunner(), db.createQueryRunner()]
    await db.query('CREATE TABLE stock (id int PRIMARY KEY)')
    await db.query('INSERT INTO stock VALUES (0), (1)')
    const lock = (runner: Manager, id: number) =>
      runner.query(`SELECT id FROM stock WHERE id = ${id} FOR UPDATE`)
    const texts: string[] = []
    for (const [id, runner] of runners.entries()) {
      await runner.startTransaction()
      texts.push(await draw(runner))
      await lock(runner, id)
    }
    const ends = await Promise.all(
      runners.map(async (runner, id) => {
        await Promise.allSettled([lock(runner, 1 - id), insert(runner, texts[id]!)])
        const error = await runner.commitTransaction().catch((error: unknown) => error)
        await runner.release()
        return error?.code ?? 'committed'
      }),
    )
    t.strictSame([...ends].sort(), ['committed', 'transactionLost'])
    t.strictSame(await settled(), [texts[ends.indexOf('committed')], 1])
  })
}

async function testErrors(t: Test, postgres: Postgres, cluster: Cluster): Promise<void> {
  await t.test('a COMMIT that the database refuses returns the number, and the runner goes on', async (t) => {
    const { db, store, settled } = await openShop(t, postgres, cluster)
    await db.query('CREATE TABLE line (id int UNIQUE DEFERRABLE INITIALLY DEFERRED)')
    const runner = db.createQueryRunner()
    await runner.startTransaction()
    await store(runner)
    await runner.query('INSERT INTO line VALUES (1), (1)')
    await t.rejects(runner.commitTransaction(), { code: '23505' })
    await t.rejects(runner.commitTransaction(), { code: 'transactionLost' })
    t.strictSame(await settled(), ['', 1])
    await runner.rollbackTransaction()
    await runner.manager.transaction(store)
    await runner.release()
    t.strictSame(await settled(), ['01', 0])
  })

  await t.test('mistakes are named', async (t) => {
    const { db, draw, numbers, sequence, tranca, transaction, settled } = await openShop(t, postgres, cluster)
    for (const outside of [db, db.manager, db.createQueryRunner().manager])
      await t.rejects(draw(outside), { code: 'notInTransaction' })
    await t.rejects(numbers.draw(db.manager, sequence), { code: 'notInTransaction' })
    await t.rejects(draw(undefined), { code: 'invalid', message: /^manager: undefined: expected/ })
    await t.rejects(draw(db.getRepository('invoice')), { code: 'invalid', message: /^manager: Repository: / })
    await t.rejects(drawInTypeOrm(tranca as never, db.manager, sequence), {
      message: /^numbers: Connector: /,
    })
    const unawaited = transaction(
      async (manager) => (drawInTypeOrm(numbers, manager, sequence) as Manager).text,
    )
    await t.rejects(unawaited, { code: 'invalid', message: /expected await/ })
    const other = await openShop(t, postgres, cluster)
    await t.rejects(other.transaction(draw), { code: 'wrongDatabase' })
    other.db.setOptions({ type: 'cockroachdb' })
    await t.rejects(other.transaction(other.draw), {
      code: 'invalid',
      message: /the type cockroachdb: expected/,
    })
    t.strictSame(await settled(), ['', 1])
  })
}
