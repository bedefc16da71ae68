import type { VoteRequest } from '@tranca/raft-ts'
import t from 'tap'
import { Failover, ticksBeforeStanding } from '../src/duties/failover.ts'
import { VirtualClock } from './virtual-clock.ts'

const never = (): number => {
  throw new Error('nothing is left to chance')
}

await t.test('voters wait for a silent leader a little longer than the one before them', async (t) => {
  const voters = [7, 1, 3]
  const turns = voters.map((self) => ticksBeforeStanding({ self, voters, ticks: 10, random: never }))
  t.strictSame(turns, [5, 1, 3])
})

await t.test('nobody waits twice the election time-out, however many voters there are', async (t) => {
  const voters = [1, 2, 3, 4, 5, 6, 7, 8, 9]
  const turns = voters.map((self) => ticksBeforeStanding({ self, voters, ticks: 4, random: (n) => n - 1 }))
  t.strictSame(turns, [1, 3, 3, 3, 3, 3, 3, 3, 3], 'the late ones wait for a random time')
  t.equal(
    ticksBeforeStanding({ self: 5, voters: [1, 2], ticks: 4, random: () => 2 }),
    2,
    'as who has no vote',
  )
})

/** Member 3 of three, which follows member 1 in term 5. Its log ends at index 10. */
function follower({ isDrained = false, isWitness = false, mayStand = true, role = 'follower' } = {}) {
  const clock = new VirtualClock()
  const done: string[] = []
  const raft = { id: 3, role, leader: 1, term: 5, lastTerm: 5, lastIndex: 10 }
  const replica = {
    raft,
    leadership: raft,
    confState: { voters: [1, 2, 3] },
    forgetLeader: () => Object.assign(raft, { leader: 0 }),
    step: ({ type }: VoteRequest) => done.push(type),
    campaign: () => {
      if (!mayStand) return
      raft.role = 'preCandidate'
      done.push('campaign')
    },
  }
  const members = {
    isDrained: (id: number) => isDrained && id === 3,
    isWitness: (id: number) => isWitness && id === 3,
  }
  const context = {
    config: { timing: { electionMs: 500 } },
    replica: () => replica,
    environment: { clock },
    logger: { info: () => {} },
    members,
  }
  return {
    clock,
    done,
    failover: new Failover(
      context as never,
      () => false,
      () => done.push('tail'),
    ),
  }
}

const preVote = (index: number) =>
  ({ type: 'preVote', from: 2, to: 3, term: 6, logTerm: 5, index }) as VoteRequest

await t.test('a pre-vote that came just before the news of the lost leader is answered', async (t) => {
  for (const [afterMs, expected] of [
    [10, ['preVote']],
    [200, ['preVote']],
    [1_000, []],
  ] as const) {
    const { clock, done, failover } = follower()
    failover.preVoted(preVote(10))
    clock.advance(afterMs)
    failover.gone(1)
    t.strictSame(done, expected, `${afterMs} ms before`)
  }
})

await t.test("a member does not wait for its turn if the first candidate's log is too short", async (t) => {
  const answerTo = (index: number, options = {}) => {
    const { done, failover } = follower(options)
    failover.gone(1)
    failover.preVoted(preVote(index))
    return done
  }
  t.strictSame(answerTo(9), ['campaign'])
  t.strictSame(answerTo(10), [])
  t.strictSame(answerTo(9, { isDrained: true }), ['tail'])
  t.strictSame(answerTo(9, { mayStand: false }), ['tail'], 'its disk is full, for example')
  t.strictSame(answerTo(9, { role: 'preCandidate' }), [], 'it stands already')
  t.strictSame(answerTo(9, { role: 'preCandidate', isWitness: true }), ['tail'])
  t.strictSame(answerTo(9, { isWitness: true }), ['tail'])
  t.strictSame(answerTo(10, { isWitness: true }), [])
  const { done, failover } = follower()
  failover.preVoted(preVote(9))
  t.strictSame(done, [], 'nor does it stand while it has a leader')
})
