import t from 'tap'
import { Format } from '../src/format.ts'
import { listWords } from '../src/list-words.tsx'
import { type Listing, ListingError, pageOf, readAsked, select } from '../src/server/index.ts'

interface Person {
  readonly id: number
  readonly name: string
  readonly state: string
  readonly sinceMs: number
  readonly idleMs?: number
}

const people: Listing<Person> = {
  key: ({ id }) => id,
  sort: '-since',
  counted: ['state', 'marks'],
  columns: {
    name: { of: ({ name }) => name, also: ({ id }) => `#${id}` },
    state: { of: ({ state }) => state, match: 'whole' },
    marks: { of: ({ id }) => (id === 1 ? 'late paid' : 'paid'), match: 'word' },
    since: { of: ({ sinceMs }) => sinceMs, kind: 'time' },
    idle: { of: ({ idleMs }) => idleMs, kind: 'duration' },
  },
}

const rows: readonly Person[] = [
  { id: 1, name: 'Márcia', state: 'in', sinceMs: 30, idleMs: 5 },
  { id: 2, name: 'ana 10', state: 'in', sinceMs: 10 },
  { id: 3, name: 'Ana 9', state: 'out', sinceMs: 20 },
]
const ask = (query: string) => readAsked(new URLSearchParams(query), people)
const ids = (query: string) => select(rows, people, ask(query)).map(({ id }) => id)

t.test('filters and orders as people expect', async (t) => {
  t.same(ids(''), [1, 3, 2], 'the order of the list itself')
  t.same(ids('sort=name'), [3, 2, 1], '9 before 10, and capitals do not count')
  t.same(ids('sort=-name'), [1, 2, 3])
  t.same(ids('sort=idle'), [2, 3, 1], 'what has no value comes first')
  t.same(ids('name=marcia'), [1], 'without the accent')
  t.same(ids('name=%233'), [3], 'by what stands beside the name')
  t.same(ids('find=ANA'), [3, 2])
  t.same(ids('find=in'), [], 'only columns of text are searched')
  t.same(ids('state=in'), [1, 2])
  t.same(ids('state=in,out'), [1, 3, 2], 'several values')
  t.same(ids('state=i'), [], 'a whole value only')
  t.same(
    [ids('marks=late'), ids('marks=late,paid'), ids('marks=pai')],
    [[1], [1, 3, 2], []],
    'one of its words',
  )
  t.same(ids('name=&state='), [1, 3, 2], 'an empty field is no filter')
})

t.test('pages: what is shown stays where it is, and everything is counted', async (t) => {
  const page = pageOf(rows, people, ask('size=1&page=2&keep=1,2,99'))
  t.same([page.rows.map(({ id }) => id), page.kept.map(({ id }) => id)], [[3], [1, 2]])
  t.match(page, { total: 3, all: 3, page: 2, size: 1, counts: { state: { in: 2, out: 1 } } })
  t.match(page.counts, { marks: { late: 1, paid: 3 } }, 'a row counts for each of its words')
  t.match(pageOf(rows, people, ask('size=2&page=50')), { page: 2 }, 'beyond the end: the last page')
  t.match(pageOf(rows, people, ask('state=out')), { total: 1, all: 3, counts: { state: { in: 2, out: 1 } } })
  t.match(pageOf([], people, ask('')), { rows: { length: 0 }, total: 0, page: 1 })
})

t.test('one thing is not several', async (t) => {
  const { count } = listWords(new Format('pt-BR'), { none: '', noneHint: '', count: ['conexão', 'conexões'] })
  t.same([count(0, 0, 1), count(0, 0, 2)], ['1 conexão sem o filtro.', '2 conexões sem o filtro.'])
})

t.test('a query that fits nothing is refused by field, value and expectation', async (t) => {
  for (const [query, field] of [
    ['sort=age', 'sort'],
    ['page=0', 'page'],
    ['page=x', 'page'],
    ['size=201', 'size'],
    ['age=5', '(query)'],
    ['constructor=5', '(query)'],
    [`name=${'x'.repeat(600)}`, 'name'],
    [`keep=${Array.from({ length: 201 }, (_, at) => at)}`, 'keep'],
  ] as const) {
    try {
      ask(query)
      t.fail(query)
    } catch (error) {
      t.ok(error instanceof ListingError && error.field === field && error.expected !== '', query)
    }
  }
})

t.test('ten thousand rows stop nobody', async (t) => {
  const many = Array.from({ length: 10_000 }, (_, id) => ({
    id,
    name: `Márcia Oliveira ${(id * 7_919) % 10_000}`,
    state: 'in',
    sinceMs: id,
  }))
  const look = () => pageOf(many, people, ask('sort=name&name=marcia'))
  t.match(look(), { total: 10_000, rows: [{ name: 'Márcia Oliveira 0' }, { name: 'Márcia Oliveira 1' }] })
  const times = Array.from({ length: 5 }, () => {
    const { user } = process.cpuUsage()
    look()
    return (process.cpuUsage().user - user) / 1_000
  })
  // A tenth of what a collator takes.
  t.ok(Math.min(...times) < 100, `${Math.round(Math.min(...times))} ms of a processor`)
})
