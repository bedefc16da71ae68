// Needs: databases
// Programs that begin and end their transactions themselves, and numbers that fail, on PostgreSQL and MariaDB.
import { Connector, type DrawnNumber, type Numbers } from '@tranca/client'
import { startDevCluster } from '@tranca/dev-cluster'
import { MariaDb } from '@tranca/testbed/mariadb'
import { Postgres } from '@tranca/testbed/postgres'
import t, { type Test } from 'tap'

t.setTimeout(600_000)

const spec = { kind: 'gapless', digits: 'decimal', width: 6, start: '000001' } as const
const [postgres, mariadb, cluster] = await Promise.all([
  Postgres.open(),
  MariaDb.open(),
  startDevCluster({ directory: t.testdir(), members: 1, ports: 'free' }),
])
t.teardown(() => Promise.all([postgres.close(), mariadb.close(), cluster.close()]))
let made = 0

interface Connection {
  query(sql: string): Promise<unknown>
  release(): void
}

async function createDatabase(server: Postgres | MariaDb, ...statements: string[]): Promise<string> {
  const database = `erp${++made}`
  await server.query(`CREATE DATABASE ${database}`)
  for (const sql of statements) await server.query(sql, database)
  return database
}

async function startProgram(t: Test, server: Postgres | MariaDb, database: string, size: number) {
  const pool =
    server instanceof Postgres
      ? server.pool({ database, max: size })
      : server.pool({ database, connectionLimit: size })
  const tranca = new Connector({ addresses: cluster.addresses, namespace: database, ttlMs: 600_000 })
  t.teardown(() => tranca.close().then(() => pool.end().catch(() => undefined)))
  const numbers = (await tranca.numbers(pool)) as Numbers<Connection>
  const sequence = tranca.owner('ana').sequence('nf', { spec })
  const take = (): Promise<Connection> => ('totalCount' in pool ? pool.connect() : pool.getConnection())
  return {
    ...{ pool, tranca, numbers, sequence, take },
    /** Runs the statements, among which `draw` and `verify` are steps. The caller keeps the connection. */
    async play(connection: Connection, steps: readonly string[], handle: object = connection) {
      let number!: DrawnNumber
      for (const step of steps) {
        if (step === 'draw') number = await numbers.draw(handle, sequence)
        else await (step === 'verify' ? number.verify() : connection.query(step))
      }
      return number
    },
    async unsettled() {
      const { reserved, free } = await sequence.get()
      const doubts = (await sequence.inDoubt()).map(({ value, document }) => `${value} ${document}`)
      return [...reserved.map(() => 'reserved'), ...doubts, ...(free > 0 ? ['free'] : [])]
    },
    /** Tries each row once, with the number in place of `#`. Gives the numbers, and `x` for a failure. */
    async post(table: string, rows: readonly string[]): Promise<string> {
      const results = []
      for (const row of rows) {
        const stored = numbers.transaction(async (connection, draw) => {
          const { text } = await draw(sequence)
          await connection.query(`INSERT INTO ${table} VALUES ${row.replaceAll('#', text)}`)
          return Number(text)
        })
        results.push(await stored.catch((error) => (/duplicate/i.test(error.message) ? 'x' : error.message)))
      }
      return results.join(' ')
    },
  }
}

const PLAIN = ['BEGIN', 'draw', 'COMMIT']
const VERIFIED = ['BEGIN', 'draw', 'verify', 'COMMIT']
const IN_SAVEPOINT = ['BEGIN', 'SAVEPOINT own', 'draw', 'RELEASE SAVEPOINT own', 'COMMIT']
const UNDONE = ['BEGIN', 'SAVEPOINT own', 'draw', 'ROLLBACK TO SAVEPOINT own', 'COMMIT']

/** A job reports its COMMIT when its pool is closed, so it cannot look for the row. */
async function commitAndClose(t: Test, server: Postgres | MariaDb, database: string, steps: string[]) {
  const job = await startProgram(t, server, database, 1)
  const connection = await job.take()
  const number = await job.play(connection, steps)
  connection.release()
  await job.pool.end()
  number.settleLater({ committed: true })
  await job.tranca.close()
}

