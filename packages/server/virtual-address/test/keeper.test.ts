// Needs: time

import { Random } from '@tranca/tool'
import { testSeed } from '@tranca/tool/random'
import { test } from 'tap'
import { AddressKeeper } from '../src/keeper.ts'
import { World } from './world.ts'

/** Trouble of all kinds, then peace: never two owners, and in the end the leader has the address. */
function live(seed: number): string | undefined {
  const numbers = new Random(seed)
  const random = (n: number) => numbers.below(n)
  const world = new World(random, random(3) === 0 ? 5 : 3)
  let found: string | undefined
  const check = (): void => {
    const owners = world.owners()
    if (owners.length > 1) found ??= `two owners (${owners}) at ${Math.round(world.nowMs)}`
  }
  const any = () => world.machines[random(world.machines.length)]!
  for (let step = 0; step < 60 && found === undefined; step++) {
    const one = any()
    switch (random(10)) {
      case 9:
        // Its memory is gone, and so little time has passed that the others' word is needed.
        world.kill(one, false)
        world.pass(random(200), check)
        world.start(one)
        break
      case 0:
        world.kill(one, random(4) === 0)
        break
      case 1:
      case 2:
        world.start(one)
        break
      case 3:
        world.freeze(one, random(6_000))
        break
      case 4:
        for (const other of world.machines) {
          if (random(2) === 0) world.cut(one.id, other.id)
          if (random(2) === 0) world.cut(other.id, one.id)
        }
        break
      case 5:
        world.heal()
        break
      case 6:
        world.handOver(one)
        world.pass(random(60), check)
        world.elect(any())
        break
      case 7:
        world.stand(one)
        world.pass(random(100), check)
        world.elect(random(2) === 0 ? one : any())
        break
      default:
        world.elect(one)
    }
    world.pass(random(4) === 0 ? random(4_000) : random(300), check)
  }
  world.heal()
  for (const machine of world.machines) world.start(machine)
  world.pass(6_000, check)
  const leader = any()
  world.elect(leader)
  world.pass(4_500, check)
  const [owner] = world.owners()
  if (found === undefined && owner !== leader.id) {
    found = `${leader.id} leads, and ${owner ?? 'nobody'} has the address (${leader.keeper?.state})`
  }
  return found && `seed ${seed}: ${found}\n${world.trace.slice(-40).join('\n')}`
}

test('a look during the election counts, and an older one does not', async (t) => {
  const others = [2, 3]
  const lead = (lookedMsAgo: number, gone?: 'during the look' | 'after it' | 'with a word'): string[] => {
    const keeper = new AddressKeeper({
      self: 1,
      lifetimeMs: 3_000,
      nowMs: 0,
      term: () => 1,
      others: () => others,
      isMajority: (members) => members.size === 2,
    })
    keeper.tick(0)
    keeper.did({ kind: 'drop' }, 1)
    keeper.did({ kind: 'probe', own: 'm1' }, 60)
    const nowMs = 10_000
    t.match(keeper.stand(nowMs - lookedMsAgo), [{ kind: 'probe' }])
    if (gone === 'during the look') keeper.gone(3, nowMs - lookedMsAgo + 20, nowMs - lookedMsAgo + 20)
    keeper.did({ kind: 'probe', own: 'm1' }, nowMs - lookedMsAgo + 40)
    if (gone === 'after it') keeper.gone(3, nowMs - 1, nowMs - 1)
    const answer = { kind: 'answer', term: 1, round: 1, follows: true, holds: false, able: true } as const
    const answerOf = (from: number) =>
      keeper.receive(from, { ...answer, followed: [], remembersMs: 60_000 }, nowMs + from)
    const effects = [
      ...keeper.lead(1, nowMs),
      ...answerOf(3),
      ...(gone === 'with a word' ? keeper.gone(3, nowMs + 4, nowMs + 4) : []),
      ...answerOf(2),
    ]
    return effects.flatMap(({ kind }) => (kind === 'send' ? [] : [kind]))
  }
  t.same(lead(50), ['renew'], 'the address is taken at once')
  t.same(lead(900), ['probe'], 'it is looked for again')
  for (const gone of ['during the look', 'after it'] as const) {
    t.same(lead(50, gone), ['probe'], `a process that may have had it was gone ${gone}`)
  }
  t.same(lead(50, 'with a word'), ['renew'], 'one that has dropped it may go')
})

