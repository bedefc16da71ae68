import t, { type Test } from 'tap'
import { limits } from '../src/limits.ts'
import { FrameKind, PeerFrameReader, peerFrame } from '../src/peers/frames.ts'
import type { Hello } from '../src/peers/greeting.ts'
import { beatFrame, decodeEcho, echoFrame, keepAliveTimingOf } from '../src/peers/keep-alive.ts'
import type { PeerHub } from '../src/peers/peer-hub.ts'
import type { FakeStream } from './fake-transport.ts'
import { helloOf } from './hello-kit.ts'
import { hubOf, saidOn, welcomeOf } from './peer-kit.ts'

const standingsOn = (stream: FakeStream) =>
  saidOn(stream).flatMap((one) => (one.kind === 'hello' ? [one.hello.standing] : []))

t.test('a standing that changes before the other side has answered is told as well', async (t) => {
  const own: Pick<Hello, 'standing'> = { standing: 'member' }
  const { hub, transport } = await hubOf({ hello: () => helloOf(1, own) })
  hub.setPeers(new Map([2, 3].map((id) => [id, `n${id}:1`])))
  const [second, third] = transport.dialed
  second!.open()
  own.standing = 'joining'
  hub.greetAgain()
  third!.open()
  t.same(standingsOn(second!.stream), ['member', 'joining'])
  t.same(standingsOn(third!.stream), ['joining'], 'once, and only when the connection stands')
})

t.test('a call that nobody has taken begins anew, and one that was taken goes on', async (t) => {
  const { hub, transport } = await hubOf({})
  hub.setPeers(new Map([2, 3].map((id) => [id, `n${id}:1`])))
  transport.dialed[1]!.open()
  t.same([hub.mayAnswer(2), hub.mayAnswer(3)], [false, true])
  hub.callAgain()
  t.same(
    transport.dialed.map(({ address }) => address),
    ['n2:1', 'n3:1', 'n2:1'],
  )
})

t.test('a member that sends all that was missed leaves turns to others', async (t) => {
  let size = 0
  const { greet, clock, hub, answer } = await hubOf({
    onRaft: (_from, bytes) => {
      size += bytes.length
    },
  })
  hub.setPeers(new Map([[2, 'n2:1']]))
  const hello = helloOf(2, { peer: 'n2:1' })
  const stream = greet(hello)
  answer('n2:1', hello)
  const chunk = peerFrame(FrameKind.raft, Buffer.alloc(60_000))
  let turns = 1
  for (let sent = 0; sent < 100; sent++) {
    if (stream.isPaused) {
      turns++
      clock.endTurn()
    }
    t.notOk(stream.isPaused)
    stream.onData!(chunk)
  }
  t.equal(size, 100 * 60_000, 'all of it is read')
  t.ok(turns > (100 * 60_000) / (2 * limits.peerTurnSizeMax), `in ${turns} turns`)
})

/** Both paths to member 2, whose ends are in the test. */
async function twoPaths(t: Test) {
  const gone: number[] = []
  const options = { configured: [[2, ['n2:1', 'n2:2']]] as const }
  const { clock, dialed, hub, meet } = await hubOf({ onGone: (id) => gone.push(id) }, options)
  t.teardown(() => hub.close())
  hub.setPeers(new Map([[2, 'n2:1']]))
  const streams = [meet(helloOf(2), 'n2:1'), meet(helloOf(2), 'n2:2')] as const
  const echoes: number[][] = [[], []]
  /** Reads what was sent: whether there was a message, and which echoes were asked for. */
  const read = () =>
    streams.map((stream, path) => {
      let isThere = false
      new PeerFrameReader().read(stream.read(), (kind, body) => {
        if (kind === FrameKind.raft) isThere = true
        if (kind === FrameKind.echo) echoes[path]!.push(decodeEcho(body))
      })
      return isThere
    })
  read()
  return {
    clock,
    dialed,
    gone,
    hub,
    streams,
    /** Sends a message: was it sure to follow the one before, and over which path did it go? */
    say: () => [hub.send(2, FrameKind.raft, [[Buffer.from('x')]]), read().indexOf(true)] as const,
    /** Time passes. Each path brings beats, and its echoes are so many beats late; undefined: nothing comes. */
    pass(beats: number, late: readonly (number | undefined)[]) {
      for (let beat = 0; beat < beats; beat++) {
        clock.advance(100)
        read()
        for (const [path, behind] of late.entries()) {
          if (behind === undefined) continue
          streams[path]!.onData!(beatFrame(keepAliveTimingOf(1_000, true)))
          const number = echoes[path]!.at(-1 - behind)
          if (number !== undefined) streams[path]!.onData!(echoFrame(number))
        }
      }
    },
  }
}

