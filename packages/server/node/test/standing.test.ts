import t from 'tap'
import { limits } from '../src/limits.ts'
import type { Electorate } from '../src/members/electorate.ts'
import type { OwnState, RollCallVerdict } from '../src/members/roll-call.ts'
import { OwnStanding } from '../src/members/standing.ts'
import type { Welcome } from '../src/peers/greeting.ts'
import { helloOf, memoryOf } from './hello-kit.ts'
import { VirtualClock } from './virtual-clock.ts'

function standing(own: Partial<OwnState>) {
  /** Members that have taken a call, and not answered. */
  const there = new Set<number>()
  const verdicts: RollCallVerdict['kind'][] = []
  const calls: string[] = []
  const clock = new VirtualClock()
  const each = new OwnStanding({
    self: 1,
    own: {
      standing: 'member',
      starts: 4,
      run: 'run-1',
      lastIndex: 50,
      lastTerm: 2,
      term: 2,
      remembers: 0,
      directory: 'directory-1',
      joined: { at: 0, as: 'new' },
      ...own,
    },
    electorates: [{ index: 40, voters: [1, 2, 3] }],
    clock,
    graceMs: 100,
    others: { callAgain: () => calls.push('called again'), mayAnswer: (id) => there.has(id) },
    decide: (verdict) => verdicts.push(verdict.kind),
    promoted: () => calls.push('promoted'),
    raised: ({ at }) => calls.push(`raised to ${at}`),
  })
  each.begin()
  return { standing: each, verdicts, calls, clock, there }
}

/** What member `id` says of itself, and remembers of the node that it greets. */
function welcome(
  id: number,
  memory: Partial<Welcome['memory']> = {},
  of: OwnState['standing'] = 'member',
  electorate?: Electorate,
) {
  return {
    self: helloOf(id, { standing: of, ...(electorate && { electorate }) }),
    memory: memoryOf({ starts: 4, run: 'run-1', lastIndex: 50, ...memory }),
  }
}

await t.test('a member votes once a quorum of members knows nothing against it', async (t) => {
  const { standing: own, verdicts } = standing({})
  t.equal(own.mayVote, false, 'nobody was heard')
  own.onWelcome(welcome(2, {}, 'new'))
  t.equal(own.mayVote, false, 'an empty node vouches for nobody')
  own.onWelcome(welcome(3))
  t.equal(own.mayVote, true)
  t.strictSame(verdicts, ['vouched'])
})

await t.test(
  'once a quorum has vouched, a member waits a moment for the others, who may know more',
  async (t) => {
    const { standing: own, verdicts, clock } = standing({})
    own.onWelcome(welcome(3))
    t.equal(own.mayVote, false)
    clock.advance(99)
    t.equal(own.mayVote, false)
    clock.advance(1)
    t.equal(own.mayVote, true, 'but not for ever')
    t.strictSame(verdicts, ['vouched'])

    const other = standing({})
    other.standing.onWelcome(welcome(3))
    other.standing.onWelcome(welcome(2, { run: 'another' }))
    other.clock.advance(100)
    t.strictSame(other.verdicts, ['join'], 'an older copy, as one of two knows')
    t.equal(other.standing.mayVote, false)
  },
)

await t.test('a member that is there is waited for longer: it may be the only one that knows', async (t) => {
  const { standing: own, verdicts, calls, clock, there } = standing({})
  there.add(2)
  own.onWelcome(welcome(3))
  t.strictSame(calls, ['called again'], 'the calls before may have been lost in a cut')
  clock.advance(1_000)
  t.equal(own.mayVote, false)
  own.onWelcome(welcome(2, { lastIndex: 90 }))
  clock.advance(100)
  t.strictSame(verdicts, ['join'])

  const frozen = standing({})
  frozen.there.add(2)
  frozen.standing.onWelcome(welcome(3))
  frozen.clock.advance(limits.voicesMs + 100)
  t.equal(frozen.standing.mayVote, true, 'one that hangs stops nobody')
})

