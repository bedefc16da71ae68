import t from 'tap'
import { PeerMemory } from '../src/members/memory.ts'
import type { RollCallVerdict } from '../src/members/roll-call.ts'
import { OwnStanding } from '../src/members/standing.ts'
import type { Hello } from '../src/peers/greeting.ts'
import { helloOf } from './hello-kit.ts'
import { VirtualClock } from './virtual-clock.ts'

/** What a directory holds before its node starts. */
interface Directory {
  readonly id: number
  readonly starts: number
  readonly lastTerm: number
  readonly lastIndex: number
  /** Starts and log ends that it remembers of the others. */
  readonly remembers?: readonly (readonly [id: number, starts: number, lastIndex: number])[]
  readonly joined?: Hello['joined']
  readonly standing?: Hello['standing']
}

const voters = [1, 2, 3]

/** Nodes that greet each other as real ones do: whoever starts dials all that run, and all that run dial it. */
class Greetings {
  readonly nodes = new Map<number, { standing: OwnStanding; memory: PeerMemory; hello: () => Hello }>()
  readonly clock = new VirtualClock()
  readonly verdicts = new Map<number, RollCallVerdict>()

  start({ id, starts, lastTerm, lastIndex, remembers = [], joined, standing }: Directory): void {
    const own = {
      standing: standing ?? ('member' as const),
      starts: starts + 1,
      run: `new run of ${id}`,
      lastTerm,
      lastIndex,
      term: lastTerm,
      remembers: Math.max(0, ...remembers.map(([, , end]) => end)),
      directory: `directory-${id}`,
      joined: joined ?? ({ at: 0, as: 'new' } as const),
    }
    const memory = new PeerMemory()
    for (const [other, count, end] of remembers)
      memory.remember(other, { starts: count, run: `run ${count} of ${other}`, lastIndex: end })
    const electorates = [{ index: standing === 'new' || joined?.as === 'repaired' ? 0 : 40, voters }]
    const node = new OwnStanding({
      self: id,
      own,
      electorates,
      clock: this.clock,
      graceMs: 100,
      others: { callAgain: () => {}, mayAnswer: () => false },
      decide: (verdict) => {
        this.verdicts.set(id, verdict)
        this.#later.push(() => this.#greetAll(id))
      },
      promoted: () => this.#later.push(() => this.#greetAll(id)),
      raised: () => undefined,
    })
    const hello = () =>
      helloOf(id, {
        ...own,
        standing: node.standing,
        starts: node.starts,
        joined: node.joined,
        electorate: electorates[0],
      })
    this.nodes.set(id, { standing: node, memory, hello })
    node.begin()
    for (const other of this.nodes.keys()) {
      this.#greet(id, other)
      this.#greet(other, id)
    }
    this.#settle()
  }

  /** Who can win: it may stand, and a majority may vote for it. */
  electable(): number[] {
    return [...this.nodes].flatMap(([id, { standing, hello }]) => {
      const { lastTerm, lastIndex } = hello()
      if (!standing.mayStand({ lastTerm, lastIndex })) return []
      const votes = [...this.nodes].filter(([other, { standing: one, hello: its }]) => {
        if (other === id) return true
        const end = its()
        const isOld = lastTerm < end.lastTerm || (lastTerm === end.lastTerm && lastIndex < end.lastIndex)
        return !isOld && (one.mayVote || one.mayVoteFor({ lastTerm, lastIndex }, lastTerm + 1))
      })
      return votes.length > voters.length / 2 ? [id] : []
    })
  }

  readonly #later: (() => void)[] = []

  #settle(): void {
    for (let next = this.#later.shift(); next; next = this.#later.shift()) next()
  }

  #greetAll(id: number): void {
    for (const other of this.nodes.keys()) this.#greet(id, other)
  }

  #greet(from: number, to: number): void {
    if (from === to) return
    const [dialer, acceptor] = [this.nodes.get(from)!, this.nodes.get(to)!]
    const hello = dialer.hello()
    const memory = acceptor.memory.greeted(hello)
    acceptor.standing.onHello(hello)
    dialer.standing.onWelcome({ self: acceptor.hello(), memory })
  }
}

function orders<T>(of: readonly T[]): T[][] {
  if (of.length < 2) return [[...of]]
  return of.flatMap((first, at) => orders(of.toSpliced(at, 1)).map((rest) => [first, ...rest]))
}

/** Each was stopped for its copy and started again before the next one was: later copies know of later starts. */
const copies: readonly Directory[] = [
  { id: 1, starts: 1, lastTerm: 2, lastIndex: 50, remembers: [[2, 1, 45], [3, 1, 45]] }, // biome-ignore format: a table
  { id: 2, starts: 1, lastTerm: 2, lastIndex: 60, remembers: [[1, 2, 50], [3, 1, 50]] }, // biome-ignore format: a table
  { id: 3, starts: 1, lastTerm: 3, lastIndex: 58, remembers: [[1, 2, 52], [2, 2, 52]] }, // biome-ignore format: a table
]

