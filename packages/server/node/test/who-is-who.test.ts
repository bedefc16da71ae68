import { pino } from 'pino'
import t, { type Test } from 'tap'
import { FrameKind, peerFrame } from '../src/peers/frames.ts'
import { encodeGreeting, type Hello, PEER_VERSION } from '../src/peers/greeting.ts'
import { helloOf, memoryOf, noVerdict } from './hello-kit.ts'
import { hubOf, saidOn, welcomeOf, whoOf } from './peer-kit.ts'

/** The hub of node 1, which has reached member 2 where the ledger has it. */
async function withSecond(t: Test) {
  const greeted: string[] = []
  const gone: number[] = []
  const heard: string[] = []
  const one = await hubOf({
    onHello: ({ run }) => {
      greeted.push(run)
      return { memory: memoryOf(), log: noVerdict }
    },
    onGone: (id) => gone.push(id),
    onRaft: (from) => heard.push(`raft of ${from}`),
  })
  one.hub.setPeers(new Map([[2, 'n2:1']]))
  one.meet(helloOf(2), 'n2:1')
  const inbound = one.greet(helloOf(2))
  t.match(saidOn(inbound), [{ kind: 'who' }, { kind: 'accepted' }])
  return { ...one, greeted, gone, heard, inbound }
}

const copy = (more: Partial<Hello> = {}) => helloOf(2, { run: 'copy', peer: 'elsewhere:1', ...more })
const raft = peerFrame(FrameKind.raft, Buffer.from('x'))

t.test('a copy is refused while its original answers, and changes nothing', async (t) => {
  const { hub, greet, answer, transport, greeted, gone, heard, inbound } = await withSecond(t)
  const before = transport.dialed.length
  const other = greet(copy())
  t.match(saidOn(other), [{ kind: 'who' }], 'it is told who answers, and nothing more')
  answer('n2:1', helloOf(2))
  t.match(saidOn(other), [{ kind: 'refused', code: 'anotherRun', words: /answers at n2:1/ }])
  t.same(
    transport.dialed.slice(before).map(({ address }) => address),
    ['n2:1'],
    'it is not called back',
  )
  t.same(greeted, ['run-2'])
  t.same(gone, [])
  t.ok(hub.isConnected(2))
  t.equal(hub.addressOf(2), 'n2:1')
  other.onData!(raft)
  t.ok(other.isClosed, 'nor is it heard')
  t.same(heard, [])
  inbound.onData!(raft)
  t.same(heard, ['raft of 2'])
})

t.test('a process that was started again is met at its address, and is the member at once', async (t) => {
  const { dialed, greet, answer, greeted, gone, inbound } = await withSecond(t)
  const stale = dialed('n2:1').stream
  const fresh = helloOf(2, { run: 'second', starts: 2 })
  const stream = greet(fresh)
  answer('n2:1', fresh)
  t.match(saidOn(stream), [{ kind: 'who' }, { kind: 'accepted' }])
  t.same(greeted, ['run-2', 'second'])
  t.same(gone, [2], 'the one before is gone')
  t.ok(inbound.isClosed && stale.isClosed, 'what half-open connections to it still say counts no more')
})

t.test('an address that is claimed counts when the process before is gone', async (t) => {
  const { clock, dialed, greet, answer, hub, inbound } = await withSecond(t)
  const moved = copy({ run: 'moved' })
  inbound.onData!(raft)
  clock.advance(2_900)
  const early = greet(moved)
  answer('n2:1', undefined)
  t.match(saidOn(early), [
    { kind: 'who' },
    { kind: 'refused', code: 'unproved', words: /may still be there/ },
  ])

  clock.advance(100)
  const late = greet(moved)
  answer('n2:1', undefined)
  answer('elsewhere:1', moved)
  t.match(saidOn(late), [{ kind: 'who' }, { kind: 'accepted' }])
  t.equal(hub.addressOf(2), 'elsewhere:1', 'and is dialed there at once')
  t.ok(dialed('elsewhere:1'))
})

t.test('a claim is proved: nobody there, or another, is not the member', async (t) => {
  for (const found of [undefined, helloOf(2), helloOf(3)]) {
    const { clock, greet, answer } = await withSecond(t)
    clock.advance(3_000)
    const stream = greet(copy())
    answer('n2:1', undefined)
    answer('elsewhere:1', found)
    t.match(saidOn(stream), [{ kind: 'who' }, { kind: 'refused', code: 'unproved' }])
  }
})

t.test('one that claims a wrong address is the member where it answers', async (t) => {
  const { greet, answer, hub } = await withSecond(t)
  const slip = helloOf(2, { run: 'again', peer: 'wrong:1' })
  const stream = greet(slip)
  answer('n2:1', slip)
  t.match(saidOn(stream), [{ kind: 'who' }, { kind: 'accepted' }])
  t.equal(hub.addressOf(2), 'n2:1')
})

