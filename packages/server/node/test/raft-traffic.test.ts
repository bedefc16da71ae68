import type { LogPoint } from '@tranca/storage'
import t from 'tap'
import { encodePeerMessage, type PeerMessage } from '../src/peers/raft-codec.ts'
import type { ReceivedSnapshot } from '../src/replica/storing.ts'
import { helloOf } from './hello-kit.ts'
import { entriesOf, logOf } from './log-kit.ts'
import { confState, trafficOf } from './traffic-kit.ts'

const { ours } = trafficOf()
const follower = () => trafficOf()

const offerAt = ({ index, term, sum }: LogPoint) => ({
  from: 1,
  term: 2,
  meta: { index, term, sum, confState, rows: 0, digest: '' },
})

function snapshot(index: number, term: number): ReceivedSnapshot {
  return {
    from: 1,
    term: 1,
    meta: { index, term, sum: ours.point(index)?.sum ?? 0, confState, rows: 0, digest: '' },
    incoming: {} as ReceivedSnapshot['incoming'],
    ledger: {} as ReceivedSnapshot['ledger'],
  }
}

t.test('a snapshot beyond the log is kept until it is stored', async (t) => {
  const { raft, traffic, held } = follower()
  t.equal(traffic.receiveSnapshot(snapshot(9, 1)), true)
  t.equal(raft.pendingSnapshot, 9)
  t.same(held, ['held'])
})

// Found by the simulator, seed 1071: it was held for ever, and every later snapshot was refused.
t.test('a snapshot of what the log has already is let go of', async (t) => {
  const { raft, traffic, held } = follower()
  t.equal(traffic.receiveSnapshot(snapshot(4, 1)), true, 'the sender need not send it again')
  t.equal(raft.commit, 4)
  t.equal(raft.pendingSnapshot, 0)
  t.same(held, ['held', 'released'])
})

// Found by the simulator, seed 2402 at 42baf71: it was refused, and the sender sent it for ever.
t.test('a snapshot of what is committed already is as good as taken', async (t) => {
  const { traffic } = follower()
  t.equal(traffic.judgeSnapshot(offerAt(ours.point(1)!)), 'known')
  t.equal(traffic.judgeSnapshot(offerAt(ours.point(2)!)), 'new')
})

t.test('an append of the same history is taken', async (t) => {
  const { raft, histories, append } = follower()
  append(ours.point(3)!, '1d', '1e', '2f')
  t.equal(raft.lastIndex, 6)
  t.same(histories.forks, [])
  // What was never committed gives way to what another leader has.
  append(ours.point(3)!, '2x')
  t.equal(raft.lastIndex, 4)
  t.same(histories.forks, [])
})

t.test('an append of another history is not taken, at equal terms and at different ones', async (t) => {
  const other = logOf(entriesOf(0, '1a', '1b', '1X', '1d', '1e'))
  const cases: [string, LogPoint, string[]][] = [
    ['the entry before it is another one', other.point(5)!, ['2f']],
    ['an entry in it has the term of ours, and is another one', ours.point(2)!, ['1X', '1d', '1e', '2f']],
    ['it would replace what is committed', ours.point(0)!, ['2a', '2b']],
  ]
  for (const [name, prev, words] of cases) {
    const { raft, traffic, histories, append } = follower()
    append(prev, ...words)
    t.equal(raft.lastIndex, 5, name)
    t.same(histories.forks, [1], name)
    t.match(histories.complaints.join(), /two histories: member 'n1'/, name)
    append(ours.point(5)!, '2f')
    t.equal(raft.lastIndex, 5, 'nor is anything else of that member')
    t.equal(traffic.judgeSnapshot(offerAt({ index: 90, term: 2, sum: 5 })), 'refused', 'nor a snapshot')
  }
})

t.test('a snapshot of another history is refused', async (t) => {
  const { traffic, histories } = follower()
  t.equal(traffic.judgeSnapshot(offerAt({ ...ours.point(3)!, sum: 1 })), 'refused')
  t.same(histories.forks, [1])
})

