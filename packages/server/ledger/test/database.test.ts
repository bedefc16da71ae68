import { counterKey } from '@tranca/protocol'
import t from 'tap'
import { type Client, GAPLESS, granted, outcome, SCOPE, WALL, World } from './kit.ts'

const DATABASE = 7

function begin(limits = {}, level?: number) {
  const world = new World(limits, level)
  const [a, b] = [world.open('a'), world.open('b')]
  a.do({ op: 'sequence.define', name: 'nf', spec: GAPLESS })
  return { world, a, b }
}

function doubts(world: World, more = {}) {
  const read = { op: 'sequence.inDoubt', namespace: 'erp', prefix: '', limit: 100, ...more } as const
  return granted(world.query(read)) as { numbers: Record<string, unknown>[]; settledBeforeMs?: number }
}

const settle = (
  client: Client,
  verb: 'confirm' | 'rollback' | 'depart',
  number: Record<string, unknown>,
  more = {},
) => {
  const { value, id } = number
  const fields = { owner: 'v', name: 'nf', scope: SCOPE, value, id, document: '', ...more }
  return outcome(client.do({ op: `sequence.${verb}`, ...fields } as never))
}

const losses: Record<string, (world: World, holder: Client) => unknown> = {
  'its time ends': (world) => world.pass(1_001),
  'its owner ends': (_, holder) => holder.do({ op: 'owner.release', owner: 'u' }),
  'its session closes': (_, holder) => holder.do({ op: 'session.close' }),
  'its session expires': (world, holder) => world.expire(holder),
}

for (const [how, lose] of Object.entries(losses)) {
  t.test(`a number of a database goes into doubt when ${how}`, async (t) => {
    const { world, a, b } = begin()
    const number = granted(a.reserve('u', 'nf', { database: DATABASE, ttlMs: 1_000 }))
    t.strictSame(number.row, {
      counter: counterKey('erp', 'nf', { ...SCOPE, period: '' }),
      reservedMs: WALL,
    })
    world.failOver()
    lose(world, a)
    world.failOver()
    t.equal(granted(b.reserve('v', 'nf')).value, '000002')
    const [doubt] = doubts(world, { database: DATABASE }).numbers
    t.strictSame([doubt!.id, doubt!.database, doubt!.row], [number.id, DATABASE, number.row])
    t.strictSame(doubts(world, { database: 8 }).numbers, [])
    t.equal(settle(b, 'rollback', number), 'inDoubt')
    t.equal(settle(b, 'rollback', number, { database: 8 }), 'inDoubt', 'another database knows nothing')
    t.equal(settle(b, 'rollback', number, { database: DATABASE }), 'ok')
    t.equal(settle(b, 'rollback', number, { database: DATABASE }), 'ok', 'a second client says the same')
    t.equal(granted(b.reserve('v', 'nf')).value, '000001')
  })
}

t.test('a number that only living holders give back is never skipped', async (t) => {
  const { b } = begin()
  for (let failure = 0; failure < 6; failure++) settle(b, 'rollback', granted(b.reserve('v', 'nf')))
  t.equal(granted(b.reserve('v', 'nf')).value, '000001')
})

t.test('a suspect number that is used or declared leaves nothing behind', async (t) => {
  const { world, a, b } = begin()
  for (let times = 0; times < 4; times++) a.reserve('u', 'nf')
  world.expire(a)
  settle(b, 'confirm', granted(b.reserve('v', 'nf')))
  const gap = {
    op: 'sequence.gap',
    owner: 'v',
    name: 'nf',
    scope: SCOPE,
    reason: 'the forms were torn',
  } as const
  b.do({ ...gap, from: '000002', to: '000002' })
  b.do({ ...gap, from: '000003', to: '000004' })
  t.strictSame(
    world.rows().filter(([key]) => key.startsWith('T/')),
    [],
  )
})

t.test('a suspect number stays suspect while it waits for a database', async (t) => {
  const { world, a, b } = begin()
  a.reserve('u', 'nf')
  world.expire(a)
  const number = granted(b.reserve('v', 'nf', { database: DATABASE, ttlMs: 10 }))
  world.pass(11)
  world.failOver()
  settle(b, 'rollback', number, { database: DATABASE })
  for (let failure = 0; failure < 3; failure++) settle(b, 'rollback', granted(b.reserve('v', 'nf')))
  t.equal(granted(b.reserve('v', 'nf')).value, '000002', 'it is passed over after three failures')
})

