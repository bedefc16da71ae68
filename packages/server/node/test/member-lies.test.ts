import { Buffer } from 'node:buffer'
import type { Entry } from '@tranca/raft-ts'
import t from 'tap'
import { limits } from '../src/limits.ts'
import { encodePeerMessage, type PeerMessage } from '../src/peers/raft-codec.ts'
import { encodeBatch } from '../src/replica/batch.ts'
import { dutyBytes } from '../src/replica/duty-bytes.ts'
import { confState, trafficOf } from './traffic-kit.ts'

const follower = () => trafficOf({ reads: true })
const offerOf = (index: number, term: number) => ({
  from: 1,
  term: 1,
  meta: { index, term, sum: 7, confState, rows: 0, digest: '' },
})

const bytesOf = (message: PeerMessage) => Buffer.concat(encodePeerMessage(message))
const envelope = { from: 1, to: 2, term: 1 } as const
const batch = (bytes: Uint8Array, kind: 'client' | 'duty' = 'duty') =>
  encodeBatch(
    [kind === 'duty' ? { kind, bytes } : { kind, session: 1, generation: 1, bytes }],
    { from: 0, to: 1 },
    { timeMs: 1, wallMs: 1 },
  )
const append = (data: Uint8Array, more: Partial<Entry> = {}): PeerMessage => ({
  type: 'append',
  ...envelope,
  index: 5,
  logTerm: 1,
  sum: follower().ours.point(5)!.sum,
  commit: 1,
  entries: [{ index: 6, term: 1, type: 'normal', data, ...more }],
})

t.test('what cannot be true is refused before anything of it is believed or stored', async (t) => {
  const { raft, traffic } = follower()
  const lies: [what: string, message: PeerMessage, why: RegExp][] = [
    ['another sender', { type: 'timeoutNow', ...envelope, from: 3 }, /from 3 to 2, sent by 1/],
    ['another receiver', { type: 'timeoutNow', ...envelope, to: 3 }, /from 1 to 3/],
    ['a commit beyond the log', { type: 'heartbeat', ...envelope, commit: 6, context: '' }, /ends at 5/],
    [
      'a term far above',
      { type: 'voteResponse', ...envelope, term: 2 + limits.termsAheadMax, reject: true },
      /far above this node's 1/,
    ],
    ['a term beyond all', { type: 'timeoutNow', ...envelope, term: 2 ** 48 - 1 }, /expected at most/],
    ['the term of an entry', append(new Uint8Array(0), { term: 2 ** 48 - 1 }), /expected at most/],
    [
      'an index beyond all',
      { ...append(new Uint8Array(0)), index: 2 ** 47 } as PeerMessage,
      /expected at most/,
    ],
    ['an entry from later', append(new Uint8Array(0), { term: 2 }), /from a leader of term 1/],
    ['an entry of nothing', append(Buffer.from('nonsense')), /log entry 6: version/],
    ['a command of nothing', append(batch(Buffer.from([0xc1]))), /./],
    [
      'a command cut short',
      append(batch(dutyBytes({ op: 'leader.start', node: 1, nonce: 'c0ffee' }).subarray(0, 5))),
      /./,
    ],
    [
      'a command of the leader from a client',
      append(batch(dutyBytes({ op: 'leader.start', node: 1, nonce: 'c0ffee' }), 'client')),
      /in the place of a command/,
    ],
    ['a change of members of nothing', append(Buffer.from([0xff, 0xff]), { type: 'confChange' }), /./],
  ]
  for (const [what, message, why] of lies) {
    t.throws(() => traffic.receive(1, bytesOf(message)), { message: why }, what)
    t.same([raft.term, raft.commit, raft.lastIndex], [1, 1, 5], what)
  }
  const good = batch(dutyBytes({ op: 'leader.start', node: 1, nonce: 'c0ffee' }))
  traffic.receive(1, bytesOf(append(good)))
  t.equal(raft.lastIndex, 6)
  traffic.receive(
    1,
    bytesOf({ type: 'voteResponse', ...envelope, term: 1 + limits.termsAheadMax, reject: true }),
  )
  t.equal(raft.term, 1 + limits.termsAheadMax, 'so many elections may have been')
})

t.test('a snapshot that cannot be true is refused before its first chunk', async (t) => {
  const { traffic } = follower()
  const offer = offerOf(9, 1)
  const { meta } = offer
  t.throws(() => traffic.judgeSnapshot(offerOf(9, 2)), /of term 2 from a leader of term 1/)
  t.throws(() => traffic.judgeSnapshot({ ...offer, term: 2 + limits.termsAheadMax }), /far above/)
  for (const members of [{ voters: [] }, { learners: [2] }, { learnersNext: [2] }]) {
    const lie = { ...offer, meta: { ...meta, confState: { ...confState, ...members } } }
    t.throws(() => traffic.judgeSnapshot(lie), /voters|contradict/)
  }
  t.equal(traffic.judgeSnapshot(offer), 'new')
})
