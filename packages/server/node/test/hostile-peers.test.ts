// Needs: time
import { Buffer } from 'node:buffer'
import { Ledger } from '@tranca/ledger'
import type { InstallSnapshot } from '@tranca/raft-ts'
import { StorageError } from '@tranca/storage'
import { Packr } from 'msgpackr'
import { pino } from 'pino'
import t from 'tap'
import type { Stream } from '../src/environment/transport.ts'
import { limits } from '../src/limits.ts'
import { FrameKind, peerFrame } from '../src/peers/frames.ts'
import { encodeGreeting } from '../src/peers/greeting.ts'
import { beatFrame, keepAliveTimingOf } from '../src/peers/keep-alive.ts'
import type { PeerHub } from '../src/peers/peer-hub.ts'
import { receiveSnapshot, SnapshotSender } from '../src/peers/snapshot-transfer.ts'
import type { FakeStream } from './fake-transport.ts'
import { helloOf } from './hello-kit.ts'
import { greetingOf as greeting, hubOf, saidOn, welcomeOf } from './peer-kit.ts'
import { VirtualClock } from './virtual-clock.ts'

const logger = pino({ level: 'silent' })
const greetingOf = (id: number) => greeting(helloOf(id))
const keepAliveTiming = keepAliveTimingOf(1_000)
const packr = new Packr({ useRecords: false, variableMapSize: true })

t.test('a connection that is silent or stops in its greeting is closed in time', async (t) => {
  const { clock, transport } = await hubOf()
  const silent = transport.connect()
  const half = transport.connect()
  half.onData!(greetingOf(2).subarray(0, 30))
  clock.advance(limits.helloTimeoutMs - 10)
  half.onData!(greetingOf(2).subarray(30, 31))
  t.notOk(silent.isClosed || half.isClosed)
  clock.advance(20)
  t.ok(silent.isClosed && half.isClosed)
})

t.test('a member that was dialed and does not answer the greeting is dialed again', async (t) => {
  const { clock, transport, hub } = await hubOf()
  hub.setPeers(new Map([[2, 'n2:1']]))
  const first = transport.dialed[0]!
  first.open()
  clock.advance(limits.helloTimeoutMs - 10)
  t.notOk(first.stream.isClosed)
  clock.advance(20 + limits.redialMsMax)
  t.ok(first.stream.isClosed, 'its machine may have died with the greeting')
  t.equal(transport.dialed.length, 2)
  const second = transport.dialed[1]!
  second.open()
  second.stream.onData!(welcomeOf(helloOf(2)))
  for (let beats = 0; beats < 50; beats++) {
    clock.advance(keepAliveTiming.beatMs)
    second.stream.onData!(beatFrame(keepAliveTiming))
  }
  t.notOk(second.stream.isClosed, 'one that has answered stays, while it beats')
  t.ok(hub.isConnected(2))
})

t.test('a member that falls silent is dialed anew, and what it had opened is closed', async (t) => {
  let isLed = true
  const { clock, transport, hub, meet, greet, dialed } = await hubOf({ isLed: () => isLed })
  hub.setPeers(new Map([[2, 'n2:1']]))
  const outgoing = meet(helloOf(2), 'n2:1')
  const incoming = greet(helloOf(2))
  outgoing.onData!(beatFrame(keepAliveTiming))
  incoming.onData!(beatFrame(keepAliveTiming))
  clock.advance(keepAliveTiming.silenceMs)
  t.notOk(outgoing.isClosed || incoming.isClosed)
  clock.advance(keepAliveTiming.beatMs)
  t.ok(outgoing.isClosed, 'what it would send waits for as long as the cut lasted')
  t.ok(incoming.isClosed, 'and its place is free')
  t.notOk(hub.isConnected(2))
  t.equal(transport.dialed.length, 2, 'dialed at once')

  clock.advance(3_000)
  t.equal(transport.dialed.length, 2, 'while somebody leads an attempt has its time')
  isLed = false
  clock.advance(5_000)
  const before = transport.dialed.length
  clock.advance(11_000)
  const attempts = transport.dialed.length - before
  t.ok(attempts >= 9 && attempts <= 11, `${attempts} attempts in ten election time-outs without a leader`)

  isLed = true
  clock.advance(2_000)
  const lost = dialed('n2:1')
  greet(helloOf(2))
  t.ok(lost.stream.isClosed, 'one that greets is there: the attempt that hangs is made anew')
  meet(helloOf(2), 'n2:1')
  t.ok(hub.isConnected(2))
  await hub.close()
})