t.test(
  'copies made one after the other: the last one leads, in whatever order they start (O42)',
  async (t) => {
    for (const order of orders(copies)) {
      for (const pauseMs of [0, 1_000]) {
        const world = new Greetings()
        for (const copy of order) {
          t.strictSame(world.electable(), [], 'nobody leads before all were heard')
          world.start(copy)
          world.clock.advance(pauseMs)
        }
        world.clock.advance(1_000)
        t.strictSame(world.electable(), [3], `${order.map(({ id }) => id)} with ${pauseMs} ms between`)
      }
    }
  },
)

t.test('the same when nobody is left who counts as a member', async (t) => {
  const joining = { standing: 'joining', joined: { at: 2, as: 'less' } } as const
  for (const order of orders(copies.map((copy) => ({ ...copy, ...joining })))) {
    const world = new Greetings()
    for (const copy of order) world.start(copy)
    t.strictSame(world.electable(), [3], `${order.map(({ id }) => id)}`)
    world.nodes.get(3)!.standing.leads()
    t.equal(world.nodes.get(3)!.standing.mayVote, true, 'it leads: it is a member like any other')
  }
})

t.test('a directory that a repair emptied was heard as well, and votes for nobody', async (t) => {
  const [, second, third] = copies
  const empty = { id: 1, starts: 1, lastTerm: 0, lastIndex: 0 }
  for (const order of orders([
    second!,
    third!,
    { ...empty, standing: 'joining', joined: { at: 2, as: 'repaired' } },
  ] as Directory[])) {
    const world = new Greetings()
    for (const one of order) world.start(one)
    world.clock.advance(1_000)
    t.strictSame(world.electable(), [3])
    t.equal(world.nodes.get(1)!.standing.mayVoteFor({ lastTerm: 3, lastIndex: 58 }, 4), false)
  }
})

t.test(
  'one that is empty and that nobody repaired is waited for: its disk may only not be mounted',
  async (t) => {
    const [, second, third] = copies
    for (const order of orders([
      second!,
      third!,
      { id: 1, starts: 0, lastTerm: 0, lastIndex: 0, standing: 'new' },
    ] as Directory[])) {
      const world = new Greetings()
      for (const one of order) world.start(one)
      world.clock.advance(1_000)
      t.strictSame(world.electable(), [])
      t.strictSame(world.nodes.get(3)!.standing.lack?.empty, [1])
    }
  },
)

t.test(
  'who has less votes in a later term only than any that was seen, and only while all count for less',
  async (t) => {
    const world = new Greetings()
    for (const copy of copies) world.start(copy)
    const first = world.nodes.get(1)!.standing
    t.equal(first.mayVoteFor({ lastTerm: 3, lastIndex: 58 }, 3), false, 'a vote that it may have forgotten')
    t.equal(first.mayVoteFor({ lastTerm: 3, lastIndex: 58 }, 4), true)
    t.equal(first.mayVoteFor({ lastTerm: 3, lastIndex: 57 }, 4), false)
    t.equal(first.mayVoteFor({ lastTerm: 2, lastIndex: 99 }, 4), false)
    t.equal(first.mayStand({ lastTerm: 2, lastIndex: 50 }), false)
    t.equal(first.mayStand({ lastTerm: 3, lastIndex: 58 }), true, 'once it has caught up')
    const second = world.nodes.get(2)!
    second.standing.promotedBy(second.standing.starts)
    first.onHello(second.hello())
    t.equal(
      first.mayVoteFor({ lastTerm: 3, lastIndex: 58 }, 4),
      false,
      'two members of three need nobody else',
    )
  },
)

t.test('entries that somebody remembers and nobody has are missed by name', async (t) => {
  const world = new Greetings()
  for (const copy of copies)
    world.start({ ...copy, ...(copy.id === 1 && { remembers: [[2, 9, 70]] as const }) })
  world.clock.advance(1_000)
  t.strictSame(world.electable(), [])
  t.strictSame(world.nodes.get(2)!.standing.lack?.missing, { from: 59, to: 70, by: 1 })
})

t.test('a voter that was made one while it was away learns it from whoever knows', async (t) => {
  const joining = { standing: 'joining', joined: { at: 1, as: 'new' } } as const
  const world = new Greetings()
  world.start({ id: 3, starts: 1, lastTerm: 3, lastIndex: 58 })
  world.nodes.get(3)!.memory.remember(1, { starts: 1, run: 'run 1 of 1', lastIndex: 50, promoted: 1 })
  world.start({ id: 1, starts: 1, lastTerm: 3, lastIndex: 55, ...joining })
  world.clock.advance(1_000)
  t.equal(world.nodes.get(1)!.standing.mayVote, true)
  t.strictSame(world.electable(), [3], 'the third voter has lost its disk, and is not needed')

  const other = new Greetings()
  other.start({ id: 3, starts: 1, lastTerm: 3, lastIndex: 58 })
  other.nodes.get(3)!.memory.remember(1, { starts: 1, run: 'run 1 of 1', lastIndex: 50, promoted: 1 })
  other.start({
    id: 1,
    starts: 1,
    lastTerm: 0,
    lastIndex: 0,
    standing: 'joining',
    joined: { at: 2, as: 'repaired' },
  })
  other.clock.advance(1_000)
  t.equal(other.nodes.get(1)!.standing.mayVote, false, 'another directory was promoted than this one')
})
