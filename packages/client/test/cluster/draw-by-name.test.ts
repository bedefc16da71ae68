// Needs: postgres
import { Connector, type Query } from '@tranca/client'
import { startDevCluster } from '@tranca/dev-cluster'
import { Postgres } from '@tranca/testbed/postgres'
import t from 'tap'
import { sequenceOf } from '../../src/database/named-sequence.ts'
import type { Caller } from '../../src/session/caller.ts'

t.setTimeout(120_000)

const [postgres, cluster] = await Promise.all([
  Postgres.open(),
  startDevCluster({ directory: t.testdir(), members: 1, ports: 'free' }),
])
const pool = postgres.pool({ max: 8 })
const tranca = new Connector({ addresses: cluster.addresses, namespace: 'erp' })
t.teardown(async () => {
  await tranca.close()
  await Promise.all([pool.end().then(() => postgres.close()), cluster.close()])
})
const numbers = await tranca.numbers(pool)
const admin = tranca.owner('admin')
const post = (name: string, options = {}) =>
  numbers.transaction(async (_, draw) => (await draw(name, options)).text)

await t.test('simultaneous first draws create one gapless sequence', async (t) => {
  const texts = await Promise.all(Array.from({ length: 8 }, () => post('invoice')))
  t.strictSame(
    texts.sort(),
    Array.from({ length: 8 }, (_, at) => `00000000${at + 1}`),
  )
  t.equal(await post('invoice', { company: '01', branch: '02' }), '000000001')
})

await t.test('an existing sequence is used as it is, and nothing is reported as ignored', async (t) => {
  await admin
    .sequence('nf')
    .define({ width: 3, start: '100', reset: 'year', utcOffsetMinutes: -180, prefix: 'NF-' })
  t.equal(await post('nf'), 'NF-100')
  const many = await numbers.transaction((_, draw) => draw.many('nf', 2))
  t.strictSame(
    many.map(({ text }) => text),
    ['NF-101', 'NF-102'],
  )
  const { sequences } = await tranca.request({ op: 'sequence.list', namespace: 'erp', prefix: 'nf' })
  t.strictSame(
    sequences.map(({ ignoredSettings }) => ignoredSettings),
    [undefined],
  )
})

await t.test('a sequence that another program defines during the first draw is used', async (t) => {
  const session = await tranca.session()
  const call: Caller['call'] = (...given: unknown[]) =>
    Reflect.apply(session.call, session, given).finally(() => admin.sequence('raced').define({ width: 2 }))
  const caller = { namespace: 'erp', holdings: session.holdings, call } as Caller
  const number = await sequenceOf(caller, 'raced', {}).reserve()
  t.equal(number.text, '01')
  await number.confirm()
})

await t.test('a given spec creates the sequence, and must fit an existing one', async (t) => {
  t.equal(await post('order', { spec: { width: 4, prefix: 'P' }, seedIfAbsent: '0041' }), 'P0042')
  await t.rejects(post('order', { spec: { width: 5 } }), { code: 'definitionDiffers' })
  await t.rejects(post('order', '01'), { code: 'invalid', message: /options: a text given/ })
})

await t.test("in the program's own transaction, the next draw waits for a returned number", async (t) => {
  const connection = await pool.connect()
  t.teardown(() => connection.release())
  const query: Query = (sql) => connection.query(sql)
  await query('BEGIN')
  const returned = await numbers.drawMany(query, 'label', 1, { branch: '02' })
  await query('ROLLBACK')
  returned.settleLater({ committed: false })
  await query('BEGIN')
  const next = await numbers.draw(query, 'label', { branch: '02' })
  await query('COMMIT')
  t.match(next, { text: '000000001', reissued: true })
  t.equal(await next.settle({ committed: true }), 'confirmed')
})

await t.test(
  'more than 20 users of one connector get a record code, unless codesMax says less',
  async (t) => {
    const reserve = (connector: Connector, user: number) =>
      connector.owner(`u${user}`).reserveCode(`c${user}`)
    for (let user = 0; user < 21; user++) t.equal(await reserve(tranca, user), true)
    const limited = new Connector({ addresses: cluster.addresses, namespace: 'limited', codesMax: 1 })
    t.teardown(() => limited.close())
    await reserve(limited, 0)
    await t.rejects(reserve(limited, 1), {
      code: 'codesExceeded',
      message: /the limit codesMax is 1/,
    })
  },
)
