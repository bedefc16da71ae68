import t from 'tap'
import { AddressKeeper, type Effect } from '../src/keeper.ts'
import type { LeaseAnswer } from '../src/messages.ts'

const START_MS = 10_000

/** Member 1 of three. Member 2 answers each question at once, and the machine each order within 10 ms. */
function member(options: { readonly leaseMs: number | undefined } = { leaseMs: 700 }) {
  let term = 1
  const keeper = new AddressKeeper({
    ...options,
    knockAt: () => 'm1:5655',
    self: 1,
    lifetimeMs: 3_000,
    nowMs: 0,
    term: () => term,
    others: () => [2, 3],
    isMajority: (others) => others.size > 0,
  })
  const world = {
    nowMs: START_MS,
    /** What member 2 adds to its answers; undefined: it is cut off. */
    tells: (): Partial<LeaseAnswer> | undefined => ({}),
    isOccupied: (): boolean => false,
    helperBackMs: 0,
    /**
     * Extra fields for the answers that the simulated member 3 sends to the leader. If undefined, it sends no answers.
     */
    third: undefined as Partial<LeaseAnswer> | undefined,
    lacksShortLease: false,
    /** True if the leader's latest claim message asked for a short lease. */
    isShort: false,
  }
  const orders: { readonly effect: Effect; readonly atMs: number }[] = []
  const claimed: (number | undefined)[] = []
  let pending: (typeof orders)[number] | undefined
  const carryOut = (effects: readonly Effect[]): void => {
    for (const effect of effects) {
      if (effect.kind !== 'send') {
        pending = { effect, atMs: world.nowMs - START_MS }
        orders.push(pending)
      } else if (effect.message.kind === 'claim') {
        const { round, leaseMs } = effect.message
        if (effect.to === 2) claimed.push(leaseMs)
        world.isShort = effect.message.isShort === true
        const yes = { kind: 'answer', term, round, follows: true, holds: false, able: true } as const
        const reported = effect.to === 2 ? world.tells() : world.third
        if (reported)
          carryOut(
            keeper.receive(
              effect.to,
              { ...yes, followed: [], remembersMs: 60_000, ...reported },
              world.nowMs,
            ),
          )
      }
    }
  }
  const pass = (ms: number): void => {
    for (let step = 0; step < ms; step++) {
      const nowMs = ++world.nowMs
      if (pending && nowMs >= Math.max(START_MS + pending.atMs + 10, world.helperBackMs)) {
        const { kind } = pending.effect
        pending = undefined
        const hardware = world.isOccupied() ? 'm3' : undefined
        const done = {
          kind: kind as 'renew',
          ...(!world.lacksShortLease && { keepsShortLease: true as const }),
        }
        carryOut(keeper.did(kind === 'probe' ? { kind, own: 'm1', hardware } : done, nowMs))
      }
      if (nowMs >= keeper.dueMs) carryOut(keeper.tick(nowMs))
    }
  }
  keeper.tick(0)
  keeper.did({ kind: 'drop' }, 1)
  keeper.did({ kind: 'probe', own: 'm1' }, 60)
  /** Member 3 asks, and was the leader until now. */
  const follow = (leaseMs: number | undefined, isShort = false): void => {
    const claim = { kind: 'claim', term, round: 1, held: true, leaseMs, isShort, hardware: 'm3' } as const
    carryOut(keeper.receive(3, claim, world.nowMs))
  }
  const lead = (): void => carryOut(keeper.lead(++term, world.nowMs))
  const firstMs = (kind: Effect['kind']) => orders.find(({ effect }) => effect.kind === kind)?.atMs
  const heartbeat = (): void => carryOut(keeper.heartbeat(world.nowMs))
  return { keeper, world, claimed, pass, follow, lead, heartbeat, firstMs }
}

/** The time from the old leader's last question until this member takes the address, in tenths of a second. */
function takenAfter(one: ReturnType<typeof member>, ...leasesMs: (number | undefined)[]): number {
  for (const leaseMs of leasesMs) one.follow(leaseMs)
  one.pass(150)
  one.lead()
  one.pass(4_000)
  return Math.floor(one.firstMs('renew')! / 100) / 10
}

await t.test('the next leader waits for the lease only if the old one named it each time', async (t) => {
  t.equal(takenAfter(member(), 700), 0.7)
  t.equal(takenAfter(member(), 1_400), 1.4, "the old leader's lease counts")
  t.equal(takenAfter(member(), undefined), 3, 'it named none')
  t.equal(takenAfter(member(), undefined, 700), 3, 'an earlier question still counts for a lifetime')
  t.equal(takenAfter(member({ leaseMs: undefined }), 700), 3, 'this member is configured without leases')
})

await t.test('the word of each member of the majority counts', async (t) => {
  for (const [leasedMs, seconds] of [
    [1_000, 1],
    [undefined, 3],
  ] as const) {
    const one = member()
    one.world.tells = () => {
      const agoMs = one.world.nowMs - START_MS
      return { followed: [[3, agoMs]], ...(leasedMs && { leases: [[3, leasedMs - agoMs]] }) }
    }
    t.equal(takenAfter(one, 700), seconds, leasedMs ? 'a later lease' : 'a version without leases')
  }
})

await t.test('if somebody answers at the address after the lease, only the lifetime counts', async (t) => {
  for (const [fromMs, untilMs, seconds, what] of [
    [0, 700, 0.7, 'the helper drops it in time'],
    [0, 800, 3, 'later probes get lost'],
    [600, 2_500, 3, 'the cable comes back'],
  ] as const) {
    const one = member()
    one.world.isOccupied = () => one.world.nowMs - START_MS >= fromMs && one.world.nowMs - START_MS < untilMs
    t.equal(takenAfter(one, 700), seconds, what)
  }
})