test('the end of a process that is heard of late does not count for the next process', async (t) => {
  const keeper = keeperOf(() => 5)
  keeper.stand(9_950)
  // The answer of the machine of the old leader does not arrive.
  keeper.did({ kind: 'probe', own: 'm1' }, 9_990)
  keeper.lead(5, 10_000)
  const answer = { kind: 'answer', term: 5, round: 1, follows: true, holds: false, able: true } as const
  const followed = [[3, 1_000]] as const
  const isTaken = (sinceMs: number) => {
    const effects = [
      ...keeper.gone(3, sinceMs, 10_002),
      ...keeper.did({ kind: 'probe', own: 'm1' }, 10_010),
      ...keeper.tick(10_020),
    ]
    return effects.some(({ kind }) => kind === 'renew')
  }
  keeper.receive(2, { ...answer, followed, remembersMs: 60_000 }, 10_001)
  t.notOk(isTaken(Number.NEGATIVE_INFINITY), 'it runs again')
  t.notOk(isTaken(8_000), 'it was gone before another member followed it')
  t.ok(isTaken(10_001), 'it was gone after that')
})

/** Member 1 of three, which has found nothing at the address. */
function keeperOf(term: () => number): AddressKeeper {
  const keeper = new AddressKeeper({
    self: 1,
    lifetimeMs: 3_000,
    nowMs: 0,
    term,
    others: () => [2, 3],
    isMajority: (members) => members.size > 0,
  })
  keeper.tick(0)
  keeper.did({ kind: 'drop' }, 1)
  keeper.did({ kind: 'probe', own: 'm1' }, 60)
  return keeper
}

test('a member follows the leader of its own term, and no earlier one', async (t) => {
  const keeper = keeperOf(() => 5)
  for (const [term, follows] of [
    [4, false],
    [5, true],
    [4, false],
  ] as const) {
    const said = keeper.receive(2, { kind: 'claim', term, round: 1, held: false }, 10_000)
    t.match(said[0], { kind: 'send', to: 2, message: { kind: 'answer', term, follows } }, `term ${term}`)
  }
})

test('a member that has just started may have forgotten a leader', async (t) => {
  for (const remembersMs of [1_000, 60_000]) {
    const keeper = keeperOf(() => 1)
    keeper.stand(10_000)
    keeper.did({ kind: 'probe', own: 'm1' }, 10_020)
    keeper.lead(1, 10_030)
    const answer = { kind: 'answer', term: 1, round: 1, follows: true, holds: false, able: true } as const
    const said = keeper.receive(2, { ...answer, followed: [], remembersMs }, 10_031)
    t.equal(
      said.some(({ kind }) => kind === 'renew'),
      remembersMs > 3_000,
      `it has run for ${remembersMs} ms`,
    )
  }
})

test('a leader that is deposed drops the address at once', async (t) => {
  for (const way of ['follow', 'leave'] as const) {
    const keeper = keeperOf(() => 1)
    keeper.stand(10_000)
    keeper.did({ kind: 'probe', own: 'm1' }, 10_020)
    keeper.lead(1, 10_030)
    const answer = { kind: 'answer', term: 1, round: 1, follows: true, holds: false, able: true } as const
    const said = keeper.receive(2, { ...answer, followed: [], remembersMs: 60_000 }, 10_031)
    t.match(said.at(-1), { kind: 'renew', untilMs: 13_030 }, 'a lifetime from the question')
    keeper.did({ kind: 'renew' }, 10_040)
    t.equal(keeper.state, 'held')
    t.match(keeper[way](10_050), [{ kind: 'drop' }], way)
  }
})

/**
 * Each of these seeds found a bug that others miss: a forgotten leader after a restart; an old leader that is the only one to
 * answer the new one, which had looked while the two were cut off from each other.
 */
const found = [5924, 527_986]

test('never two members have the address, whatever clocks, pauses and wires do', async (t) => {
  const start = testSeed()
  const count = Number(process.env.SEEDS ?? 300)
  t.comment(`seeds ${start} to ${start + count - 1}; again: TRANCA_SEED=${start}`)
  for (const seed of [...found, ...Array.from({ length: count }, (_, at) => start + at)]) {
    const trouble = live(seed)
    if (trouble !== undefined) return t.fail(trouble)
  }
  t.pass()
})