t.test(
  'while nobody leads, a slow handshake gets more time with each attempt, and a lost packet does not',
  async (t) => {
    const { clock, transport, hub, meet, greet } = await hubOf({ isLed: () => false })
    hub.setPeers(new Map([[2, 'n2:1']]))
    // Whoever starts at the same time as all others has no time for a handshake.
    const handshakeMs = 3_000
    let waitedMs = 0
    while (transport.dialed.at(-1)!.stream.isClosed || waitedMs < handshakeMs) {
      const { stream } = transport.dialed.at(-1)!
      stream.isReached = true
      clock.advance(100)
      waitedMs = stream.isClosed ? 0 : waitedMs + 100
      // The other member gets through, and greets: that ends no handshake either.
      if (transport.dialed.length === 2 && waitedMs === 1_500) greet(helloOf(2))
      if (clock.nowMs() > 60_000) return t.fail('no handshake came to its end within a minute')
    }
    meet(helloOf(2), 'n2:1')
    t.ok(hub.isConnected(2))
    await hub.close()
  },
)

t.test('a killed process is known to be gone although its port takes connections for a moment', async (t) => {
  const gone: number[] = []
  const { clock, transport, hub, meet, dialed } = await hubOf({ onGone: (id) => gone.push(id) })
  hub.setPeers(new Map([[2, 'n2:1']]))
  meet(helloOf(2), 'n2:1').onClose!('')
  for (let attempt = 0; attempt < 3; attempt++) {
    dialed('n2:1').stream.onClose!('ECONNRESET')
    clock.advance(2)
  }
  t.same(gone, [], 'it may have closed the connection itself')
  dialed('n2:1').stream.onClose!('ECONNREFUSED')
  t.same(gone, [2], 'after 6 ms')
  const before = transport.dialed.length
  clock.advance(2)
  t.equal(transport.dialed.length, before, 'from now on it is dialed at leisure')
  await hub.close()
})

t.test('a process that stood still does not take others for silent', async (t) => {
  const { clock, hub, meet } = await hubOf()
  hub.setPeers(new Map([[2, 'n2:1']]))
  const stream = meet(helloOf(2), 'n2:1')
  stream.onData!(beatFrame(keepAliveTiming))
  clock.stall(60_000)
  clock.advance(keepAliveTiming.beatMs)
  t.notOk(stream.isClosed, 'what came meanwhile was not read yet')
  await hub.close()
})

t.test('a beat that asks for no silence, or for any, is refused', async (t) => {
  const { hub, meet, greet } = await hubOf()
  hub.setPeers(new Map([[2, 'n2:1']]))
  for (const silenceMs of [0, limits.silenceMsMin - 1, limits.silenceMsMax + 1, 2 ** 32 - 1]) {
    meet(helloOf(2), 'n2:1')
    const stream = greet(helloOf(2))
    stream.onData!(beatFrame({ beatMs: 1, silenceMs }))
    t.ok(stream.isClosed, `${silenceMs} ms`)
  }
  await hub.close()
})

t.test('nothing long is kept for a connection that has not greeted', async (t) => {
  const { transport } = await hubOf()
  const large = transport.connect()
  const head = Buffer.alloc(5)
  head.writeUInt32BE(limits.greetingSizeMax + 1, 0)
  large.onData!(head)
  t.ok(large.isClosed)

  let bytes = 0
  const other = await hubOf({
    onRaft: (_from, body) => {
      bytes = body.length
    },
  })
  other.hub.setPeers(new Map([[2, 'n2:1']]))
  other.meet(helloOf(2), 'n2:1')
  const member = other.greet(helloOf(2))
  member.onData!(peerFrame(FrameKind.raft, Buffer.alloc(limits.peerFrameSizeMax - 1)))
  t.equal(bytes, limits.peerFrameSizeMax - 1, 'who has greeted may send what members send')
})

t.test('connections beyond the limit are closed, and a place that is free again is given', async (t) => {
  const { transport } = await hubOf()
  const first = transport.connect()
  for (let i = 1; i < limits.peerConnectionsMax; i++) transport.connect()
  t.ok(transport.connect().isClosed)
  first.close()
  t.notOk(transport.connect().isClosed)
})

