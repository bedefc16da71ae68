import type { CommandRequest } from '@tranca/protocol'
import t from 'tap'
import { granted, lockOperation, openOperation, outcome, refused, SCOPE, unbound, World } from './kit.ts'

const next = (count = 1) =>
  ({ op: 'sequence.next', owner: 'u', name: 'id', scope: SCOPE, count, spec: FAST }) as const
const FAST = {
  kind: 'fast',
  digits: 'decimal',
  width: 6,
  prefix: '',
  start: '000001',
  reset: 'never',
  utcOffsetMinutes: 0,
  reservationTtlMs: 0,
  warnBelow: 0,
} as const

await t.test(
  'O4, O43: the same key gets the first answer, at every leader; another command is refused',
  async (t) => {
    const world = new World()
    const erp = world.openRemote('erp')
    const first = erp.call('k1', next())
    t.match(granted(first), { first: '000001' })
    t.notOk(world.ledger.isRepeated)
    t.same(erp.call('k1', next()), first)
    t.ok(world.ledger.isRepeated)
    world.failOver()
    t.same(erp.call('k1', next()), first, 'after a failover')
    t.match(erp.call('k1', next(2)), { cause: 'idReused', detail: { request: 'k1' } })
    t.match(granted(erp.call('k2', next())), { first: '000002' })
    const held = world.open('other').lock('u', 'A')
    t.equal(outcome(held), 'ok')
    const refusal = erp.call('k3', lockOperation('u', 'A'))
    t.equal(outcome(refusal), 'held')
    t.same(erp.call('k3', lockOperation('u', 'A')), refusal, 'a refusal is an answer, too')
  },
)

await t.test(
  'a request that waits keeps its place, however often it is sent, and whoever leads',
  async (t) => {
    const world = new World()
    const [holder, erp, later] = [world.open('holder'), world.openRemote('erp'), world.open('later')]
    holder.lock('u', 'A')
    const wanted = lockOperation('u', 'A', 60_000)
    t.equal(outcome(erp.call('k1', wanted)), 'waits')
    later.lock('u', 'A', 60_000)
    t.equal(outcome(erp.call('k1', wanted)), 'waits')
    world.failOver()
    t.equal(outcome(erp.call('k1', wanted)), 'waits')
    t.equal(world.ledger.sessions.waitingIdOf(erp.session, 'k1'), 1)
    holder.unlock('u', 'A')
    const granted = world.answerOf(erp, 1)
    t.equal(outcome(granted), 'ok')
    t.same(erp.call('k1', wanted), granted)
    t.equal(world.answerOf(later, 1), undefined)
    t.equal(world.ledger.sessions.waitingIdOf(erp.session, 'k1'), undefined)
  },
)

await t.test('answers are forgotten after some minutes, and never all at once', async (t) => {
  const world = new World({ answersPerSessionMax: 3 })
  const erp = world.openRemote('erp')
  for (const key of ['a', 'b']) erp.call(key, next())
  world.pass(200_000)
  erp.call('c', next())
  t.match(refused(erp.call('d', next())), { max: 3 })
  t.equal(outcome(erp.call('', { op: 'session.renew' })), 'ok', 'without a key nothing is kept')
  t.match(granted(erp.call('a', next())), { first: '000001' }, 'still known')
  world.failOver()
  world.pass(101_000)
  t.match(granted(erp.call('d', next())), { first: '000004' })
  t.match(granted(erp.call('c', next())), { first: '000003' }, 'younger than the others')
  t.match(granted(erp.call('a', next())), { first: '000005' }, 'too late: it is a new request')
  world.failOver()
})

