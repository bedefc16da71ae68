// A database with another id on a counter that is in use, and the ordinary days that look the same.
import t from 'tap'
import { type Client, GAPLESS, granted, outcome, SCOPE } from './kit.ts'
import { check, DATABASE, DAY_MS, open, type Table } from './table-kit.ts'

const HERE = { timeline: 'one', address: 'db', catalog: 'erp' }
const OTHER_SERVER = { ...HERE, timeline: 'two' }
const OTHER_CATALOG = { ...HERE, catalog: 'other' }
const SECOND = DATABASE + 1
const REFUSED = 'databaseOfCounter'

interface Program {
  readonly client: Client
  readonly database: number
  table: Table
  place: Parameters<typeof check>[2]
  /** False while it cannot reach its table. */
  answers: boolean
  waitedMs: number
}

/** Production has stored three documents, and its program runs. */
function begin(level?: number, spec: object = GAPLESS) {
  const { world, a: admin, view } = open(spec, level)
  const programs = new Set<Program>()
  const pass = (ms: number) => {
    world.pass(ms)
    for (const { client, table, place, database, answers } of programs)
      if (answers) check(client, table, { ...place, database, ifDue: true })
  }
  const start = (database: number, place: Program['place'], table: Table = new Set()) => {
    world.pass(100)
    const program = { client: world.open('erp'), database, table, place, answers: true, waitedMs: 0 }
    const onWait = () => {
      program.waitedMs += 500
      pass(500)
    }
    t.equal(check(program.client, table, { ...place, database, start: 'samePlace', onWait }), 'checked')
    programs.add(program)
    return program
  }
  const stop = (program: Program) => {
    programs.delete(program)
    granted(program.client.do({ op: 'session.close' } as never))
  }
  const post = ({ client, database, table }: Program, scope = SCOPE) => {
    const result = client.reserve('u', 'nf', { database, scope })!
    if (!result.ok) return (result.detail.expectation as { code: string }).code
    const { value, id, period, row } = result.value as { row: { counter: string } } & Record<string, string>
    table.add(`${row.counter} ${value}`)
    const number = { scope: { ...scope, ...(period && { period }) }, value, id }
    granted(client.do({ op: 'sequence.confirm', owner: 'u', name: 'nf', ...number } as never))
    return Number(value)
  }
  const accept = (database: number) =>
    granted(admin.do({ op: 'sequence.acceptDatabase', database, reason: 'a branch' }))
  const production = start(DATABASE, HERE)
  for (let count = 0; count < 3; count++) post(production)
  pass(2_000)
  return { world, view, pass, start, stop, post, accept, production }
}

const company = (name: string) => ({ ...SCOPE, company: name })

for (const place of [HERE, { ...HERE, address: 'local' }]) {
  t.test(`a table is dropped and made again, and is reached at ${place.address}`, async (t) => {
    const { pass, start, post, production } = begin()
    production.table = new Set()
    const anew = start(SECOND, place, production.table)
    pass(60_000)
    pass(60_000)
    t.strictSame([post(anew), post(production)], [4, 5])
    t.ok(anew.waitedMs <= 500)
  })
}

t.test('a new container replaces the database, while the old programs still run', async (t) => {
  const { start, post, production } = begin()
  production.answers = false
  const anew = start(SECOND, OTHER_SERVER)
  t.strictSame([anew.waitedMs, post(anew)], [5_000, 4])
  t.equal(start(SECOND, OTHER_SERVER, anew.table).waitedMs, 0, 'only the first start waits')
  t.equal(post(start(SECOND + 1, { ...HERE, timeline: 'three' })), REFUSED, 'the new one is protected')
})

t.test('a database replaces a stopped one at once, and a forgotten worker does not stop it', async (t) => {
  const { pass, start, stop, post, production } = begin()
  stop(production)
  const anew = start(SECOND, OTHER_CATALOG)
  t.strictSame([anew.waitedMs, post(anew)], [0, 4])
  const worker = start(DATABASE, HERE, production.table)
  post(worker, company('02'))
  pass(2_000)
  t.strictSame([post(anew), post(anew, company('02'))], [5, 2])
})

t.test('the new programs start before the old ones stop', async (t) => {
  const { start, stop, post, production } = begin()
  const anew = start(SECOND, OTHER_SERVER)
  stop(production)
  t.equal(post(anew), 4)
})

t.test('a database that is gone stops counting, although its programs run', async (t) => {
  const { pass, start, post, production } = begin()
  const anew = start(SECOND, OTHER_SERVER)
  production.answers = false
  pass(75_000)
  t.equal(post(anew), 4)
})

t.test('a move or a failover keeps the id, and the protection', async (t) => {
  const { start, stop, post, production } = begin()
  stop(production)
  const moved = start(DATABASE, OTHER_SERVER, new Set(production.table))
  t.strictSame([moved.waitedMs, post(moved), post(start(SECOND, HERE))], [0, 4, REFUSED])
})