t.test('one that greets under many names, or floods with greetings, is closed', async (t) => {
  const { transport } = await hubOf()
  const double = transport.connect()
  double.onData!(greetingOf(2))
  double.onData!(greetingOf(3))
  t.ok(double.isClosed, 'a second name on one connection')
  let greeted = 0
  let closed = 0
  for (let id = 10; id < 10 + 3 * limits.strangersMax; id++) {
    const stream = transport.connect()
    stream.onData!(greetingOf(id))
    greeted += saidOn(stream).filter(({ kind }) => kind === 'who').length
    if (stream.isClosed) closed++
    stream.close()
  }
  t.ok(greeted <= limits.strangersMax && closed >= 2 * limits.strangersMax, `${greeted} and ${closed}`)

  const flood = transport.connect()
  const many = Buffer.concat(Array.from({ length: 500 }, () => greetingOf(2)))
  for (let i = 0; i < 2_000 && !flood.isClosed; i++) flood.onData!(many)
  t.ok(flood.isClosed)
  t.ok(flood.backlog <= limits.peerBacklogSizeMax + 1_000, `${flood.backlog} bytes`)
})

t.test('an id that has become a member no longer counts for the limit on unlisted ids', async (t) => {
  const { hub, transport } = await hubOf()
  const refused: number[] = []
  for (let id = 10; id <= 10 + limits.strangersMax; id++) {
    const stream = transport.connect()
    stream.onData!(greetingOf(id))
    if (stream.isClosed) refused.push(id)
    hub.setPeers(new Map([[id, `n${id}:1`]]))
    stream.close()
  }
  t.strictSame(refused, [])
})

t.test('members of two protocol versions: both know why they do not meet', async (t) => {
  const { clock, transport, hub } = await hubOf()
  const stranger = transport.connect()
  stranger.onData!(peerFrame(FrameKind.hello, encodeGreeting({ ...helloOf(2), version: 3 } as never)))
  const answer = Buffer.from(stranger.read())
  t.notOk(stranger.isClosed, 'the answer must arrive first')
  clock.advance(limits.helloTimeoutMs + 10)
  t.ok(stranger.isClosed)

  hub.setPeers(new Map([[2, 'n2:1']]))
  const { open, stream } = transport.dialed[0]!
  open()
  // As if the other one had version 3.
  answer[answer.length - 1] = 3
  stream.onData!(answer)
  t.match(hub.troublesOf(2).join(), /speaks version 3 .* speaks version 2/)
})

t.test('frames of unknown kinds, or before a greeting, end the connection alone', async (t) => {
  const { transport } = await hubOf()
  for (const kind of [0, 2, 3, 4, 6, 7, 8, 9, 10, 11, 12, 255]) {
    const stream = transport.connect()
    stream.onData!(peerFrame(kind as FrameKind, Buffer.from([1, 2, 3])))
    t.ok(stream.isClosed, `kind ${kind}`)
  }
})

const meta = {
  index: 5,
  term: 1,
  confState: { voters: [1, 2], votersOutgoing: [], learners: [], learnersNext: [], autoLeave: false },
  rows: 1,
  digest: '0'.repeat(32),
  sum: 0,
}

t.test('a snapshot whose sender is gone without a word gives its place back', async (t) => {
  const aborted: string[] = []
  const clock = new VirtualClock()
  const storage = {
    receiveSnapshot: async () => ({
      meta,
      write: async () => {},
      abort: async () => void aborted.push('one'),
    }),
  } as never
  const { transport, hub, meet } = await hubOf({
    onSnapshotStream: (from, stream) =>
      receiveSnapshot({
        from,
        stream,
        storage,
        clock,
        keepAliveTiming,
        logger,
        judge: () => 'new',
        restore: () => new Ledger({ sink: { answer: () => undefined, event: () => undefined } }),
        onReceived: () => true,
        failed: (error) => t.fail(error.message),
      }),
  })
  hub.setPeers(new Map([[2, 'n2:1']]))
  meet(helloOf(2), 'n2:1')
  const streams: FakeStream[] = []
  for (let i = 0; i < 2 * limits.peerConnectionsMax; i++) {
    const stream = transport.connect()
    streams.push(stream)
    stream.onData!(peerFrame(FrameKind.snapshotHello, encodeGreeting(helloOf(2))))
    stream.onData!(peerFrame(FrameKind.snapshotBegin, packr.pack({ term: 1, meta })))
    await new Promise((resolve) => setImmediate(resolve))
    clock.advance(limits.snapshotIdleMs - 10)
    stream.onData!(peerFrame(FrameKind.snapshotChunk, Buffer.alloc(10)))
    await new Promise((resolve) => setImmediate(resolve))
    clock.advance(limits.snapshotIdleMs - 10)
    if (stream.isClosed) t.fail('a chunk buys more time')
    clock.advance(20)
    if (!stream.isClosed) t.fail(`stream ${i} is open`)
    await new Promise((resolve) => setImmediate(resolve))
  }
  t.equal(aborted.length, streams.length, 'and the connection is not counted any more')
  await hub.close()
})

