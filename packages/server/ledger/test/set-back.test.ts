import t from 'tap'
import { nextIncarnation, type Position, restored } from '../src/index.ts'
import { GAPLESS, granted, outcome, SCOPE, World } from './kit.ts'

function marked(): World {
  const world = new World()
  world.ledger.applyDuty({ op: 'marks.begun', key: 'secret', nonce: 'aa' })
  return world
}

function newLeader(world: World, nonce: string): void {
  world.term += 1
  world.begin()
  world.ledger.applyDuty({ op: 'leader.start', node: 1, nonce })
}

function show(world: World, { epoch }: Position): boolean {
  world.begin()
  const duty = { op: 'cluster.setBack', witness: 'app', members: [], aheadMs: world.wallMs, epoch } as const
  return granted(world.ledger.applyDuty(duty)).isNew as boolean
}

await t.test('a position of another history is lost, also when this one has passed its index', async (t) => {
  const [lost, world] = [marked(), marked()]
  const common = lost.ledger.recovery.position!
  lost.begin()
  const oneMore = lost.ledger.recovery.position!
  newLeader(lost, 'bb')
  const nextTerm = lost.ledger.recovery.position!
  const verdicts = () =>
    [common, oneMore, nextTerm].map((position) => world.ledger.recovery.verdictOn(position))
  t.strictSame(verdicts(), ['reached', 'lost', 'lost'])
  newLeader(world, 'cc')
  for (let left = 10; left > 0; left--) world.begin()
  world.failOver()
  t.strictSame(verdicts(), ['reached', 'lost', 'lost'])
  for (let left = 100; left > 0; left--) newLeader(world, 'dd')
  t.strictSame(verdicts(), ['past', 'past', 'past'], 'terms that are forgotten prove nothing')
})

await t.test(
  'a cluster that was set back ends sessions, raises tokens and holds sequences, once',
  async (t) => {
    const world = marked()
    const [holder, waiter] = [world.open('holder'), world.open('waiter')]
    const { token } = granted(holder.lock('u', 'SA1'))
    waiter.lock('u', 'SA1', 60_000)
    holder.reserve('u', 'nf', { spec: GAPLESS })
    const before = world.ledger.recovery.position!
    t.equal(show(world, before), true)
    t.equal(outcome(world.answerOf(waiter, waiter.id)), 'sessionUnknown', 'a waiter does not get the lock')
    t.equal(outcome(holder.resume()), 'sessionUnknown')
    world.failOver()
    t.match(world.ledger.recovery.unresolvedSetBack, { proof: 'ahead', witness: 'app' })

    const client = world.open('next')
    t.ok((granted(client.lock('u', 'SA1')).token as number) > (token as number) + 1e12)
    t.equal(outcome(client.reserve('u', 'nf')), 'sequenceHeld')
    t.equal(outcome(client.reserve('u', 'new', { spec: GAPLESS })), 'sequenceHeld')
    client.do({
      op: 'sequence.set',
      owner: 'u',
      name: 'nf',
      scope: SCOPE,
      value: '000047',
      reason: 'the ERP',
    })
    t.equal(world.ledger.recovery.unresolvedSetBack, undefined)
    t.equal(world.ledger.recovery.verdictOn({ ...before, index: 1e6 }), 'past')
    t.equal(show(world, before), false)
    t.equal(granted(client.reserve('u', 'nf')).value, '000048')
  },
)

await t.test('members prove each loss once', async (t) => {
  const world = marked()
  const report = (start: number, aheadMs?: number) => {
    world.pass(1_000)
    const duty = { op: 'cluster.setBack', witness: 'n1', members: [{ id: 1, start }] } as const
    return granted(world.ledger.applyDuty(aheadMs === undefined ? duty : { ...duty, aheadMs })).isNew
  }
  const lostMs = world.wallMs
  t.strictSame([report(3), report(3), report(4)], [true, false, true])
  t.equal(report(0, lostMs), false, 'a member that returns late knows only what is held already')
  t.equal(report(0, world.wallMs + 1), true)
  t.ok(world.ledger.recovery.unresolvedSetBack, 'without counters, an administrator must accept it')
  world.open('admin').do({ op: 'sequence.accept', owner: 'u', name: '', reason: 'no sequences' })
  t.equal(world.ledger.recovery.unresolvedSetBack, undefined)
})

await t.test('a restore outdates all marks, and a test system does not get the key', async (t) => {
  const world = marked()
  const position = { ...world.ledger.recovery.position!, index: 1e6 }
  const restore = (isCopy: boolean) => {
    const { index, incarnation } = world.ledger
    const next = new World()
    const facts = { index, term: world.term, wallMs: world.wallMs, by: 'ana', members: [], isCopy }
    const state = restored(world.ledger.rows(), { ...facts, incarnation: nextIncarnation(incarnation, 'ee') })
    next.goOnWith(state.rows, state)
    return next.ledger
  }
  t.equal(restore(false).recovery.verdictOn(position), 'past')
  t.equal(
    world.ledger.recovery.verdictOn(restore(false).recovery.position!),
    'lost',
    'members from before the restore are behind',
  )
  t.equal(restore(true).recovery.markKey, undefined)
})
