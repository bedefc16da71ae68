// Needs: time

import { Random } from '@tranca/tool'
import { testSeeds } from '@tranca/tool/random'
import t from 'tap'
import type { GapRecord } from '../src/contract.ts'
import { type Client, FAST, GAPLESS, granted, outcome, refused, SCOPE, World } from './kit.ts'

const DATABASE = 7
const padded = (number: number) => String(number).padStart(6, '0')

function start(spec = GAPLESS) {
  const world = new World()
  const a = world.open('a')
  a.do({ op: 'sequence.define', name: 'nf', spec })
  const records = () => {
    const read = { op: 'sequence.gaps', namespace: 'erp', name: 'nf', limit: 1_000 } as const
    const { gaps } = granted(world.query(read)) as { gaps: (GapRecord & { id: number })[] }
    return gaps.toSorted((one, other) => (one.from < other.from ? -1 : 1))
  }
  const gaps = () =>
    records().map(({ from, to, filing }) =>
      `${from}..${to} ${filing?.state ?? 'open'} ${filing?.code ?? ''}`.trim(),
    )
  return { world, a, records, gaps }
}

function report(client: Client, more: object) {
  const request = { name: 'nf', scope: SCOPE, used: [], unused: [], isRecorded: false, ...more }
  return granted(client.do({ op: 'sequence.emergencyUse', ...request }))
}

/** Reserves one number for each letter: `c` is confirmed, `f` is free again, and `r` stays reserved. */
function issue(client: Client, fates: string): void {
  const values = [...fates].map(() => granted(client.reserve('u', 'nf')).value as string)
  for (const [at, value] of values.entries()) {
    if (fates[at] === 'c') granted(client.confirm('u', 'nf', value))
    if (fates[at] === 'f') granted(client.rollBack('u', 'nf', value))
  }
}

t.test('free and reserved numbers after the last document count as used', async (t) => {
  const { world, a, gaps } = start()
  issue(a, 'fcfrf')
  t.strictSame(report(a, { last: '000008' }), { twice: [], isSettled: true })
  world.failOver()
  t.strictSame(gaps(), [
    '000003..000003 used',
    '000004..000004 used',
    '000005..000005 used',
    '000006..000008 used',
  ])
  t.strictSame(
    [1, 2].map(() => granted(a.reserve('u', 'nf')).value),
    ['000001', '000009'],
  )
})

t.test('with the table, only the reported numbers are taken, and none is a double', async (t) => {
  const { a, gaps } = start()
  issue(a, 'cfrf')
  t.strictSame(report(a, { used: ['000001', '000002', '000003'], isRecorded: true }).twice, [])
  t.strictSame(gaps(), ['000002..000003 used'])
  t.equal(granted(a.reserve('u', 'nf')).value, '000004')
})

t.test('the holder of a number that a fallback has used cannot confirm it', async (t) => {
  const { a } = start()
  issue(a, 'r')
  report(a, { used: ['000001'] })
  t.equal(outcome(a.confirm('u', 'nf', '000001')), 'notReserved')
})

t.test(
  'a used number that was confirmed, sent or declared is a double until somebody files it',
  async (t) => {
    const { world, a, gaps, records } = start()
    issue(a, 'crfffc')
    const common = { owner: 'u', name: 'nf', scope: SCOPE }
    granted(a.do({ op: 'sequence.depart', ...common, value: '000002', document: '' }))
    granted(
      a.do({
        op: 'sequence.gap',
        ...common,
        from: '000003',
        to: '000005',
        reason: 'nobody needs these numbers',
      }),
    )
    const file = (id: number, state: 'exported' | 'used') =>
      granted(
        a.do({ op: 'sequence.file', owner: 'u', name: 'nf', gaps: [id], state, protocol: '', code: '' }),
      )
    file(records()[0]!.id, 'exported')
    const used = ['000001', '000002', '000004']
    t.strictSame(report(a, { used }).twice, used)
    t.strictSame(report(a, { used }).twice, [], 'the same report again')
    world.failOver()
    t.strictSame(gaps(), [
      '000001..000002 used twice',
      '000003..000003 exported',
      '000004..000004 used twice',
      '000005..000005 exported',
    ])
    t.equal(world.ledger.counts().issuedTwice, 3)
    file(records()[0]!.id, 'used')
    t.equal(world.ledger.counts().issuedTwice, 1)
  },
)

t.test('a value that does not fit stops the counter until it is set', async (t) => {
  const { world, a } = start(FAST)
  const next = () => a.do({ op: 'sequence.next', owner: 'u', name: 'nf', scope: SCOPE, count: 1 })
  t.equal(report(a, { last: 'ABC', used: ['000003'] }).isSettled, false)
  world.failOver()
  t.strictSame([outcome(next()), refused(next())], ['unsettled', { name: 'nf', value: 'ABC' }])
  t.equal(world.ledger.counts().unsettled, 1)
  granted(
    a.do({
      op: 'sequence.set',
      owner: 'u',
      name: 'nf',
      scope: SCOPE,
      value: '000003',
      reason: 'the last one',
    }),
  )
  t.equal(report(a, { last: 'ABC' }).isSettled, true, 'the same value does not stop it again')
  t.equal(granted(next()).first, '000004')
  t.equal(world.ledger.counts().unsettled, 0)
})