t.test('the database cannot give back a number whose document was sent', async (t) => {
  const { world, a, b } = begin()
  const early = granted(a.reserve('u', 'nf', { database: DATABASE }))
  const late = granted(a.reserve('u', 'nf', { database: DATABASE, ttlMs: 10 }))
  world.pass(11)
  for (const number of [early, late]) {
    t.equal(settle(a, 'depart', number), 'ok')
    t.equal(settle(b, 'rollback', number, { database: DATABASE }), 'inDoubt')
  }
  t.strictSame(doubts(world, { database: DATABASE }).numbers, [])
})

t.test('a table may be pruned only up to the oldest open reservation', async (t) => {
  const { world, a } = begin()
  const before = () => doubts(world, { database: DATABASE }).settledBeforeMs
  const number = granted(a.reserve('u', 'nf', { database: DATABASE, ttlMs: 1_000 }))
  world.pass(500)
  t.equal(before(), WALL)
  world.pass(1_000)
  t.equal(before(), WALL)
  settle(a, 'confirm', number)
  t.equal(before(), WALL + 1_500)
})

t.test('a program may list the numbers of its database that are still reserved', async (t) => {
  const { world, a } = begin()
  a.reserve('u', 'nf', { database: DATABASE })
  a.reserve('u', 'nf', { database: DATABASE, ttlMs: 10 })
  a.reserve('u', 'nf', { database: 8 })
  a.reserve('u', 'nf')
  world.pass(11)
  const values = (more: object) => doubts(world, more).numbers.map(({ value }) => value)
  t.strictSame(values({ database: DATABASE }), ['000002'])
  t.strictSame(values({ database: DATABASE, reserved: true }), ['000001', '000002'])
  t.strictSame(values({ reserved: true }), ['000002'])
})

t.test('chained sequences and too many open numbers are refused', async (t) => {
  const { a } = begin({ doubtsMax: 1 })
  a.do({ op: 'sequence.define', name: 'ft', spec: GAPLESS })
  a.do({ op: 'sequence.configure', name: 'ft', chained: true })
  t.equal(outcome(a.reserve('u', 'ft', { database: DATABASE })), 'invalid')
  t.equal(outcome(a.reserve('u', 'nf', { database: DATABASE })), 'ok')
  t.equal(outcome(a.reserve('u', 'nf', { database: DATABASE })), 'doubtsExceeded')
})

t.test('a number in doubt is listed with the prefix that it was issued with', async (t) => {
  const { world, a } = begin()
  const number = granted(a.reserve('u', 'nf'))
  t.equal(outcome(a.do({ op: 'sequence.define', name: 'nf', spec: { ...GAPLESS, prefix: 'A27-' } })), 'ok')
  world.failOver()
  settle(a, 'depart', number)
  world.failOver()
  t.equal(doubts(world).numbers[0]!.prefix, 'A')
})

t.test('the key of a counter never changes, and tells names apart that a database would not', async (t) => {
  const scope = { company: '01', branch: '0101', period: '2026' }
  t.equal(counterKey('producao', 'nf', scope), 'nf/01/0101/2026#f8d9a95e99f6c1c5')
  t.equal(counterKey('producao', 'nf', { ...scope, company: ' 01  ' }), counterKey('producao', 'nf', scope))
  const names = ['nf', 'NF', "n'f", 'n"f', 'nç', 'nã', `${'x'.repeat(500)}a`, `${'x'.repeat(500)}b`]
  const keys = [...names.map((name) => counterKey('p', name, scope)), counterKey('q', 'nf', scope)]
  t.equal(new Set(keys.map((key) => key.toLowerCase())).size, keys.length)
  t.strictSame(
    keys.filter((key) => !/^[\w./#-]{1,100}$/.test(key)),
    [],
  )
})

t.test('a counter that the first release made with blanks counts for every spelling', async (t) => {
  const { world, a } = begin({}, 2)
  const next = (company: string) => granted(a.reserve('u', 'nf', { scope: { company, branch: '' } })).value
  t.strictSame(['02 ', '03 ', '03 ', '03'].map(next), ['000001', '000001', '000002', '000001'])
  world.raise()
  t.equal(next('02'), '000002')
  world.failOver()
  t.strictSame(['02', '02   ', '02 '].map(next), ['000003', '000004', '000005'])
  t.strictSame(['03 ', '03'].map(next), ['000003', '000002'], 'two counters that exist both go on')
})
