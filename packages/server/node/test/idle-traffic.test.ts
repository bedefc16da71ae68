import type { Message } from '@tranca/raft-ts'
import t from 'tap'
import { FrameKind, PeerFrameReader } from '../src/peers/frames.ts'
import { HeartbeatAnswers } from '../src/peers/heartbeat-answers.ts'
import { KeepAlive } from '../src/peers/keep-alive.ts'
import { helloOf } from './hello-kit.ts'
import { hubOf } from './peer-kit.ts'
import { VirtualClock } from './virtual-clock.ts'

await t.test("small frames wait for Raft's messages of the same turn, and no longer", async (t) => {
  const endOfTurn: (() => void)[] = []
  const { hub, meet } = await hubOf({ afterRaftTurn: (callback) => endOfTurn.push(callback) })
  hub.setPeers(new Map([[2, 'n2:1']]))
  const stream = meet(helloOf(2), 'n2:1')
  const send = (kind: FrameKind): boolean => hub.send(2, kind, [[Buffer.alloc(1)]])
  const sent = (): FrameKind[] => {
    const kinds: FrameKind[] = []
    new PeerFrameReader().read(stream.read(), (kind) => kinds.push(kind))
    return kinds
  }
  sent()
  send(FrameKind.address)
  hub.beatNow()
  t.strictSame(sent(), [])
  send(FrameKind.raft)
  t.strictSame(sent(), [FrameKind.address, FrameKind.beat, FrameKind.raft])
  send(FrameKind.clock)
  for (const callback of endOfTurn) callback()
  t.strictSame(sent(), [FrameKind.clock])
  send(FrameKind.address)
  await hub.close()
  t.strictSame(sent(), [FrameKind.address], 'a stop loses nothing')
})

await t.test(
  'beats that go with other frames replace those of the timer, and still find a silence',
  async (t) => {
    const clock = new VirtualClock()
    const startMs = clock.nowMs()
    const events: string[] = []
    const note = (what: string) => () => void events.push(`${what} ${clock.nowMs() - startMs}`)
    const keepAlive = new KeepAlive({
      clock,
      beatMs: 250,
      silenceMs: 1_000,
      beat: note('beat'),
      silent: note('silent'),
    })
    for (let beat = 0; beat < 8; beat++) {
      keepAlive.beatNow()
      clock.advance(260)
    }
    t.strictSame(events, ['beat 0', 'beat 260', 'beat 520', 'beat 780', 'beat 1040', 'silent 1300'])
  },
)

await t.test('which of four heartbeats a follower answers', async (t) => {
  const usual = { electionMs: 500, gapMs: 50, context: '', isSending: false, termStep: 0 }
  const answered = (change: Partial<typeof usual>): number[] => {
    const { electionMs, gapMs, context, isSending, termStep } = { ...usual, ...change }
    const clock = new VirtualClock()
    const answers = new HeartbeatAnswers({ heartbeatMs: 50, electionMs }, clock, () => isSending)
    return [1, 2, 3, 4].filter((beat) => {
      clock.advance(gapMs)
      const answer: Message = {
        type: 'heartbeatResponse',
        from: 2,
        to: 1,
        term: 1 + termStep * beat,
        context,
      }
      return !answers.maySkip([answer])
    })
  }
  t.strictSame(answered({}), [1, 3])
  for (const change of [
    { context: 'read' },
    { electionMs: 200 },
    { gapMs: 80 },
    { isSending: true },
    { termStep: 1 },
  ])
    t.strictSame(answered(change), [1, 2, 3, 4], JSON.stringify(change))
})