t.test(
  'an append carries the checksum of the log before it, and is not sent where that was replaced',
  async (t) => {
    const { traffic, sent } = follower()
    const append = { type: 'append', from: 2, to: 1, term: 2, index: 3, commit: 1, entries: [] } as const
    traffic.send(1, [{ ...append, logTerm: 1 }])
    t.match(sent, [{ type: 'append', sum: ours.point(3)!.sum }])
    traffic.send(1, [{ ...append, logTerm: 2 }])
    t.equal(sent.length, 1)
  },
)

t.test('a member in doubt takes nothing until the leader shows all that is here', async (t) => {
  const { raft, histories, append } = follower()
  const less = { log: { last: ours.point(2)!, committed: ours.point(2)! }, starts: 1, run: 'now' }
  histories.met(helloOf(3, less), { starts: 7, run: 'before', lastIndex: 4, promoted: 0 })
  t.ok(histories.isInDoubt)
  append(ours.point(3)!, '2x')
  t.equal(raft.lastIndex, 5, 'nothing is replaced')
  append(ours.point(3)!, '1d', '1e', '2f')
  t.notOk(histories.isInDoubt, 'its log goes through the end of this one')
})

t.test('what a member is sent again and again in one turn leaves once', async (t) => {
  const { traffic, sent } = follower()
  const append = (index: number, ...words: readonly string[]) =>
    ({
      type: 'append',
      from: 2,
      to: 1,
      term: 2,
      logTerm: 1,
      commit: 1,
      index,
      entries: entriesOf(index, ...words),
    }) as const
  const heartbeat = { type: 'heartbeat', from: 2, to: 1, term: 2, commit: 1, context: '' } as const
  const probe = append(2, '1c', '1d')
  traffic.send(1, [probe, heartbeat, probe, append(4, '1e'), append(2, '1c'), probe, append(4)])
  t.same(
    sent.map((one) => (one.type === 'append' ? [one.index, one.entries.length] : one.type)),
    ['heartbeat', [4, 1], [2, 2], [4, 0]],
  )
})

t.test(
  'a member without a vote learns from a candidate what is committed, and may have a vote then',
  async (t) => {
    const { raft, traffic } = trafficOf({ forgot: 0, voters: [1, 2, 3] })
    const reported = { type: 'voteResponse', from: 3, to: 2, reject: true } as const
    for (const committed of [
      { index: 4, term: 1 },
      { index: 5, term: 2 },
    ]) {
      traffic.receive(3, Buffer.concat(encodePeerMessage({ ...reported, term: committed.term, committed })))
      t.equal(raft.commit, 4, 'and another entry than the one that it has says nothing')
    }
  },
)

// Found by the simulator, seed 471178 at 6de533e2: two such members helped a leader that was replaced to replace what was committed.
t.test(
  'a member that forgot terms takes nothing of a leader of an earlier one than it hears of',
  async (t) => {
    const vote = { from: 3, to: 2, index: 9, logTerm: 3, transfer: false } as const
    const cases: [string, number, readonly PeerMessage[], number][] = [
      ['nobody knows of a later term', 0, [], 2],
      ['a greeting told of term 3', 3, [], 3],
      ['somebody stands in term 3', 0, [{ ...vote, type: 'vote', term: 3 }], 3],
      ['somebody in term 3 asks who would vote for it', 0, [{ ...vote, type: 'preVote', term: 4 }], 3],
      ['somebody in term 2 asks', 0, [{ ...vote, type: 'preVote', term: 3 }], 2],
      [
        'a member that this one does not know yet stands',
        0,
        [{ ...vote, from: 4, type: 'vote', term: 3 }],
        3,
      ],
    ]
    for (const [name, forgot, heard, term] of cases) {
      for (const way of ['append', 'snapshot']) {
        const { raft, traffic, append } = trafficOf({ forgot, voters: [1, 2, 3] })
        for (const message of heard) traffic.receive(message.from, Buffer.concat(encodePeerMessage(message)))
        if (way === 'append') append(ours.point(5)!, '2f')
        else traffic.receiveSnapshot({ ...snapshot(9, 2), term: 2 })
        t.equal(raft.term, term, `${name}: ${way}`)
        t.equal(raft.leader, term === 2 ? 1 : 0)
        t.equal(raft.lastIndex, term > 2 ? 5 : way === 'append' ? 6 : 9)
        t.equal(raft.status().hardState.vote, 0, 'it votes for nobody')
      }
    }
  },
)
