import t from 'tap'
import { nextIncarnation, type OtherHistory, restored } from '../src/index.ts'
import { GAPLESS, granted, outcome, SCOPE, World } from './kit.ts'

const MINUTE_MS = 60_000

/** Two of these have the same past. Each step takes minutes. */
class History {
  readonly world: World
  readonly #erp

  constructor(level?: number) {
    this.world = new World({}, level)
    this.world.ledger.applyDuty({ op: 'marks.begun', key: 'secret', nonce: 'aa' })
    this.#erp = this.world.open('erp')
    this.serves(1).restarts(1).serves(1)
  }

  get mark(): OtherHistory {
    const { index, recovery, wallMs } = this.world.ledger
    return { index, interruptions: recovery.interruptions, wallMs }
  }

  serves(minutes: number): this {
    for (let left = 3 * minutes; left > 0; left--) this.world.pass(MINUTE_MS / 3)
    return this
  }

  /** The processes go on, and the clock shows another time. */
  jumps(minutes: number): this {
    this.world.wallMs += minutes * MINUTE_MS
    this.world.begin()
    return this
  }

  restarts(minutes: number): this {
    this.world.term += 1
    this.jumps(minutes).world.ledger.applyDuty({ op: 'leader.start', node: 1, nonce: 'bb', isRestart: true })
    return this
  }

  isRestored(minutes: number): this {
    const { world } = this
    world.wallMs += minutes * MINUTE_MS
    const { index, incarnation } = world.ledger
    const facts = { index, term: world.term, wallMs: world.wallMs, by: 'ana', members: [] }
    const state = restored(world.ledger.rows(), { ...facts, incarnation: nextIncarnation(incarnation, 'ee') })
    world.goOnWith(state.rows, state)
    return this
  }

  keepsErp(): this {
    granted(this.#erp.resume())
    return this
  }

  isCutOff(minutes: number): this {
    this.world.expire(this.#erp)
    this.world.ledger.applyDuty({ op: 'cluster.cutOff' })
    this.serves(minutes).world.open('next')
    return this
  }

  takesForCopy({ mark }: History): boolean {
    this.world.failOver()
    return this.world.ledger.recovery.isOfCopy(mark, this.world.wallMs)
  }
}

const it = (level?: number) => new History(level)
const clones = () => it().restarts(10).serves(30)

await t.test('the other history is a copy', async (t) => {
  const days: [string, own: History, other: History][] = [
    ['a rehearsal', it().serves(45), clones()],
    ['its clock is ahead', it().serves(45), it().restarts(190).serves(30)],
    ['its clock is behind', it().serves(45), it().restarts(-170).serves(30)],
    ['it was restored', it().serves(45), it().isRestored(10).serves(30)],
    ['it was restarted and restored', it().serves(60), clones().restarts(1).serves(1).isRestored(5)],
    ['it began with its memory, and its clock was set', it().serves(45), it().jumps(10).serves(30)],
    ['production restarted meanwhile', it().serves(20).restarts(3).serves(30), clones()],
    ['production was off to be copied', it().restarts(5).serves(40), clones()],
    ['the same, in seconds', it().restarts(0.1).keepsErp().serves(2), it().restarts(0.2).serves(1)],
    ['production was cut off later', it().serves(45).isCutOff(60), clones()],
  ]
  for (const [name, own, other] of days) t.equal(own.takesForCopy(other), true, name)
})

await t.test('the other history may be lost', async (t) => {
  const upgrade = () => it().serves(5).restarts(1).serves(20)
  const losses: [string, own: History, other: History][] = [
    ['snapshots', it().restarts(30), upgrade()],
    [
      'their clock goes on from the snapshot, and the client is late',
      it().restarts(0.1).serves(90),
      upgrade(),
    ],
    ['their clock is further back', it().restarts(-60).serves(120), upgrade()],
    ['snapshots of stopped members', it().restarts(50).serves(90), clones()],
    ['the same, with their clock', it().restarts(0.1).serves(90), it().restarts(0.2).serves(30)],
    ['snapshots with memory', it().jumps(30).serves(90), upgrade()],
    ['the same, with their clock', it().serves(10), upgrade()],
    ['the same, and the client is late', it().serves(90), it().serves(20)],
    ['the same, and the clock is corrected late', it().serves(40).jumps(30), upgrade()],
    ['the originals return after a failover to replicas', it().serves(5).restarts(9).serves(30), clones()],
    ['the same, with a clock that went back', it().serves(5).restarts(-60).serves(120), clones()],
    ['the same, planned, so both ran at first and at last', it().serves(12).restarts(25).serves(9), clones()],
    ['the originals were only cut off', it().serves(5).isCutOff(40), clones()],
  ]
  for (const [name, own, other] of losses) t.equal(own.takesForCopy(other), false, name)
  const [own, unrecorded] = [it().serves(45), { ...it().restarts(10).mark, interruptions: [] }]
  t.equal(
    own.world.ledger.recovery.isOfCopy(unrecorded, own.world.wallMs),
    false,
    'a mark without interruptions',
  )
  const { ledger, wallMs } = it().world
  t.equal(
    ledger.recovery.isOfCopy(upgrade().mark, wallMs + 30 * MINUTE_MS),
    false,
    'no entry has the new time yet',
  )
})

await t.test('a known mark stays harmless after a long outage, and a later one is judged anew', async (t) => {
  const [own, other] = [it().serves(45), clones()]
  const { index, interruptions } = other.mark
  const { startMs } = interruptions.at(-1)!
  own.world.ledger.applyDuty({ op: 'cluster.copyUsed', client: 'pc', startMs, index })
  t.equal(own.restarts(600).takesForCopy(other), true)
  t.equal(own.takesForCopy(other.serves(30)), false)
})

await t.test('a cluster that was wrongly set back at level 6 goes on after one statement', async (t) => {
  const { world } = it(6)
  granted(
    world.open('before').do({
      op: 'sequence.next',
      owner: 'u',
      name: 'order',
      scope: SCOPE,
      count: 1,
      spec: { ...GAPLESS, kind: 'fast' },
    }),
  )
  // At level 6 the frozen ledger runs, which has no `recovery`.
  const frozen = world.ledger as unknown as typeof world.ledger.recovery
  const position = { ...frozen.position!, nonce: 'cc' }
  const proof = { members: [], aheadMs: world.wallMs, epoch: position.epoch }
  world.ledger.applyDuty({ op: 'cluster.setBack', witness: 'test-pc', ...proof })
  const admin = world.raise().open('admin')
  const next = () => admin.do({ op: 'sequence.next', owner: 'u', name: 'order', scope: SCOPE, count: 1 })
  const accept = () => granted(admin.do({ op: 'sequence.accept', owner: 'u', name: '', reason: 'rehearsal' }))
  t.equal(outcome(next()), 'sequenceHeld')
  t.strictSame([accept(), accept()], [{ count: 1 }, { count: 0 }])
  t.equal(granted(next()).first, '000002')
  t.equal(world.ledger.recovery.unresolvedSetBack, undefined)
  t.equal(world.ledger.recovery.verdictOn(position), 'past', 'the same mark does no harm again')
})