t.test('a sequence that nobody knows does not begin with its first number', async (t) => {
  const { a } = start()
  t.equal(report(a, { name: 'other', used: ['000001'] }).isSettled, false)
  t.equal(outcome(a.reserve('u', 'other', { spec: GAPLESS })), 'unsettled')
})

t.test('an administrator can take a wrong last number back', async (t) => {
  const { a, records } = start()
  issue(a, 'c')
  report(a, { last: '999999' })
  const common = { owner: 'u', name: 'nf' }
  granted(
    a.do({
      op: 'sequence.file',
      ...common,
      gaps: [records()[0]!.id],
      state: 'reopened',
      protocol: '',
      code: '',
    }),
  )
  granted(a.do({ op: 'sequence.undo', ...common, scope: SCOPE, reason: 'the fallback was wrong' }))
  t.equal(granted(a.reserve('u', 'nf')).value, '000002')
})

t.test('a bound sequence issues numbers only for its database', async (t) => {
  const { world, a } = start()
  const bind = (more: object) => outcome(a.do({ op: 'sequence.bind', name: 'nf', ...more }))
  const days = { validFrom: '2026-01-01', validUntil: '2026-12-31' }
  const ranges = [{ prefix: '', from: '000001', to: '000100', attachment: '', ...days }]
  const authorize = () =>
    outcome(
      a.do({ op: 'sequence.authorize', owner: 'u', name: 'nf', scope: SCOPE, ranges, reason: 'a new range' }),
    )
  t.equal(bind({ database: DATABASE }), 'ok')
  world.failOver()
  t.strictSame(
    [{}, { database: 8 }, { database: DATABASE }].map((more) => outcome(a.reserve('u', 'nf', more))),
    ['databaseOnly', 'databaseOnly', 'ok'],
  )
  t.strictSame([bind({ database: 8 }), authorize()], ['databaseOnly', 'databaseOnly'])
  t.equal(bind({}), 'ok')
  world.failOver()
  t.strictSame(
    [outcome(a.reserve('u', 'nf')), authorize(), bind({ database: DATABASE })],
    ['ok', 'ok', 'invalid'],
  )
  a.do({ op: 'sequence.define', name: 'fast', spec: FAST })
  t.equal(bind({ name: 'fast', database: DATABASE }), 'wrongKind')
  t.equal(bind({ name: 'none', database: DATABASE }), 'unknownSequence')
})

t.test('the reports of several machines give the same result in any order, and repeated', async (t) => {
  for (const seed of testSeeds(100)) {
    const random = new Random(seed)
    const { world, a, records } = start()
    const before = Array.from({ length: random.integer(0, 6) }, () => random.pick(['c', 'f', 'r'])).join('')
    issue(a, before)
    const first = before.lastIndexOf('c') + 2
    const numbers = Array.from({ length: random.integer(1, 20) }, (_, at) => {
      return { value: padded(first + at), machine: random.below(3), isUsed: random.chance(0.7) }
    })
    for (const machine of [random.below(3), random.below(3), 0, 1, 2, random.below(3)]) {
      const of = (isUsed: boolean) =>
        numbers.filter((one) => one.machine === machine && one.isUsed === isUsed).map(({ value }) => value)
      report(a, { last: numbers.at(-1)!.value, used: of(true), unused: of(false) })
      world.failOver()
    }
    const states = numbers.map(({ value }) =>
      records()
        .filter(({ from, to }) => from <= value && value <= to)
        .map(({ filing }) => (filing === undefined ? 'open' : filing.state + filing.code)),
    )
    t.strictSame(
      states,
      numbers.map(({ isUsed }) => [isUsed ? 'used' : 'open']),
      `seed ${seed}`,
    )
  }
})

t.test('a record does not reach across one of a value that counting leaves out', async (t) => {
  const { a, gaps } = start({ ...GAPLESS, digits: 'soma1', width: 2, start: '09' })
  issue(a, 'ccc')
  report(a, { used: ['0A'] })
  report(a, { used: ['09', '10', '11'] })
  t.strictSame(gaps(), ['09..09 used twice', '0A..0A used twice', '10..11 used twice'])
})

t.test('no report throws, also with letters that counting leaves out', async (t) => {
  for (const seed of testSeeds(100)) {
    const random = new Random(seed)
    const { world, a, records } = start({
      ...GAPLESS,
      digits: 'soma1',
      width: 2,
      start: random.pick(['01', '95', '0X']),
    })
    const value = () => random.pick([...'0199A']) + random.pick([...'0189AYZ'])
    const values = () => Array.from({ length: random.below(5) }, value)
    for (let round = 0; round < 6; round++) {
      const number = a.reserve('u', 'nf')
      if (number?.ok && random.chance(0.5)) a.rollBack('u', 'nf', granted(number).value as string)
      report(a, { used: values(), unused: values(), isRecorded: random.chance(0.3) })
      world.failOver()
    }
    t.ok(
      records().every(({ from, to }, at, all) => from <= to && from > (all[at - 1]?.to ?? '')),
      `seed ${seed}`,
    )
  }
})