for (const [engine, server] of [
  ['postgresql', postgres],
  ['mariadb', mariadb],
] as const) {
  await t.test(`${engine}: a caller with the only connection gets its number confirmed`, async (t) => {
    const erp = await startProgram(t, server, await createDatabase(server), 1)
    erp.numbers.close()
    const connection = await erp.take()
    for (const steps of [VERIFIED, PLAIN, IN_SAVEPOINT]) {
      const number = await erp.play(connection, steps)
      t.equal(await number.settle({ committed: true }), 'confirmed', steps.join())
      t.strictSame(await erp.unsettled(), [], 'the cluster knows it, although the pool has given nothing')
    }
    const both = [
      await erp.play(connection, ['BEGIN', 'draw']),
      await erp.play(connection, ['draw', 'COMMIT']),
    ]
    await Promise.all(both.map((number) => number.settle({ committed: true })))
    t.strictSame(await erp.unsettled(), [], 'two numbers at once')

    const failed = await erp.play(connection, ['BEGIN', 'draw', 'ROLLBACK'])
    t.equal(await failed.settle({ committed: false }), 'returned')

    const callback = (sql: string) => connection.query(sql).then((all) => (Array.isArray(all) ? all[0] : all))
    for (const steps of [VERIFIED, PLAIN, IN_SAVEPOINT]) {
      const number = await erp.play(connection, steps, callback)
      t.equal(await number.settle({ committed: true }), 'confirmed', `a callback: ${steps}`)
      t.strictSame(await erp.unsettled(), [])
    }
    connection.release()
  })

  await t.test(`${engine}: settle after settleLater waits until the cluster has the number`, async (t) => {
    const database = await createDatabase(server)
    const erp = await startProgram(t, server, database, 2)
    // A session's own reads wait for its confirmations, so another session looks.
    const observer = await startProgram(t, server, database, 1)
    const connection = await erp.take()
    for (let count = 0; count < 10; count++) {
      const number = await erp.play(connection, VERIFIED)
      number.settleLater({ committed: true })
      t.equal(await number.settle(), 'confirmed')
      t.strictSame(await observer.unsettled(), [])
    }
    connection.release()
  })

  await t.test(`${engine}: no read enters the transaction of the connection's next user`, async (t) => {
    const erp = await startProgram(t, server, await createDatabase(server, 'CREATE TABLE note (id int)'), 2)
    erp.numbers.close()
    const first = await erp.take()
    const number = await erp.play(first, IN_SAVEPOINT)
    first.release()
    const next = await erp.take()
    const level = 'SET TRANSACTION ISOLATION LEVEL REPEATABLE READ'
    for (const sql of server === postgres ? ['BEGIN', level] : [level, 'BEGIN']) await next.query(sql)
    t.equal(await number.settle({ committed: true }), 'confirmed')
    // A read would have fixed the snapshot of that transaction.
    await server.query('INSERT INTO note VALUES (1)', `erp${made}`)
    t.match(JSON.stringify(await next.query('SELECT id FROM note')), '{"id":1}')
    await next.query('ROLLBACK')
    next.release()
  })

  await t.test(`${engine}: a draw outside a transaction is refused, in any form`, async (t) => {
    const erp = await startProgram(t, server, await createDatabase(server), 2)
    const connection = await erp.take()
    const rowsOf = (all: unknown) => (Array.isArray(all) ? all[0] : all)
    const prepared = (sql: string) =>
      server === postgres
        ? connection.query({ text: sql, queryMode: 'extended' } as never)
        : (connection as Connection & { execute: Connection['query'] }).execute(sql).then(rowsOf)
    for (const handle of [connection, (sql: string) => connection.query(sql).then(rowsOf), prepared]) {
      await t.rejects(erp.numbers.draw(handle, erp.sequence), { code: 'notInTransaction' })
      const number = await erp.play(connection, VERIFIED, handle)
      t.equal(await number.settle({ committed: true }), 'confirmed')
    }
    connection.release()
  })

  await t.test(`${engine}: a job closes its pool before its client`, async (t) => {
    const database = await createDatabase(server)
    const watcher = new Connector({ addresses: cluster.addresses, namespace: database })
    t.teardown(() => watcher.close())
    const doubts = async () =>
      (await watcher.owner('u').sequence('nf').inDoubt()).map(({ value, document }) => `${value} ${document}`)
    await commitAndClose(t, server, database, PLAIN)
    t.strictSame(await doubts(), [], 'no savepoint can have undone it')
    await commitAndClose(t, server, database, UNDONE)
    await commitAndClose(t, server, database, IN_SAVEPOINT)
    t.strictSame(await doubts(), ['000002 commitUnproven', '000003 commitUnproven'])
    const next = await startProgram(t, server, database, 1)
    await next.numbers.settleDoubts()
    t.strictSame(await next.unsettled(), ['000002 commitUnproven'], 'only the missing row needs a person')
  })

  await t.test(`${engine}: a number that was rolled back goes to the next document`, async (t) => {
    for (const size of [1, 4]) {
      const erp = await startProgram(t, server, await createDatabase(server), size)
      const stored = []
      for (let turn = 0; turn < 10; turn++) {
        const [connection, committed] = [await erp.take(), turn % 2 === 1]
        const number = await erp.play(connection, committed ? VERIFIED : ['BEGIN', 'draw', 'ROLLBACK'])
        number.settleLater({ committed })
        connection.release()
        if (committed) stored.push(Number(number.value))
      }
      t.strictSame(stored, [1, 2, 3, 4, 5], `a pool of ${size}`)
    }
  })

  await t.test(`${engine}: a draw overtakes a number that keeps failing for an unknown cause`, async (t) => {
    const erp = await startProgram(t, server, await createDatabase(server), 1)
    const [connection, drawn] = [await erp.take(), [] as number[]]
    for (let turn = 0; turn < 4; turn++) {
      const number = await erp.play(connection, ['BEGIN', 'draw', 'ROLLBACK'])
      number.settleLater({ committed: false })
      drawn.push(Number(number.value))
    }
    connection.release()
    t.strictSame(drawn, [1, 1, 1, 2])
  })

  await t.test(`${engine}: each key gets past a number that was typed in`, async (t) => {
    const beside = [
      'CREATE TABLE line (invoice varchar(20), item varchar(20), PRIMARY KEY (invoice, item))',
      'CREATE TABLE customer (id int PRIMARY KEY)',
    ]
    const pair = 'CREATE TABLE invoice (part varchar(99), number varchar(20), PRIMARY KEY (part, number))'
    const single = 'CREATE TABLE invoice (number varchar(20) PRIMARY KEY)'
    const rows = [
      ...['A', '2027', 'A&B', "O''Brien", 'A ', '550e8400-e29b-41d4-a716-446655440000'].map(
        (part) => [pair, `('${part}', '#')`] as const,
      ),
      [single, "('INV-#')"],
    ] as const
    for (const [table, row] of rows) {
      const typedIn = `INSERT INTO invoice VALUES ${row.replace('#', '000003')}`
      const erp = await startProgram(t, server, await createDatabase(server, table, ...beside, typedIn), 2)
      t.match(await erp.post('invoice', Array(5).fill(row)), /^1 2 x (x )?4\b/, row)
    }
  })

  await t.test(`${engine}: the only connection, lent as a callback, finds a stored number`, async (t) => {
    const table = 'CREATE TABLE invoice (number varchar(20) PRIMARY KEY)'
    const typeIn = "INSERT INTO invoice VALUES ('000001')"
    const erp = await startProgram(t, server, await createDatabase(server, table, typeIn), 1)
    const connection = await erp.take()
    const query = (sql: string) => connection.query(sql).then((all) => (Array.isArray(all) ? all[0] : all))
    const failed = erp.numbers.transaction(query, (draw) => draw(erp.sequence).then(() => query(typeIn)))
    await t.rejects(failed, /duplicate/i)
    t.equal((await erp.sequence.inDoubt()).length, 1, 'it is set aside')
    connection.release()
  })

  await t.test(`${engine}: a job that ends after its failure reports the stored number`, async (t) => {
    const table = 'CREATE TABLE invoice (number varchar(20) PRIMARY KEY)'
    const typeIn = "INSERT INTO invoice VALUES ('000001')"
    const database = await createDatabase(server, table, typeIn)
    const job = await startProgram(t, server, database, 1)
    const connection = await job.take()
    const number = await job.play(connection, ['BEGIN', 'draw'])
    const error = await connection.query(typeIn).catch((error: unknown) => error)
    await connection.query('ROLLBACK')
    // After the rollback, the library queries the database for the drawn number's row. Delay the result of that query
    // until the first timer that `tranca.close()` sets has fired.
    let endRead!: () => void
    const mayEnd = new Promise<void>((resolve) => {
      endRead = resolve
    })
    const query = connection.query.bind(connection)
    connection.query = (...given) => query(...given).finally(() => mayEnd)
    number.settleLater({ committed: false, error })
    connection.release()
    const closed = job.tranca.close()
    setTimeout(endRead)
    await closed
    const next = await startProgram(t, server, database, 1)
    t.equal(await next.post('invoice', ["('#')"]), '2')
  })

  await t.test(`${engine}: jobs that close their pools first get past a stored number`, async (t) => {
    const table = 'CREATE TABLE invoice (number varchar(20) PRIMARY KEY)'
    const database = await createDatabase(server, table, "INSERT INTO invoice VALUES ('000001')")
    const drawn = []
    for (const size of [1, 2, 2]) {
      const job = await startProgram(t, server, database, size)
      const connection = await job.take()
      const number = await job.play(connection, ['BEGIN', 'draw'])
      drawn.push(number.text)
      const insert = connection.query(`INSERT INTO invoice VALUES ('${number.text}')`)
      const error = await insert.then(
        () => undefined,
        (error: unknown) => error,
      )
      await connection.query(error ? 'ROLLBACK' : 'COMMIT')
      number.settleLater({ committed: !error, error })
      connection.release()
      await job.pool.end()
      await job.tranca.close()
    }
    t.strictSame(drawn, ['000001', '000001', '000002'])
  })

  await t.test(`${engine}: only the number's own key sets it aside`, async (t) => {
    const table =
      'CREATE TABLE invoice (number varchar(20) PRIMARY KEY, order_no varchar(20) UNIQUE, note text)'
    const ofOrders = (...orders: number[]) => orders.map((order) => `('#', '00000${order}', NULL)`)
    const clicked = await startProgram(t, server, await createDatabase(server, table), 2)
    t.equal(await clicked.post('invoice', ofOrders(2, 3, 3, 4, 5)), '1 2 x 3 4', 'a double click')
    await clicked.post('invoice', ofOrders(5, 5, 5, 6, 7, 8, 9))
    t.strictSame(await clicked.sequence.inDoubt(), [], 'more clicks')

    const typedIn = "INSERT INTO invoice VALUES ('000003', 'by hand', '10.000000')"
    const typed = await startProgram(t, server, await createDatabase(server, table, typedIn), 2)
    t.equal(await typed.post('invoice', ofOrders(2, 3, 4, 4, 5)), '1 2 x 4 5')
  })
}