t.test('after a start of this node nobody is gone before it had time to speak', async (t) => {
  const { clock, hub, greet, answer } = await hubOf()
  hub.setPeers(new Map([[2, 'n2:1']]))
  const early = greet(copy())
  answer('n2:1', undefined)
  t.match(saidOn(early), [{ kind: 'who' }, { kind: 'refused', code: 'unproved' }])
  clock.advance(3_000)
  const late = greet(copy())
  answer('n2:1', undefined)
  answer('elsewhere:1', copy())
  t.match(saidOn(late), [{ kind: 'who' }, { kind: 'accepted' }])
})

t.test('who answers is told to whoever asks, and nothing comes of it', async (t) => {
  const { transport, greeted } = await withSecond(t)
  const stream = transport.connect()
  stream.onData!(peerFrame(FrameKind.ask, encodeGreeting({ version: PEER_VERSION, cluster: 'test', id: 2 })))
  t.match(saidOn(stream), [{ kind: 'who', hello: { id: 1, run: 'run-1' } }])
  t.same(greeted, ['run-2'])
  const foreign = transport.connect()
  foreign.onData!(
    peerFrame(FrameKind.ask, encodeGreeting({ version: PEER_VERSION, cluster: 'other', id: 2 })),
  )
  t.ok(foreign.isClosed)
})

t.test('addresses of the configuration are dialed in turn with those of the ledger', async (t) => {
  const { clock, hub, transport, dialed, meet } = await hubOf({}, { configured: [[2, 'new:1']] })
  hub.setPeers(new Map([[2, 'n2:1']]))
  dialed('n2:1').stream.onClose!('ECONNREFUSED')
  clock.advance(100)
  const configured = dialed('new:1')
  configured.open()
  configured.stream.onData!(whoOf(helloOf(2)))
  t.ok(configured.stream.isClosed, 'the one in the ledger may still come')
  clock.advance(3_000)
  while (transport.dialed.at(-1)!.address !== 'new:1') {
    transport.dialed.at(-1)!.stream.onClose!('ECONNREFUSED')
    clock.advance(600)
  }
  meet(helloOf(2), 'new:1')
  t.ok(hub.isConnected(2))
  t.match(String(hub.strangerAt(2)), /it answers at new:1, not at n2:1/)
})

t.test('a stranger at the address of a member is known to health', async (t) => {
  const { hub, dialed } = await hubOf()
  hub.setPeers(new Map([[2, 'n2:1']]))
  t.equal(hub.strangerAt(2), undefined)
  dialed('n2:1').open()
  dialed('n2:1').stream.onData!(whoOf(helloOf(3)))
  t.match(String(hub.strangerAt(2)), /another process answers at n2:1 \(member 3/)
  t.notOk(hub.isConnected(2))
})

t.test('a member that was removed is told so, on what it had opened and when it greets', async (t) => {
  let removal: string | undefined
  const { hub, greet, meet } = await hubOf({ removal: () => removal })
  hub.setPeers(new Map([[2, 'n2:1']]))
  meet(helloOf(2), 'n2:1')
  const inbound = greet(helloOf(2))
  saidOn(inbound)
  removal = 'member 2 was removed at noon'
  hub.setPeers(new Map())
  t.match(saidOn(inbound), [{ kind: 'refused', code: 'removed', words: /at noon/ }])
  t.match(saidOn(greet(helloOf(2))), [{ kind: 'who' }, { kind: 'refused', code: 'removed' }])
})

// Found by the simulator, seed 258: a member that had said that there are two histories was unsaid by what it said before.
t.test('of what a process said while it was looked at, the last counts', async (t) => {
  const said: (readonly number[])[] = []
  const { hub, greet, answer } = await hubOf({
    onHello: ({ forks }) => {
      said.push(forks)
      return { memory: memoryOf(), log: noVerdict }
    },
  })
  hub.setPeers(new Map([[2, 'n2:1']]))
  const inbound = greet(helloOf(2))
  inbound.onData!(peerFrame(FrameKind.hello, encodeGreeting(helloOf(2, { forks: [1] }))))
  answer('n2:1', helloOf(2))
  t.same(said, [[1]])
})

t.test('who refuses a copy says so in its log, too', async (t) => {
  const lines: string[] = []
  const logger = pino({ level: 'error' }, { write: (line) => void lines.push(line) })
  const { hub, greet, meet, answer } = await hubOf({}, { logger })
  hub.setPeers(new Map([[2, 'n2:1']]))
  meet(helloOf(2), 'n2:1')
  greet(copy())
  answer('n2:1', helloOf(2))
  t.match(
    lines.map((line) => JSON.parse(line)),
    [{ peer: 2, claims: 'elsewhere:1', reason: /answers at n2:1/, msg: /says that it is this member/ }],
  )
})

// Found in the log of members that had moved: an error with its stack, some times a second.
t.test('what a process still says after it was found to be another is not read', async (t) => {
  const words: string[] = []
  const logger = pino({ level: 'warn' }, { write: (line) => void words.push(line) })
  const { hub, dialed } = await hubOf({}, { logger })
  hub.setPeers(new Map([[2, 'n2:1']]))
  const { stream, open } = dialed('n2:1')
  stream.closesLater = true
  open()
  stream.onData!(welcomeOf(helloOf(3)))
  t.ok(stream.isClosed)
  t.same(words, [])
})
