import type { NodeStatus } from '@tranca/client'
import { votesOf } from '@tranca/health'
import t from 'tap'
import { upgradeOf } from '../src/commands/upgrade-state.ts'
import { roleIn } from '../src/commands/votes.ts'

const member = (id: number, more: object = {}) => ({
  id,
  role: 'voter',
  alive: true,
  state: 'replicate',
  ...more,
})

function status(node: number, ...members: object[]): NodeStatus {
  return { node, role: 'leader', members } as unknown as NodeStatus
}

t.test('how many machines may fail is what the leader knows', async (t) => {
  const none: ReadonlySet<number> = new Set()
  const votes = (...members: object[]) => votesOf(status(1, ...members), true, none)
  t.same(votes(member(1), member(2), member(3)), { there: 3, all: 3, spare: 1 })
  t.same(votes(member(1), member(2), member(3, { alive: false })), { there: 2, all: 3, spare: 0 })
  t.same(votes(member(1), member(2), member(3, { state: 'snapshot' })), { there: 2, all: 3, spare: 0 })
  t.same(votes(member(1), member(2), member(3, { role: 'learner' })), { there: 2, all: 2, spare: 0 })
  t.same(votes(...[1, 2, 3, 4, 5].map((id) => member(id))), { there: 5, all: 5, spare: 2 })
  const alone = votesOf(status(1, member(1), member(2), member(3)), false, new Set([1]))
  t.same(alone, { there: 1, all: 3, spare: -1 }, 'without a leader only who answers counts')
})

t.test('a role is what the leader says; of whom it does not hear, what they say themselves', async (t) => {
  const said = { role: 'waiting' } as NodeStatus
  const best = status(1, member(1))
  const role = (isLeader: boolean, of: object, word?: NodeStatus) =>
    roleIn(best, isLeader, of as NodeStatus['members'][number], word)
  t.equal(role(true, member(1), said), 'leader')
  t.equal(role(true, member(2, { role: 'learner' }), { role: 'follower' } as NodeStatus), 'learner')
  t.equal(role(true, member(2)), 'follower', 'its port for clients may be closed')
  t.equal(role(true, member(2, { alive: false }), said), 'waiting')
  t.equal(role(true, member(2, { alive: false })), 'unreachable')
  t.equal(role(false, member(2), said), 'waiting')
  t.equal(role(false, member(2)), 'unreachable')
})

t.test('who is older is told while the cluster waits for it', async (t) => {
  const upgrade = (featureLevel: number, ...levels: (number | undefined)[]) => {
    const members = levels.map((level, at) => ({ name: `n${at + 1}`, featureLevel: level }))
    return upgradeOf({ featureLevel, members } as unknown as NodeStatus)
  }
  t.strictSame(upgrade(2, 2, 2, 2), { level: 2, older: [], unheard: [] })
  t.strictSame(upgrade(2, 2, 2, undefined), { level: 2, older: [], unheard: [] }, 'nothing waits for it')
  t.strictSame(upgrade(1, 2, 1, 1), { level: 1, older: ['n2', 'n3'], unheard: [] })
  t.strictSame(upgrade(1, 2, 2, undefined), { level: 1, older: [], unheard: ['n3'] })
  t.strictSame(upgrade(1, 2, 2, 2), { level: 1, older: [], unheard: [] }, 'it is about to be raised')
})