await t.test('an answer that a greeting has overtaken says nothing new', async (t) => {
  const { standing: own } = standing({})
  // Both have founded the cluster since they wrote their answers.
  for (const id of [2, 3]) own.onHello(helloOf(id))
  for (const id of [2, 3]) {
    const { self, memory } = welcome(id, {}, 'new')
    own.onWelcome({ self: { ...self, takesPart: false }, memory })
  }
  t.equal(own.mayVote, true)
})

await t.test('an empty founder waits for the answer that follows a greeting', async (t) => {
  const { standing: own, verdicts } = standing({
    standing: 'new',
    starts: 1,
    lastIndex: 0,
    lastTerm: 0,
    term: 0,
  })
  const memory = { starts: 0, run: '', lastIndex: 0 }
  // Member 2 has founded the cluster since it wrote this answer. It knows this node by now, and says so in the next one.
  own.onHello(helloOf(2))
  const { self, memory: old } = welcome(2, memory, 'new')
  own.onWelcome({ self: { ...self, takesPart: false }, memory: old })
  t.strictSame(verdicts, [])
  const founders = [1, 2, 3].map((id): [number, string] => [id, `directory-${id}`])
  own.onWelcome(welcome(2, { ...memory, founders }))
  t.strictSame(verdicts, ['found'])
})

await t.test('one that is heard in that moment may say that others count now', async (t) => {
  const { standing: own, verdicts, clock } = standing({})
  own.onWelcome(welcome(3))
  clock.advance(50)
  own.onWelcome(welcome(9, {}, 'member', { index: 60, voters: [1, 4, 5] }))
  clock.advance(50)
  t.strictSame(verdicts, [], 'nobody whose word counts was heard')
  own.onWelcome(welcome(4))
  clock.advance(100)
  t.strictSame(verdicts, ['vouched'])
  t.equal(own.mayVote, true)
})

await t.test('a node that joins goes by a number of starts that nobody has counted yet', async (t) => {
  const { standing: own, verdicts, calls } = standing({ standing: 'joining' })
  t.strictSame(verdicts, ['vouched'])
  own.onWelcome(welcome(2, { starts: 4, run: 'run-1' }))
  t.equal(own.starts, 4, 'this very run')
  own.onWelcome(welcome(3, { starts: 6, run: 'of a lost disk' }))
  t.equal(own.starts, 7)
  own.onWelcome(welcome(2, { starts: 5, run: 'of a lost disk' }))
  t.equal(own.starts, 7)
  t.strictSame(calls, ['raised to 7'])
  own.promotedBy(6)
  t.equal(own.mayVote, false, 'meant for what the disk was lost with')
  own.promotedBy(7)
  t.equal(own.mayVote, true)
})

await t.test('a node that joins anew has no vote until the promotion of this very start', async (t) => {
  const { standing: own, verdicts } = standing({})
  own.onWelcome(welcome(2, { lastIndex: 51 }))
  t.strictSame(verdicts, ['join'], 'its log ends before what the other remembers')
  t.equal(own.starts, 5)
  t.equal(own.mayVote, false)
  t.match(String(own.complaint), /entries were lost/)
  own.promotedBy(4)
  t.equal(own.mayVote, false, 'meant for an earlier start')
  own.promotedBy(5)
  t.equal(own.mayVote, true)
})

await t.test('an empty node founds only together with all', async (t) => {
  const { standing: own, verdicts } = standing({ standing: 'new', starts: 0, lastIndex: 0 })
  own.onWelcome(welcome(2, { starts: 0, run: '', lastIndex: 0 }, 'new'))
  t.strictSame(verdicts, [], 'two of three founders are not all')
  own.onWelcome(welcome(3, { starts: 0, run: '', lastIndex: 0 }, 'new'))
  t.strictSame(verdicts, ['found'])
  t.equal(own.mayVote, true)
})
