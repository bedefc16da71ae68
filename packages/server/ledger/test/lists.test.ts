import t from 'tap'
import { NamespaceTable, SortedTable } from '../src/capacity/namespace-table.ts'
import { Namespaces } from '../src/capacity/namespaces.ts'
import { page } from '../src/capacity/page.ts'
import { nameKey, nameOf } from '../src/names.ts'
import { GAPLESS, granted, SCOPE, WALL, World } from './kit.ts'

const asked = { namespace: 'erp', prefix: '', limit: 9 }

function answered<V>(answer: { readonly ok: true; readonly value: V } | { readonly ok: false }): V {
  if (!answer.ok) throw new Error(`refused: ${JSON.stringify(answer)}`)
  return answer.value
}

t.test('pages have each wanted row once and in order, however the table is ordered', async (t) => {
  const count = 101
  const nameAt = (at: number) => `n${String(at).padStart(3, '0')}`
  const wanted = Array.from({ length: count }, (_, at) => at)
    .filter((at) => at % 3 > 0)
    .map(nameAt)
  const cases = [1, 37, count - 1].flatMap((step) =>
    [NamespaceTable, SortedTable].map((Table) => ({ step, Table })),
  )
  for (const { step, Table } of cases) {
    const order = Array.from({ length: count }, (_, at) => (at * step) % count)
    const table = new Table<{ key: string; at: number }>(new Namespaces(), 'locks', 1)
    for (const at of order)
      for (const key of ['erp', 'erp2'].map((space) => nameKey(space, nameAt(at))))
        table.set(key, { key, at })
    for (const limit of [1, 2, 7, 33, 34, 66, 67, 68]) {
      const read = (after?: string) =>
        page(table, 'erp', { prefix: 'n', limit, ...(after && { after }) }, 1_000, ({ at }) => at % 3 > 0)
      const pages = [read()]
      while (pages.at(-1)!.rest.next !== undefined) pages.push(read(pages.at(-1)!.rest.next))
      t.strictSame(
        [pages.flatMap(({ keys }) => keys.map(nameOf)), pages.length, pages[0]!.rest.total],
        [wanted, Math.ceil(wanted.length / limit), limit < wanted.length ? wanted.length : undefined],
      )
    }
  }
})

t.test('stranded numbers go on over pages, after the records', async (t) => {
  const world = new World()
  const a = world.open('a')
  const scope = { ...SCOPE, period: '2026-11' }
  const values = Array.from({ length: 12 }, (_, at) => String(at + 1).padStart(6, '0'))
  for (const _ of values) a.reserve('u', 'nf', { spec: { ...GAPLESS, reset: 'month' }, scope })
  for (const [at, value] of values.entries())
    a[at % 2 === 0 ? 'rollBack' : 'confirm']('u', 'nf', value, scope)
  a.do({
    op: 'sequence.gap',
    owner: 'u',
    name: 'nf',
    scope,
    from: '000011',
    to: '000011',
    reason: 'not used in its month',
  })
  const pages: string[][] = []
  let after: string | undefined
  do {
    const request = {
      op: 'sequence.gaps',
      namespace: 'erp',
      name: 'nf',
      limit: 2,
      ...(after && { after }),
    } as const
    const {
      gaps,
      stranded = [],
      next,
    } = answered(world.ledger.query(request, undefined, WALL + 40 * 86_400_000))
    pages.push([...gaps, ...stranded].map(({ from }) => from))
    after = next
  } while (after !== undefined)
  t.strictSame(pages, [['000011', '000001', '000003'], ['000005', '000007'], ['000009']])
})

t.test('the cluster finds the counters that are nearly used up', async (t) => {
  const world = new World()
  const a = world.open('a')
  const counters = [
    ['decimal', '89'],
    ['decimal', '90'],
    ['soma1', '99'],
    ['soma1', 'A0'],
    ['soma1', 'ZA'],
  ] as const
  for (const [digits, value] of counters) {
    const spec = { ...GAPLESS, kind: 'fast', digits, width: 2, start: '01' } as const
    granted(
      a.do({
        op: 'sequence.set',
        owner: 'u',
        name: `${digits} ${value}`,
        scope: SCOPE,
        spec,
        value,
        reason: 'taken over from before',
      }),
    )
  }
  const { sequences } = answered(world.ledger.query({ op: 'sequence.list', ...asked, only: 'attention' }))
  t.strictSame(
    sequences.map(({ name }) => name),
    ['decimal 90', 'soma1 ZA'],
  )
})

t.test('a lock says how many hold it and wait for it, beyond those that it names', async (t) => {
  const world = new World()
  const a = world.open('a')
  const lock = (owner: string, mode: 'shared' | 'exclusive') =>
    a.do({ op: 'lock.acquire', owner, locks: [{ name: 'l', mode }], waitMs: -1, priority: 0 })
  for (let at = 0; at < 40; at++) lock(`r${at}`, 'shared')
  for (let at = 0; at < 1_001; at++) lock(`w${at}`, 'exclusive')
  const { holders, holderCount, queue, queueLength } = answered(
    world.ledger.query({ op: 'lock.get', namespace: 'erp', name: 'l' }),
  )
  t.strictSame([holders.length, holderCount, queue.length, queueLength], [32, 40, 1_000, 1_001])
  t.equal(answered(world.ledger.query({ op: 'lock.list', ...asked })).locks[0]?.holderCount, 40)
})
