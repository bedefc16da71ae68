import { type Logger, pino } from 'pino'
import { FrameKind, PeerFrameReader, peerFrame } from '../src/peers/frames.ts'
import { decodeHello, decodeRefused, encodeGreeting, type Hello, type Memory } from '../src/peers/greeting.ts'
import { type PeerHandlers, PeerHub } from '../src/peers/peer-hub.ts'
import { type FakeStream, FakeTransport } from './fake-transport.ts'
import { helloOf, memoryOf, noVerdict } from './hello-kit.ts'
import { VirtualClock } from './virtual-clock.ts'

export const greetingOf = (hello: Hello) => peerFrame(FrameKind.hello, encodeGreeting(hello))
export const whoOf = (hello: Hello) => peerFrame(FrameKind.who, encodeGreeting(hello))
/** What a member answers to a greeting that it accepts. */
export const welcomeOf = (hello: Hello, memory: Memory = memoryOf()) =>
  Buffer.concat([whoOf(hello), peerFrame(FrameKind.accepted, encodeGreeting({ memory, log: noVerdict }))])

export type Said =
  | { readonly kind: 'hello' | 'who'; readonly hello: Hello }
  | { readonly kind: 'refused'; readonly code: string; readonly words: string }
  | { readonly kind: 'accepted' | 'ask' | 'other' }

/** What the hub has said on a stream since it was last read. */
export function saidOn(stream: FakeStream): Said[] {
  const said: Said[] = []
  new PeerFrameReader().read(stream.read(), (kind, body) => {
    if (kind === FrameKind.hello) said.push({ kind: 'hello', hello: decodeHello(body) })
    else if (kind === FrameKind.who) said.push({ kind: 'who', hello: decodeHello(body) })
    else if (kind === FrameKind.refused) said.push({ kind: 'refused', ...decodeRefused(body) })
    else if (kind === FrameKind.accepted) said.push({ kind: 'accepted' })
    else said.push({ kind: kind === FrameKind.ask ? 'ask' : 'other' })
  })
  return said
}

/** The hub of node 1 of cluster `test`; the process of a member is gone after three seconds of silence. */
export async function hubOf(
  handlers: Partial<PeerHandlers> = {},
  {
    configured = [],
    logger = pino({ level: 'silent' }),
  }: { configured?: readonly (readonly [number, string | readonly string[]])[]; logger?: Logger } = {},
) {
  const clock = new VirtualClock()
  const transport = new FakeTransport()
  const none = () => undefined
  const hub = new PeerHub({
    self: 1,
    transport,
    clock,
    logger,
    electionMs: 1_000,
    goneMs: 3_000,
    configured: new Map(configured.map(([id, paths]) => [id, [paths].flat()])),
    prove: none,
    handlers: () => ({
      hello: () => helloOf(1),
      onHello: () => ({ memory: memoryOf(), log: noVerdict }),
      onWelcome: none,
      removal: none,
      replaced: none,
      otherRelease: none,
      stranger: none,
      disagreement: none,
      onRefused: none,
      onRaft: none,
      afterRaftTurn: (callback) => callback(),
      onMessage: none,
      onSnapshotStream: () => none,
      onRelayStream: () => none,
      isLed: () => true,
      onConnection: none,
      onGone: none,
      ...handlers,
    }),
  })
  await hub.listen('')
  /** The last attempt to reach the address. */
  const dialed = (address: string) => transport.dialed.filter((one) => one.address === address).at(-1)!
  return {
    clock,
    transport,
    hub,
    dialed,
    /** The hub reaches this process, which accepts it. */
    meet(hello: Hello, address: string): FakeStream {
      const { stream, open } = dialed(address)
      open()
      stream.onData!(welcomeOf(hello))
      return stream
    },
    /** Whoever the hub asks at the address is this process; undefined: nobody is there. */
    answer(address: string, hello: Hello | undefined): void {
      const { stream, open } = dialed(address)
      if (!hello) return stream.onClose!('ECONNREFUSED')
      open()
      stream.onData!(whoOf(hello))
    },
    /** A process greets; the stream shows what it was answered. */
    greet(hello: Hello): FakeStream {
      const stream = transport.connect()
      stream.onData!(greetingOf(hello))
      return stream
    },
  }
}