t.test(
  'a disk that fails under a snapshot stops the node; a snapshot that is no good does not',
  async (t) => {
    const stopped = async (begin: () => Promise<unknown>, write: () => Promise<void> = async () => {}) => {
      const causes: string[] = []
      const { transport, hub, meet } = await hubOf({
        onSnapshotStream: (from, stream) =>
          receiveSnapshot({
            from,
            stream,
            storage: {
              receiveSnapshot: async () => {
                await begin()
                return { meta, write, abort: async () => {} }
              },
            } as never,
            clock: new VirtualClock(),
            keepAliveTiming,
            logger,
            judge: () => 'new',
            restore: () => new Ledger({ sink: { answer: () => undefined, event: () => undefined } }),
            onReceived: () => true,
            failed: (error) => causes.push(error.message),
          }),
      })
      hub.setPeers(new Map([[2, 'n2:1']]))
      meet(helloOf(2), 'n2:1')
      const stream = transport.connect()
      stream.onData!(peerFrame(FrameKind.snapshotHello, encodeGreeting(helloOf(2))))
      stream.onData!(peerFrame(FrameKind.snapshotBegin, packr.pack({ term: 1, meta })))
      stream.onData!(peerFrame(FrameKind.snapshotChunk, Buffer.alloc(10)))
      await new Promise((resolve) => setImmediate(resolve))
      t.ok(stream.isClosed)
      await hub.close()
      return causes
    }
    const broken = (code: ConstructorParameters<typeof StorageError>[0]) => () =>
      Promise.reject(new StorageError(code, code))
    const nothing = async () => undefined
    t.same(await stopped(broken('IO')), ['IO'], 'it is never tried again')
    t.same(await stopped(nothing, broken('LEDGER_FAILED')), ['LEDGER_FAILED'])
    t.same(await stopped(nothing, broken('SNAPSHOT_DAMAGED')), [])
    t.same(await stopped(broken('SNAPSHOT_IN_PROGRESS')), [])
    t.same(await stopped(broken('DISK_FULL')), [], 'room may come')
  },
)

const installTo2: InstallSnapshot = {
  type: 'snapshot',
  from: 1,
  to: 2,
  term: 1,
  snapshot: { ...meta, data: new Uint8Array(0) },
}

/** Sends a snapshot of one chunk. */
function senderOf(hub: PeerHub, options: Partial<ConstructorParameters<typeof SnapshotSender>[0]>) {
  return new SnapshotSender({
    matchOf: () => 0,
    hub,
    clock: new VirtualClock(),
    keepAliveTiming,
    logger,
    storage: {
      openSnapshot: async () => ({
        meta,
        async *chunks() {
          yield Buffer.alloc(100)
        },
        close: async () => {},
      }),
    } as never,
    done: () => {},
    ...options,
  })
}

const turn = () => new Promise((resolve) => setImmediate(resolve))

t.test('a snapshot that a stream takes at once waits for nothing: no drain is announced', async (t) => {
  const { transport, hub } = await hubOf()
  hub.setPeers(new Map([[2, 'n2:1']]))
  const sender = senderOf(hub, {})
  sender.send(installTo2)
  await turn()
  const { stream, open } = transport.dialed.at(-1)!
  stream.roomSize = 64 * 1024
  open()
  await turn()
  t.same(stream.written.at(-1), peerFrame(FrameKind.snapshotEnd, new Uint8Array(0)))
})

