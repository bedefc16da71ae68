import t from 'tap'
import type { HistoryLine } from '../src/contract.ts'
import { restored } from '../src/index.ts'
import { Ledger } from '../src/ledger.ts'
import { checkout, keyBody, LicenseWorld, rules, take } from './license-kit.ts'

function lines(
  world: LicenseWorld,
  asked: { after?: number; limit?: number; timeline?: boolean } = {},
): readonly HistoryLine[] {
  const result = world.query({ op: 'history.list', limit: 100, ...asked })
  if (!result.ok) throw new Error(result.cause)
  return result.value.lines as HistoryLine[]
}

const reported = (world: LicenseWorld) =>
  lines(world)
    .toReversed()
    .map(({ kind, name, by, value, reason }) => [kind, name, by, value, reason])

const member = { op: 'member.set', id: 1, name: 'n1', peer: 'n1:1', client: 'n1:2', by: 'eva' } as const

await t.test('a change of the members has a date, though its entry brings no clock', async (t) => {
  const world = new LicenseWorld()
  const { wallMs } = world
  world.wallMs = 0
  world.begin()
  world.ledger.applyDuty(member)
  t.match(lines(world), [{ kind: 'member.added', atMs: wallMs }])
})

await t.test('what administrators do is written down, with who, and survives a failover', async (t) => {
  const world = new LicenseWorld()
  world.ledger.applyDuty(member)
  world.ledger.applyDuty({ op: 'member.drained', id: 1, drained: true, forMs: 60_000, by: 'eva' })
  world.ledger.applyDuty({ op: 'member.drained', id: 1, drained: false, forMs: 0 })
  world.install(keyBody([{ id: 3, quantity: 4 }]))
  const a = world.open('erp')
  rules(a, 1, [])
  world.ledger.applyDuty({ op: 'session.named', session: a.session, by: 'ana, erp, 10.0.0.9:1' })
  const { grant } = take(a, 3, { owner: 'w', user: 'rui' })
  a.do({ op: 'license.forceRelease', grant, reason: 'gone home', coolDownMs: 0 })
  a.do({ op: 'license.forceRelease', grant, reason: 'again', coolDownMs: 0 })
  world.ledger.applyDuty({ op: 'history.written', kind: 'of.tomorrow', name: 'x', value: '', reason: '' })
  const expected = [
    ['member.added', 'n1', 'eva', 'n1:1', ''],
    ['member.drained', 'n1', 'eva', '60000', ''],
    ['member.undrained', 'n1', '', '', ''],
    ['license.key', '', '', '1', 'license'],
    ['license.rules', '', 'erp', '1', ''],
    ['license.forced', '3', 'ana, erp, 10.0.0.9:1', 'rui', 'gone home'],
    ['of.tomorrow', 'x', '', '', ''],
  ]
  t.strictSame(reported(world), expected, 'what was refused is not there')
  world.failOver()
  t.strictSame(reported(world), expected)
  const state = restored(world.ledger.rows(), {
    incarnation: '2-x',
    index: 900,
    term: 9,
    wallMs: 5,
    by: 'bia',
    members: [],
  })
  world.goOnWith(state.rows, state)
  t.strictSame(reported(world).slice(7), [
    ['cluster.restored', '', 'bia', '900', ''],
    ['history.hole', '', '', '8..', 'restored'],
    ['member.removed', 'n1', 'bia', '', ''],
  ])
})

await t.test('the oldest lines go first, and pages meet without a gap', async (t) => {
  const world = new LicenseWorld({ historyMax: 5 })
  for (let times = 1; times <= 12; times++) {
    world.ledger.applyDuty({ op: 'history.written', kind: 'k', name: String(times), value: '', reason: '' })
    if (times % 4 === 0) world.failOver()
  }
  t.same(
    lines(world).map(({ name }) => name),
    ['12', '11', '10', '9', '8'],
  )
  t.match(world.query({ op: 'history.list', limit: 2 }), { value: { next: 11 } })
  t.same(
    lines(world, { after: 11, limit: 2 }).map(({ name }) => name),
    ['10', '9'],
  )
  t.match(world.query({ op: 'history.list', limit: 2, after: 9 }), { value: { lines: [{ name: '8' }] } })
  t.same(lines(world, { after: 8 }), [])
  t.same(lines(world, { after: 1 }), [], 'gone meanwhile')
})

