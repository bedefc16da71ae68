import type { NodeStatus } from '@tranca/client'
import t from 'tap'
import { limits } from '../src/limits.ts'
import { RollCall } from '../src/roll-call.ts'

const NO_SILENCE = Number.NEGATIVE_INFINITY

/**
 * Returns a status of the leader n1, whose connections are all open. `matches` has the index of the last log entry that
 * each of n1, n2 and n3 has stored.
 */
function statusOf(matches: readonly number[], { term = 1, proved = [1, 2] } = {}): NodeStatus {
  const members = matches.map((match, at) => {
    return { id: at + 1, name: `n${at + 1}`, role: 'voter', alive: true, match, lag: matches[0]! - match }
  })
  const hardlock = { members: proved.map((id) => ({ id, mayLead: true })) }
  return { node: 1, term, members, hardlock } as unknown as NodeStatus
}

function after(...statuses: readonly NodeStatus[]): RollCall {
  const rollCall = new RollCall(statuses[0]!)
  for (const [at, status] of statuses.entries()) rollCall.add(status, at * 100)
  return rollCall
}

await t.test('a voter is ready only after it has stored a new entry of the current leader', async (t) => {
  const [first, second] = [statusOf([10, 10, 10]), statusOf([20, 20, 20])]
  const all = ['n1', 'n2', 'n3']
  const missing = (...statuses: NodeStatus[]) => after(first, ...statuses).missing(300, NO_SILENCE)
  t.strictSame(missing(second), [], 'n3 never had a hardlock')
  t.strictSame(missing(first), ['n2', 'n3'], 'an open connection proves nothing')
  t.strictSame(missing(statusOf([20, 20, 10])), ['n3'])
  t.strictSame(missing(second, statusOf([30, 30, 30], { term: 2 })), ['n2', 'n3'], 'a new term')
  t.strictSame(missing(statusOf([20, 20, 20], { proved: [1] })), ['n2'], 'a hardlock is not proved again')
  t.strictSame(after(first, second).missing(300, 50), ['n2', 'n3'], 'a proof from before a silence')
  t.strictSame(after(first, second).missing(300, 300), all, 'a silence lasts')
  t.strictSame(after(first, second).missing(100 + limits.evidenceMs, NO_SILENCE), all, 'an old proof')
})