t.test('the log stays for a member that gets a snapshot, until it follows or stands still', async (t) => {
  const { transport, hub } = await hubOf()
  hub.setPeers(new Map([[2, 'n2:1']]))
  const clock = new VirtualClock()
  let match = 0
  const sender = senderOf(hub, { clock, matchOf: () => match })
  t.equal(sender.neededAfter(), Number.POSITIVE_INFINITY)
  const sendTo2 = async (result: number) => {
    sender.send(installTo2)
    await turn()
    const { stream, open } = transport.dialed.at(-1)!
    stream.roomSize = 64 * 1024
    open()
    await turn()
    t.equal(sender.neededAfter(), meta.index)
    stream.onData!(peerFrame(FrameKind.snapshotResult, Buffer.from([result])))
    await turn()
  }
  await sendTo2(0)
  t.equal(sender.neededAfter(), Number.POSITIVE_INFINITY, 'it was refused')
  await sendTo2(1)
  t.equal(sender.neededAfter(), meta.index)
  clock.advance(limits.snapshotFollowMs)
  match = meta.index + 7
  t.equal(sender.neededAfter(), match, 'it follows')
  clock.advance(limits.snapshotFollowMs + 1)
  t.equal(sender.neededAfter(), Number.POSITIVE_INFINITY)
})

t.test('a leader that was replaced sends its snapshots no further', async (t) => {
  const done: boolean[] = []
  const { transport, hub } = await hubOf()
  hub.setPeers(new Map([[2, 'n2:1']]))
  const sender = senderOf(hub, { done: (_to, delivered) => done.push(delivered) })
  sender.send(installTo2)
  await turn()
  const { stream, open } = transport.dialed.at(-1)!
  open()
  sender.leadershipChanged({ role: 'leader' })
  await turn()
  t.notOk(stream.isClosed)
  sender.leadershipChanged({ role: 'follower' })
  await turn()
  t.ok(stream.isClosed)
  t.same(done, [false])
})

t.test('an answer to a snapshot that cannot be understood ends the sending, not the node', async (t) => {
  const done: boolean[] = []
  const { transport, hub } = await hubOf()
  hub.setPeers(new Map([[2, 'n2:1']]))
  const sender = senderOf(hub, { done: (_to, delivered) => done.push(delivered) })
  const send = () => sender.send(installTo2)
  for (const bytes of [Buffer.from('HTTP/1.1 400 Bad Request\r\n\r\n'), Buffer.alloc(20, 0xff)]) {
    send()
    await new Promise((resolve) => setImmediate(resolve))
    const { stream, open } = transport.dialed.at(-1)!
    open()
    await new Promise((resolve) => setImmediate(resolve))
    stream.backlog = 0
    t.doesNotThrow(() => stream.onData!(bytes))
    stream.onDrain?.()
    await new Promise((resolve) => setImmediate(resolve))
    t.ok((stream as Stream & { isClosed: boolean }).isClosed)
  }
  t.same(done, [false, false])

  send()
  await new Promise((resolve) => setImmediate(resolve))
  const { stream, open } = transport.dialed.at(-1)!
  open()
  stream.backlog = 0
  stream.onDrain?.()
  await new Promise((resolve) => setImmediate(resolve))
  t.notOk(stream.isClosed, 'all is sent, and the answer may take its time')
  sender.gone(2)
  await new Promise((resolve) => setImmediate(resolve))
  t.same(done, [false, false, false], 'a process that is gone will not answer')
  await hub.close()
})