await t.test('a connection cannot speak for such a session, and a call for no other', async (t) => {
  const world = new World()
  const [erp, app] = [world.openRemote('erp'), world.open('app')]
  app.resume()
  const { ledger } = world
  const key = new Uint8Array(16).fill(1)
  t.ok(ledger.sessions.opensSession(erp.session, key))
  t.equal(ledger.sessions.opensSession(erp.session, new Uint8Array(16)), false)
  t.equal(ledger.sessions.opensSession(app.session, app.key), false)
  t.equal(ledger.sessions.opensSession(99, key), undefined)
  const resume = { op: 'session.resume', session: erp.session, key, outstanding: [] } as const
  t.equal(
    outcome(ledger.apply({ session: 0, generation: 0, id: 1, acks: [], body: 0, operation: resume })),
    'badKey',
  )
})

await t.test('an owner loses what it has when its lease is over, and its waits do not count', async (t) => {
  const world = new World()
  const [erp, other] = [world.openRemote('erp'), world.open('other')]
  other.lock('u', 'B')
  erp.call('k1', lockOperation('ana', 'A'), 10_000)
  erp.call('k2', lockOperation('ana', 'B', 30_000), 10_000)
  world.pass(35_000)
  t.equal(outcome(other.lock('u', 'A')), 'held', 'it waits, so it lives')
  world.failOver()
  world.pass(6_000)
  t.equal(outcome(other.lock('u', 'A')), 'ok')
  erp.call('k3', lockOperation('ana', 'C'), 10_000)
  world.pass(8_000)
  erp.call('k4', { op: 'owner.keep', owners: ['ana'] })
  world.pass(8_000)
  t.equal(outcome(other.lock('u', 'C')), 'held', 'the keeper has named it')
  world.pass(3_000)
  t.equal(outcome(other.lock('u', 'C')), 'ok')
})

await t.test(
  'an owner that waits without an end lives for as long as its request is sent again',
  async (t) => {
    const world = new World()
    const [erp, other] = [world.openRemote('erp'), world.open('other')]
    other.lock('u', 'B')
    erp.call('k1', lockOperation('ana', 'A'), 10_000)
    for (let sent = 0; sent < 3; sent++) {
      t.equal(outcome(erp.call('k2', lockOperation('ana', 'B', -1), 10_000)), 'waits')
      erp.call('', { op: 'owner.keep', owners: ['ana'] })
      world.pass(25_000)
    }
    t.equal(outcome(other.lock('u', 'A')), 'held')
    world.pass(20_000)
    t.equal(outcome(other.lock('u', 'A')), 'ok')
  },
)

await t.test('every command of an owner renews its lease, and its release ends it', async (t) => {
  const world = new World()
  const [erp, other] = [world.openRemote('erp'), world.open('other')]
  erp.call('k1', lockOperation('ana', 'A'), 10_000)
  for (const name of ['B', 'C']) {
    world.pass(8_000)
    erp.call(name, lockOperation('ana', name))
  }
  t.equal(outcome(other.lock('u', 'A')), 'held', 'commands came, though they asked for no lease')
  other.lock('u', 'D')
  erp.call('k2', lockOperation('ana', 'D', 60_000))
  erp.call('k3', { op: 'owner.keep', owners: ['ana'] })
  erp.call('k4', lockOperation('ana', 'E'))
  world.pass(50_000)
  world.failOver()
  t.equal(outcome(other.lock('u', 'A')), 'held', 'another thread of the owner still waits')
  erp.call('k5', { op: 'owner.release', owner: 'ana' })
  erp.call('k6', lockOperation('ana', 'A'))
  world.pass(100_000)
  t.equal(outcome(other.lock('u', 'A')), 'held', 'the next one of this name has no lease')
})

await t.test('a new leader learns what is left of a minimum life', async (t) => {
  const world = new World()
  const opening = { ...openOperation(new Uint8Array(16), 'job'), op: 'session.begin', minLifeMs: 3_600_000 }
  const begin = () => granted(world.ledger.apply(unbound(opening as CommandRequest)))
  begin()
  world.pass(3_000_000)
  world.failOver()
  t.equal([...world.ledger.sessions.liveSessions()][0]!.minLifeMs, 600_000)
  t.equal(begin().minLifeMs, 600_000, 'a repeated request does not make it longer')
})
