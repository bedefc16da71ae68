import t from 'tap'
import { type Client, granted } from './kit.ts'
import { check, DATABASE, open, type Table } from './table-kit.ts'

const begins = (client: Client, fields: object = { ifDue: true }): boolean =>
  granted(client.do({ op: 'sequence.checkTable', database: DATABASE, ...fields })).task !== undefined

function whenDue(): ReturnType<typeof open> & { table: Table } {
  const erp = open()
  const table: Table = new Set()
  check(erp.a, table)
  erp.post(table, 3)
  erp.world.pass(2_000)
  return { ...erp, table }
}

t.test('of the clients that were told to check at the same moment, one does', async (t) => {
  const { a, b } = whenDue()
  t.strictSame([begins(a), begins(b), begins(b)], [true, false, false])
  t.equal(begins(b, {}), true, 'a client that needs its own check gets it')
})

t.test('the check of a turn finds a loss', async (t) => {
  const { a, world, table, post, missing } = whenDue()
  t.equal(check(a, table, { ifDue: true }), 'checked')
  const backup = new Set(table)
  post(table, 2)
  world.pass(2_000)
  check(a, backup, { ifDue: true, timeline: '2' })
  t.strictSame(missing(), ['000004..000005'])
})

t.test('a client that never finishes its checks keeps only one turn from the others', async (t) => {
  const { a, b, world } = whenDue()
  begins(a)
  world.pass(2_000)
  t.strictSame([begins(a), begins(b)], [true, true])
})