test('never two members have the address when a leader is cut off, also during a stall', async (t) => {
  const start = testSeed()
  let quickMoves = 0
  for (let seed = start; seed < start + 600; seed++) {
    const numbers = new Random(seed)
    const random = (n: number) => numbers.below(n)
    const world = new World(random, random(3) === 0 ? 5 : 3)
    const [old, next] = [world.machines[0]!, world.machines[1]!]
    let hadTwo = false
    const pass = (ms: number) =>
      world.pass(ms, () => {
        hadTwo ||= world.owners().length > 1
      })
    pass(3_100)
    world.elect(old)
    pass(900 + random(100))
    if (random(2) === 0) world.freeze(old, 2_000)
    if (random(3) === 0) world.freeze(next, random(400))
    // Sometimes cut the link between the old and the next leader first. The next leader then learns only from the other
    // members when the old leader's last lease on the virtual IP address ends.
    if (random(3) === 0) world.cut(old.id, next.id)
    pass(random(400))
    const hadIt = world.owners().includes(old.id)
    for (const { id } of world.machines) world.cut(old.id, id)
    pass(random(100))
    world.elect(next)
    pass(300)
    if (hadIt && world.owners().includes(next.id)) quickMoves++
    pass(600)
    if (hadTwo) return t.fail(`TRANCA_SEED=${seed}\n${world.trace.join('\n')}`)
  }
  t.ok(quickMoves > 30, `${quickMoves} moves came within 400 ms, so the short lease was in use`)
})

test('stalls of any nodes and helpers within half a second do not cost the address', async (t) => {
  const start = testSeed()
  for (let seed = start; seed < start + 300; seed++) {
    const numbers = new Random(seed)
    const random = (n: number) => numbers.below(n)
    const world = new World(random, random(3) === 0 ? 5 : 3, { isFlawless: true })
    world.pass(3_100, () => undefined)
    world.elect(world.machines[0]!)
    world.pass(1_000 + random(100), () => undefined)
    let wasDropped = false
    const pass = (ms: number) =>
      world.pass(ms, () => {
        wasDropped ||= world.owners().length === 0
      })
    const endMs = world.nowMs + 500
    for (const machine of world.machines) {
      if (random(3) > 0) world.freeze(machine, random(endMs - world.nowMs))
      pass(random(40))
      if (random(3) === 0) world.freezeHelper(machine, random(endMs - world.nowMs))
    }
    pass(1_500)
    if (wasDropped) return t.fail(`TRANCA_SEED=${seed}\n${world.trace.join('\n')}`)
  }
  t.pass()
})

test('a member whose disk is about to store the new term is asked again soon', async (t) => {
  const keeper = new AddressKeeper({
    self: 1,
    lifetimeMs: 3_000,
    nowMs: 0,
    term: () => 5,
    others: () => [2, 3],
    isMajority: (others) => others.size > 0,
  })
  keeper.tick(0)
  keeper.did({ kind: 'drop' }, 1)
  keeper.lead(5, 10_000)
  const notYet = { kind: 'answer', term: 5, follows: false, holds: false, followed: [], able: true } as const
  let nowMs = 10_000
  const pauses = [1, 2, 3].map((round) => {
    keeper.receive(2, { ...notYet, round, remembersMs: nowMs }, nowMs)
    const pauseMs = keeper.dueMs - nowMs
    nowMs += pauseMs
    keeper.tick(nowMs)
    return pauseMs
  })
  t.same(pauses, [5, 10, 15], 'the address waits for it; and one that never follows costs little')
})

test('an old leader that is the only one to answer may still have the address', async (t) => {
  const keeper = new AddressKeeper({
    self: 1,
    lifetimeMs: 3_000,
    nowMs: 0,
    term: () => 5,
    others: () => [2, 3],
    isMajority: (others) => others.size > 0,
  })
  keeper.tick(0)
  keeper.did({ kind: 'drop' }, 1)
  keeper.did({ kind: 'probe', own: 'm1' }, 60)
  keeper.stand(9_950)
  // Nobody answered at the address: the question was lost.
  keeper.did({ kind: 'probe', own: 'm1' }, 9_990)
  keeper.lead(5, 10_000)
  const answer = {
    kind: 'answer',
    term: 5,
    follows: true,
    followed: [],
    remembersMs: 60_000,
    able: true,
  } as const
  const isTaken = (round: number, holds: boolean, nowMs: number) =>
    keeper.receive(2, { ...answer, round, holds }, nowMs).some(({ kind }) => kind === 'renew')
  t.notOk(isTaken(1, true, 10_001), 'it has it')
  t.ok(isTaken(1, false, 10_002), 'it has dropped it')
})
