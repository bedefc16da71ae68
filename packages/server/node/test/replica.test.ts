import t from 'tap'
import { replicaOfThree } from './replica-kit.ts'
import { VirtualClock } from './virtual-clock.ts'

t.test('a duty of a member that does not lead is not kept for the day when it does', async (t) => {
  const clock = new VirtualClock()
  const applied: string[] = []
  const replica = replicaOfThree({ id: 1, clock, ports: { dutyApplied: ({ op }) => void applied.push(op) } })
  const settle = async () => {
    for (let i = 0; i < 20; i++) {
      clock.endTurn()
      await Promise.resolve()
    }
  }
  t.equal(replica.proposeDuty({ op: 'license.restrict', reason: 'unsigned' }), false)
  replica.campaign()
  await settle()
  replica.step({ type: 'voteResponse', from: 2, to: 1, term: 1, reject: false })
  await settle()
  const rest = { reject: false, rejectHint: 0, logTerm: 0 }
  for (let i = 0; i < 2; i++) {
    const { lastIndex: index } = replica.raft
    replica.step({ type: 'appendResponse', from: 2, to: 1, term: 1, index, ...rest })
    await settle()
  }
  t.ok(replica.isServing)
  t.strictSame(applied, ['leader.start'])
})