t.test('each company has its database and its counters', async (t) => {
  const { pass, start, post, production } = begin()
  const other = start(SECOND, OTHER_CATALOG)
  t.strictSame([post(other, company('02')), post(production)], [1, 4])
  pass(2_000)
  t.strictSame([post(other), post(production, company('02'))], [REFUSED, REFUSED])
})

t.test('databases that share a counter before the upgrade go on, also with new counters', async (t) => {
  const { world, pass, start, post, production } = begin(9)
  const branch = start(SECOND, OTHER_CATALOG)
  t.strictSame([branch.waitedMs, post(branch)], [0, 4])
  t.notMatch(JSON.stringify(world.rows().filter(([key]) => key.startsWith('B/'))), 'sessions')
  world.raise()
  pass(2_000)
  t.strictSame([post(branch), post(production)], [5, 6])
  t.strictSame([post(production, company('02')), post(branch, company('02'))], [1, 2])
  t.strictSame([post(branch, company('03')), post(production, company('03'))], [1, 2])
  t.equal(post(start(SECOND + 1, { ...OTHER_CATALOG, timeline: 'two' })), REFUSED)
})

for (const isNewContainer of [false, true]) {
  t.test(`the table of an accepted branch is made again (new container: ${isNewContainer})`, async (t) => {
    const { pass, start, post, accept, production } = begin()
    const branch = start(SECOND, OTHER_CATALOG)
    accept(SECOND)
    post(branch)
    pass(2_000)
    branch.table = new Set()
    branch.answers = !isNewContainer
    const anew = start(
      SECOND + 1,
      { ...OTHER_CATALOG, timeline: isNewContainer ? 'two' : 'one' },
      branch.table,
    )
    pass(60_000)
    t.equal(post(anew), 5)
    t.strictSame([post(production, company('02')), post(anew, company('02'))], [1, 2])
  })
}

t.test('the databases of a test namespace share its counters', async (t) => {
  const { world } = begin()
  const clients = [SECOND, SECOND + 1].map((database) => {
    const client = world.open('test', { namespace: 'staging' })
    if (database === SECOND) granted(client.do({ op: 'sequence.copy', from: 'erp', database }))
    check(client, new Set(), { ...HERE, catalog: `test-${database}`, database, start: 'samePlace' })
    return { client, database }
  })
  for (const { client, database } of clients) {
    const { value } = granted(client.reserve('u', 'nf', { database }))
    t.equal(outcome(client.confirm('u', 'nf', value as string)), 'ok')
  }
})

const places = {
  'in another catalog': OTHER_CATALOG,
  'under the same name on another server': OTHER_SERVER,
  'in a file of SQLite': { timeline: '-', readsOnly: true },
}
for (const [where, place] of Object.entries(places)) {
  t.test(`an empty database ${where} is refused until it is accepted`, async (t) => {
    const { world, view, start, post, accept, production } = begin()
    const test = start(SECOND, place)
    t.strictSame([test.waitedMs, post(test), post(production)], [500, REFUSED, 4])
    t.match(test.client.reserve('u', 'nf', { database: SECOND }), {
      cause: 'invalid',
      detail: { expected: `tranca sequence databases --accept ${SECOND} --reason TEXT -n erp` },
    })
    world.failOver()
    for (const { client } of [test, production]) client.resume()
    t.equal(post(test), REFUSED)
    accept(SECOND)
    t.strictSame([post(test, company('02')), post(production, company('02'))], [1, 2])
    t.strictSame([post(test), post(production), view(SECOND).second], [5, 6, undefined])
  })
}

t.test('the refusal lasts through idle days, short jobs, a deploy and a new year', async (t) => {
  const { pass, start, stop, post, production } = begin(undefined, { ...GAPLESS, reset: 'year' })
  const test = start(SECOND, OTHER_CATALOG)
  pass(20 * DAY_MS)
  post(production)
  for (let count = 0; count < 10; count++) stop(start(DATABASE, HERE, production.table))
  t.equal(post(test), REFUSED)
  const deployed = start(DATABASE, HERE, production.table)
  stop(production)
  t.equal(post(test), REFUSED)
  pass(22 * DAY_MS)
  t.strictSame([post(test), post(deployed)], [REFUSED, 1])
})

t.test('a database that was opened before the first document of a counter is refused too', async (t) => {
  const { start, post } = begin()
  const [one, other] = [SECOND, SECOND + 1].map((id) => start(id, { ...HERE, catalog: `erp-${id}` }))
  t.strictSame([post(one!, company('02')), post(other!, company('02'))], [1, REFUSED])
})

t.test('a table that was made again is protected as before', async (t) => {
  const { pass, start, post, production } = begin()
  production.table = new Set()
  const anew = start(SECOND, HERE, production.table)
  post(anew)
  pass(60_000)
  t.equal(post(start(SECOND + 1, OTHER_SERVER)), REFUSED)
})
