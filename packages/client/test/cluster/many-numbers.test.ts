// Needs: postgres
// Many numbers in one transaction. The drill `careless` has the cases that all clients share.
import { connect, type Query } from '@tranca/client'
import { startDevCluster } from '@tranca/dev-cluster'
import { Postgres } from '@tranca/testbed/postgres'
import pg from 'pg'
import t, { type Test } from 'tap'
import { committedNumbers } from '../../src/database/committed-numbers.ts'

t.setTimeout(120_000)

const spec = { kind: 'gapless', digits: 'decimal', width: 6, start: '000001' } as const
const postgres = await Postgres.open()
const cluster = await startDevCluster({ directory: t.testdir(), members: 1, ports: 'free' })
const pool = postgres.pool({ max: 4 })
t.teardown(async () => {
  await pool.end()
  await cluster.close()
  await postgres.close()
})

/** A process of the ERP. Its background is off, so that the test says when doubts are settled. */
async function server(t: Test) {
  const session = await connect({ addresses: cluster.addresses, namespace: 'erp' })
  const numbers = await session.numbers({ query: (sql) => pool.query(sql) })
  numbers.close()
  const connection = new pg.Client(postgres.address)
  await connection.connect()
  t.teardown(() => Promise.all([session.close(), connection.end()]))
  const statements: string[] = []
  const query: Query = (sql) => {
    statements.push(sql)
    return connection.query(sql)
  }
  const sequence = session.owner('u').sequence('nf', { company: t.name.slice(-40), spec })
  const open = async () => {
    const { reserved, inDoubt, free } = await sequence.get()
    return { reserved: reserved.length, inDoubt, free }
  }
  return { session, numbers, query, statements, sequence, open }
}

await t.test('one call needs few statements, and the process remembers its largest number', async (t) => {
  const { numbers, query, statements, sequence, open } = await server(t)
  const drawn = await numbers.transaction(query, (draw) => draw.many(sequence, 1_200))
  t.strictSame(
    drawn.map(({ value }) => Number(value)),
    Array.from({ length: 1_200 }, (_, at) => at + 1),
  )
  t.ok(statements.length < 25, `${statements.length} statements`)
  t.strictSame(await open(), { reserved: 0, inDoubt: 0, free: 0 })
  t.strictSame(
    committedNumbers.of(numbers.database).map(({ value }) => value),
    ['001200'],
  )
})

await t.test('the rollback of a loop needs few statements, and leaves no tombstone', async (t) => {
  const { numbers, query, statements, sequence, open } = await server(t)
  const run = numbers.transaction(query, async (draw) => {
    for (let count = 0; count < 60; count++) await draw(sequence)
    statements.length = 0
    throw new Error('given up')
  })
  await t.rejects(run, { message: 'given up' })
  t.ok(statements.length < 15, `${statements.length} statements`)
  t.strictSame(await open(), { reserved: 0, inDoubt: 0, free: 60 })
  t.strictSame((await pool.query('SELECT 1 FROM tranca_numbers WHERE aborted > 0')).rows, [])
})

for (const [end, free] of [
  ['COMMIT', 0],
  ['ROLLBACK', 5],
] as const) {
  await t.test(`the table settles the numbers of a process that died after ${end}`, async (t) => {
    const [dying, living] = [await server(t), await server(t)]
    await dying.query('BEGIN')
    await dying.numbers.drawMany(dying.query, dying.sequence, 5)
    await dying.query(end)
    await dying.session.close()
    t.strictSame(await living.open(), { reserved: 0, inDoubt: 5, free: 0 })
    t.equal(await living.numbers.settleDoubts(), 0)
    t.strictSame(await living.open(), { reserved: 0, inDoubt: 0, free })
  })
}

await t.test('the count has limits', async (t) => {
  const { numbers, query, sequence } = await server(t)
  const many = (count: number) => numbers.transaction(query, (draw) => draw.many(sequence, count))
  t.strictSame(await many(0), [])
  for (const count of [-1, 1.5, 10_001])
    await t.rejects(many(count), {
      code: 'invalid',
      message: `count: ${count}: expected a whole number from 0 to 10000`,
    })
})
