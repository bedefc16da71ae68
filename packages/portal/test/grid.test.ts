import t from 'tap'
import type { LicenseRow, ShareColumn } from '../src/api/index.ts'
import { keyOf, sumsOf } from '../src/pages/customer/grid.ts'

const columns: readonly ShareColumn[] = [
  { installation: 'TR-1', alias: 'Matriz', use: 'production', state: 'active' },
  { installation: 'TR-1', alias: 'Matriz', use: 'development', state: 'active' },
  { installation: 'TR-2', alias: 'Filial', use: 'production', state: 'created' },
]

function row(contracted: number, units: readonly number[]): LicenseRow {
  const distributed = units.reduce((sum, one) => sum + one, 0)
  const free = contracted - distributed
  const bound = units.map(() => null)
  return {
    product: 10,
    name: 'Full user',
    nature: 'concurrent',
    contracted,
    units,
    bound,
    installed: units,
    waiting: bound,
    distributed,
    free,
    homologation: 0,
  }
}

t.test('the sums of a row follow what is typed', async (t) => {
  const cases = [
    { typed: {}, distributed: 50, homologation: 45, changes: 0, problem: undefined },
    { typed: { 2: '15' }, distributed: 60, homologation: 55, changes: 1, problem: undefined },
    { typed: { 2: '16' }, distributed: 61, homologation: 56, changes: 1, problem: 'over' },
    { typed: { 0: '', 1: ' 7 ' }, distributed: 12, homologation: 5, changes: 2, problem: undefined },
    { typed: { 0: '4O' }, distributed: 10, homologation: 5, changes: 1, problem: 'noNumber' },
    { typed: { 0: '-1' }, distributed: 10, homologation: 5, changes: 1, problem: 'noNumber' },
    { typed: { 0: '9999999999' }, distributed: 10, homologation: 5, changes: 1, problem: 'noNumber' },
    { typed: { 0: '40' }, distributed: 50, homologation: 45, changes: 0, problem: undefined },
  ]
  const given = row(60, [40, 5, 5])
  for (const { typed, ...expected } of cases) {
    const edits = new Map(
      Object.entries(typed).map(([at, text]) => [keyOf(given, columns[Number(at)]!), text]),
    )
    t.match(sumsOf(given, columns, edits), expected, JSON.stringify(typed))
  }
})

t.test('a contract that became smaller keeps nobody from saving other products', async (t) => {
  const shrunk = row(30, [40, 5, 5])
  t.equal(sumsOf(shrunk, columns, new Map()).problem, undefined)
  t.equal(sumsOf(shrunk, columns, new Map([[keyOf(shrunk, columns[0]!), '39']])).problem, 'over')
})