await t.test('neither incidents nor a member that keeps crashing push other lines out', async (t) => {
  const world = new LicenseWorld({ historyMax: 4 })
  world.ledger.applyDuty(member)
  for (let at = 0; at < 20; at++) {
    for (const step of ['began', 'began', 'ended', 'closed', 'closed'] as const)
      world.ledger.applyDuty({ op: 'incident.changed', step, incident: 'x', kind: 'finding.ended' })
    world.failOver()
  }
  for (let at = 0; at < 20; at++)
    world.ledger.applyDuty({
      op: 'history.written',
      kind: 'member.started',
      name: 'n2',
      value: '',
      reason: '',
    })
  world.failOver()
  const ids = (asked: object) => lines(world, asked).map(({ id }) => id)
  t.strictSame(ids({ timeline: true }), [61, 60, 59, 58, 41, 40, 39, 38, 1])
  t.strictSame(ids({ timeline: true, after: 40, limit: 2 }), [39, 38])
  t.strictSame(ids({}), [61, 60, 59, 58], 'a released reader meets no gap')
})

await t.test('each refused user counts once, and the names are bounded', async (t) => {
  const world = new LicenseWorld()
  world.install(keyBody([{ id: 3, quantity: 1 }]))
  const erp = world.open('erp')
  take(erp, 3, { user: 'ana' })
  for (let at = 0; at < 400; at++) checkout(erp, 3, { owner: 'w', user: `user-${100 + (at % 200)}` })
  world.failOver()
  const answer = () => world.query({ op: 'history.list', limit: 1, timeline: true })
  t.match(answer(), {
    value: { open: [{ kind: 'users.unserved', value: '200', reason: /^user-100, .*user-148 \(\+151\)$/ }] },
  })
  erp.do({ op: 'license.rules', version: 1, rules: [], usageDays: 0 })
  t.match(
    answer(),
    { value: { open: [{ value: '200', reason: /^$/ }] } },
    'no usage is kept, so nobody is named',
  )
})

await t.test('users who are refused for any cause are named, by cause, and a query is not', async (t) => {
  const world = new LicenseWorld()
  world.install(keyBody([{ id: 3, quantity: 9 }]))
  const erp = world.open('erp')
  const rule = { kind: 'exclude', product: 3, subject: { type: 'user', value: 'bia' } } as const
  erp.do({ op: 'license.rules', version: 1, rules: [rule] })
  for (const user of ['ana', 'bia', 'bia']) checkout(erp, 3, { owner: user, user })
  checkout(erp, 'missing', { owner: 'caio', user: 'caio' })
  checkout(erp, 'missing', { owner: 'davi', user: 'davi', mode: 'query' })
  world.failOver()
  const answer = world.ledger.query({ op: 'history.list', limit: 1, timeline: true })
  t.strictSame(
    answer.ok && answer.value.open!.map(({ kind, name, value, reason }) => [kind, name, value, reason]),
    [
      ['users.refused', 'excluded', '1', 'bia'],
      ['users.refused', 'unknownFeature', '1', 'caio'],
    ],
  )
})

await t.test('the first entry of a cluster ends no outage', async (t) => {
  const ledger = new Ledger({ sink: { answer: () => {}, event: () => {} } })
  const starts = [1, 2].map((index) => {
    ledger.begin({ index, term: index, timeMs: index, wallMs: index * 9_000 })
    ledger.applyDuty({ op: 'incident.changed', step: 'interrupted', incident: 'service stopped' })
    return ledger.incidents.open().map(({ sinceMs }) => sinceMs)
  })
  t.strictSame(starts, [[], [9_000]])
})

await t.test(
  'the silence of a client lasts from a TTL before its expiry until that client is back',
  async (t) => {
    const world = new LicenseWorld()
    const { session, generation } = world.open('erp-1')
    world.ledger.applyDuty({ op: 'session.expire', session, generation, term: world.term, isSilent: true })
    const lengths = () => {
      const answer = world.ledger.query({ op: 'history.list', limit: 1, timeline: true })
      return (
        answer.ok && answer.value.open!.map(({ kind, atMs, untilMs }) => [kind, untilMs && untilMs - atMs])
      )
    }
    world.failOver()
    world.pass(90_000)
    world.open('erp-2')
    t.strictSame(lengths(), [['sessions.silent', undefined]])
    world.open('erp-1')
    t.strictSame(lengths(), [['sessions.silent', 120_000]])
  },
)