t.test('of two paths to a member the one is used whose answers come in time', async (t) => {
  const never = Number.POSITIVE_INFINITY
  const { say, pass, hub } = await twoPaths(t)
  pass(2, [0, 0])
  t.same(say(), [true, 0], 'the first, if both are good')
  pass(20, [2, 0])
  t.same(say(), [true, 0], 'a little slower is no reason to change')
  const cases: readonly [string, number | undefined][] = [
    ['pulled', undefined],
    ['one way only: beats come, and nothing arrives there', never],
    ['slow', 6],
  ]
  for (const [name, late] of cases) {
    pass(5, [late, 0])
    t.ok(hub.pathsOf(2)[1]!.isUsed, name)
    t.same(say(), [false, 1], 'what was sent before may be lost, also after somebody asked for the status')
    t.same(say(), [true, 1])
    pass(limits.pathTrustMs / 100 - 10, [0, 0])
    t.same(say(), [true, 1], 'it is not trusted at once')
    pass(20, [0, 0])
    t.same(say(), [false, 0], 'the first is used again')
  }
  for (let flap = 0; flap < 5; flap++) {
    pass(20, [0, 0])
    pass(5, [undefined, 0])
  }
  t.same(say(), [false, 1])
  for (let flap = 0; flap < 5; flap++) {
    pass(50, [0, 0])
    t.same(say(), [true, 1], 'one that comes and goes is left alone')
    pass(5, [undefined, 0])
  }
  pass(5, [undefined, undefined])
  t.same(say(), [true, 1], 'both are silent: no reason to change')
})

t.test('a process is gone when no path leads to it', async (t) => {
  const { dialed, gone, hub, streams } = await twoPaths(t)
  const [first, second] = streams
  second.onClose!('ECONNRESET')
  dialed('n2:2').stream.onClose!('ECONNREFUSED')
  t.same(gone, [], 'a path is gone, not the process')
  t.ok(hub.isConnected(2))
  t.same(hub.troublesOf(2), [])
  t.match(hub.pathsOf(2)[1], { works: false, reason: { code: 'ECONNREFUSED' } })
  first.onClose!('ECONNRESET')
  dialed('n2:1').stream.onClose!('ECONNREFUSED')
  dialed('n2:2').stream.onClose!('ECONNREFUSED')
  t.same(gone, [2], 'once')

  const other = await twoPaths(t)
  other.pass(5, [undefined, 0])
  other.streams[1].onClose!('ECONNRESET')
  other.dialed('n2:2').stream.onClose!('ECONNREFUSED')
  t.same(other.gone, [2], 'the connection over the cable that was pulled before says nothing')
})

t.test('a node that is not in the address book', async (t) => {
  const hello = helloOf(4)
  const say = (hub: PeerHub) => hub.send(4, FrameKind.raft, [[Buffer.from('x')]])

  const greetedBy = async (peer: string) => {
    const welcomes: number[] = []
    const opened = await hubOf({ onWelcome: (welcome) => welcomes.push(welcome.self.id) })
    opened.hub.setPeers(new Map([[2, 'n2:1']]))
    const inbound = opened.greet({ ...hello, peer })
    return { ...opened, inbound, welcomes }
  }

  await t.test('gets answers as long as it is connected: it may be a leader of later days', async (t) => {
    const { hub, inbound, dialed, answer, welcomes } = await greetedBy('n4:1')
    answer('n4:1', hello)
    const guest = dialed('n4:1')
    guest.open()
    guest.stream.onData!(welcomeOf(hello))
    t.ok(say(hub))
    hub.setPeers(new Map([[2, 'n2:1']]))
    t.ok(say(hub), 'an address book that does not know it either changes nothing')
    t.same(welcomes, [4], 'what it remembers of this node is heard')
    inbound.close()
    t.notOk(say(hub))
    t.ok(guest.stream.isClosed)
  })

  await t.test('that is entered stays', async (t) => {
    const { hub, transport, inbound, answer, meet } = await greetedBy('n4:1')
    answer('n4:1', hello)
    meet(hello, 'n4:1')
    hub.setPeers(new Map([2, 4].map((id) => [id, `n${id}:1`])))
    inbound.close()
    t.ok(say(hub))
    t.equal(transport.dialed.length, 3, 'no other connection')
    hub.setPeers(new Map([[2, 'n2:1']]))
    t.notOk(say(hub), 'removed')
  })

  await t.test('is not called back where no address can be, or where another answers', async (t) => {
    const { inbound, transport } = await greetedBy('nowhere')
    t.ok(inbound.isClosed)
    t.equal(transport.dialed.length, 1)
    const elsewhere = await greetedBy('n4:1')
    elsewhere.answer('n4:1', helloOf(4, { run: 'another' }))
    t.match(saidOn(elsewhere.inbound), [{ kind: 'who' }, { kind: 'refused', code: 'anotherRun' }])
    t.equal(elsewhere.transport.dialed.length, 2)
  })
})