await t.test('the next leader waits only for the short lease if nothing speaks against it', async (t) => {
  type Member = ReturnType<typeof member>
  const reports = (fields: Partial<LeaseAnswer>) => (one: Member) => {
    one.world.tells = () => {
      const agoMs = one.world.nowMs - START_MS
      const shortLeases = fields.shortLeases?.map(([id, ms]) => [id, ms - agoMs] as const)
      return { followed: [[3, agoMs]], leases: [[3, 707 - agoMs]], shortLeases }
    }
  }
  const cases: [string, (one: Member) => void, number][] = [
    ['the cable is pulled', () => undefined, 0.3],
    ['an earlier question named none', (one) => one.follow(700), 0.7],
    ['the helper has knocked', (one) => one.keeper.knocked(START_MS + 140), 0.4],
    ['knocks never prolong the lease', (one) => one.keeper.knocked(START_MS + 2_000), 0.7],
    ['another member granted a later one', reports({ shortLeases: [[3, 500]] }), 0.5],
    ['another member knows no short leases', reports({}), 0.7],
    [
      'somebody answers after its end',
      (one) => {
        one.world.isOccupied = () => one.world.nowMs < START_MS + 350
      },
      0.7,
    ],
    [
      'a late knock does not restore the trust in a helper that has failed',
      (one) => {
        one.keeper.knocked(START_MS + 900)
        one.world.isOccupied = () => one.world.nowMs < START_MS + 800
      },
      3,
    ],
  ]
  for (const [what, prepare, seconds] of cases) {
    const one = member()
    prepare(one)
    one.follow(700, true)
    t.equal(takenAfter(one), seconds, what)
  }
  const newcomer = member()
  reports({ shortLeases: [[3, 273]] })(newcomer)
  t.equal(takenAfter(newcomer), 0.7, 'it never followed the old leader, whose helper may not know it')
})

await t.test('a leader names a short lease only while its helper can knock at every member', async (t) => {
  const { world, lead, pass } = member()
  const able = {
    tells: () => ({ knockAt: 'm2:5655' }),
    third: { knockAt: 'm3:5655' },
    lacksShortLease: false,
  }
  lead()
  for (const [what, change, isShort] of [
    ['it can', {}, true],
    ['a member is silent', { third: undefined }, false],
    ['a member notes no knocks', { third: {} }, false],
    ['the helper cannot keep a short lease', { lacksShortLease: true }, false],
    ['it can again', {}, true],
  ] as const) {
    Object.assign(world, able, change)
    pass(500)
    t.equal(world.isShort, isShort, what)
  }
})

function holder(): ReturnType<typeof member> {
  const one = member()
  one.lead()
  one.pass(1_000)
  return one
}

await t.test(
  'a leader keeps the address through a silence of an election time-out, and no longer',
  async (t) => {
    for (const [silentMs, isKept] of [
      [490, true],
      [710, false],
    ] as const) {
      const one = holder()
      one.world.tells = () => undefined
      one.pass(silentMs)
      one.world.tells = () => ({})
      one.pass(500)
      t.equal(one.firstMs('drop') === undefined, isKept, `${silentMs} ms`)
      t.equal(one.keeper.state, 'held')
    }
  },
)

await t.test(
  'while its helper does not answer, a leader names no lease, and keeps the address',
  async (t) => {
    const one = holder()
    one.world.helperBackMs = one.world.nowMs + 1_500
    one.pass(1_400)
    t.strictSame([one.claimed[0], one.claimed.at(-1)], [700, undefined])
    one.pass(500)
    t.strictSame([one.claimed.at(-1), one.firstMs('drop')], [700, undefined])
  },
)

await t.test('after a gap in its renewals, a leader names no lease for half a minute', async (t) => {
  const one = holder()
  for (const silentMs of [300, 1_500]) {
    one.world.tells = () => undefined
    one.pass(silentMs)
    one.world.tells = () => ({})
    one.pass(5_000)
  }
  t.strictSame(
    [one.claimed.at(-1), one.firstMs('drop')],
    [undefined, undefined],
    'the long gap costs nothing',
  )
  one.pass(26_000)
  t.equal(one.claimed.at(-1), 700)
})

await t.test(
  'a leader says why its successor would wait for the lifetime, as long as it would',
  async (t) => {
    const one = holder()
    const doubtAfter = (ms: number) => {
      one.pass(ms)
      return one.keeper.leaseDoubt(one.world.nowMs)
    }
    t.equal(doubtAfter(0), undefined)
    one.world.helperBackMs = one.world.nowMs + 400
    t.strictSame([500, 2_000, 1_000].map(doubtAfter), ['lateHelper', 'lateHelper', undefined])
    one.world.tells = () => undefined
    one.pass(450)
    one.world.tells = () => ({})
    t.strictSame([500, 31_000, 2_000].map(doubtAfter), ['gaps', 'gaps', undefined])
  },
)

await t.test('renewals leave with every second heartbeat, and go on without heartbeats', async (t) => {
  const { keeper, world, claimed, pass, lead, heartbeat } = member()
  lead()
  pass(1_000)
  const renewals = (work: () => void): number => {
    const before = claimed.length
    work()
    return claimed.length - before
  }
  const beat = (): number[] => [renewals(() => pass(50)), renewals(heartbeat)]
  const [, , ...beats] = Array.from({ length: 22 }, beat)
  t.equal(beats.filter(([byTimer]) => byTimer).length, 0)
  t.equal(beats.filter(([, withHeartbeat]) => withHeartbeat).length, 10)
  pass(2_000)
  t.equal(keeper.state, 'held')
  world.tells = () => undefined
  for (let count = 0; count < 14; count++) beat()
  t.equal(keeper.state, 'lost', 'a heartbeat without an answer renews nothing')
})