t.test('a snapshot that is known, to a member that does not follow, is not sent again at once', async (t) => {
  const done: boolean[] = []
  const { transport, hub } = await hubOf()
  hub.setPeers(new Map([[2, 'n2:1']]))
  const clock = new VirtualClock()
  let match = 3
  const sender = senderOf(hub, {
    matchOf: () => match,
    clock,
    done: (_to, delivered) => done.push(delivered),
  })
  const dials = transport.dialed.length
  const send = async () => {
    sender.send(installTo2)
    await turn()
  }
  const answer = async () => {
    const { stream, open } = transport.dialed.at(-1)!
    open()
    await turn()
    stream.backlog = 0
    stream.onDrain?.()
    await turn()
    stream.onData!(peerFrame(FrameKind.snapshotResult, Buffer.from([2])))
    await turn()
  }
  await send()
  await answer()
  t.same(done, [true])
  t.same(sender.stalledMembers, [])

  await send()
  t.equal(transport.dialed.length, dials + 1, 'the same answer would lead to the same question')
  t.same(sender.stalledMembers, [2], 'and it is said')
  clock.advance(limits.snapshotInVainMs)
  sender.memberRemoved(3)
  t.equal(sender.complaints().length, 1)
  t.same(done, [true, false])
  await send()
  t.equal(transport.dialed.length, dials + 2, 'then it is tried once more')
  await answer()
  match = 9
  t.same(sender.stalledMembers, [])
  await send()
  t.equal(transport.dialed.length, dials + 3, 'who follows gets the next one at once')
  await answer()

  const complain = async () => {
    await send()
    t.equal(sender.complaints().length, 1)
    clock.advance(limits.snapshotInVainMs)
  }
  await complain()
  sender.memberRemoved(2)
  t.same(sender.complaints(), [], 'it has left the cluster')
  await send()
  await answer()
  await complain()
  sender.leadershipChanged({ role: 'follower' })
  t.same(sender.complaints(), [], 'that is for the next leader to find out')
  await hub.close()
})

t.test(
  'a member that sends what cannot be true is cut off for a while, and longer when it goes on',
  async (t) => {
    const { clock, hub, meet, greet } = await hubOf({
      onRaft: () => {
        throw new RangeError('entry 7 is acknowledged, but this log ends at 5')
      },
    })
    hub.setPeers(new Map([[2, 'n2:1']]))
    meet(helloOf(2), 'n2:1')
    let pauseMs: number = limits.distrustMsMin
    for (let times = 0; times < 8; times++) {
      const stream = greet(helloOf(2))
      t.ok(
        saidOn(stream).some(({ kind }) => kind === 'accepted'),
        'it is let in again',
      )
      stream.onData!(peerFrame(FrameKind.raft, Buffer.alloc(40)))
      t.ok(stream.isClosed)
      clock.advance(pauseMs - 1)
      const early = saidOn(greet(helloOf(2))).find(({ kind }) => kind === 'refused')
      t.match(early, { code: 'distrusted', words: /sent impossible data: entry 7/ })
      t.ok(
        saidOn(greet(helloOf(3))).some(({ kind }) => kind === 'who'),
        'the others are served',
      )
      clock.advance(1)
      pauseMs = Math.min(2 * pauseMs, limits.distrustMsMax)
    }
    await hub.close()
  },
)

t.test('a snapshot with a wrong digest, or of no ledger, is dropped before Raft hears of it', async (t) => {
  const outcome = async (verify: () => Promise<never[]>, restore: () => Ledger) => {
    const done: string[] = []
    const { transport, hub, meet } = await hubOf({
      onSnapshotStream: (from, stream) =>
        receiveSnapshot({
          from,
          stream,
          storage: {
            receiveSnapshot: async () => ({
              meta,
              write: async () => {},
              verify,
              abort: async () => void done.push('dropped'),
            }),
          } as never,
          clock: new VirtualClock(),
          keepAliveTiming,
          logger,
          judge: () => 'new',
          restore,
          onReceived: () => done.push('believed') > 0,
          failed: (error) => done.push(error.message),
        }),
    })
    hub.setPeers(new Map([[2, 'n2:1']]))
    meet(helloOf(2), 'n2:1')
    const stream = transport.connect()
    stream.onData!(peerFrame(FrameKind.snapshotHello, encodeGreeting(helloOf(2))))
    stream.onData!(peerFrame(FrameKind.snapshotBegin, packr.pack({ term: 1, meta })))
    stream.onData!(peerFrame(FrameKind.snapshotEnd, Buffer.alloc(0)))
    await new Promise((resolve) => setImmediate(resolve))
    await hub.close()
    return done
  }
  const empty = () => new Ledger({ sink: { answer: () => undefined, event: () => undefined } })
  const damaged = () => Promise.reject(new StorageError('SNAPSHOT_DAMAGED', 'another digest'))
  t.same(await outcome(async () => [], empty), ['believed'])
  t.same(await outcome(damaged, empty), ['dropped'])
  t.same(
    await outcome(
      async () => [],
      () => {
        throw new RangeError('no row of a ledger')
      },
    ),
    ['dropped'],
  )
})
