import type { Sentence } from '@tranca/tool/sentences'
import type { Logger } from 'pino'
import type { Clock } from '../environment/clock.ts'
import type { Identity } from '../environment/identity.ts'
import type { Listener, Stream, Transport } from '../environment/transport.ts'
import { limits } from '../limits.ts'
import { say } from '../texts/reports.ts'
import { type Answer, askWho } from './ask.ts'
import { type FrameKind, peerFrame } from './frames.ts'
import {
  type Accepted,
  encodeGreeting,
  type Hello,
  PEER_VERSION,
  type Refused,
  type WholeWelcome,
} from './greeting.ts'
import { Inbound } from './inbound.ts'
import { rhythmOf } from './lifeline.ts'
import { type PathState, Paths } from './paths.ts'
import type { LinkPorts, PeerMachine } from './peer-link.ts'
import { RunJudge } from './run-judge.ts'
import { CurrentRuns } from './runs.ts'
import { troubleWords } from './trouble-words.ts'

export interface PeerHandlers {
  /** This node's own greeting, as it stands now. */
  hello(): Hello
  /** Another node has introduced itself, and is the member that it says; the answer is what this node remembers of it. */
  onHello(hello: Hello): Accepted
  /** The other side of an outgoing connection has accepted this node. */
  onWelcome(welcome: WholeWelcome): void
  /** Members that the cluster has removed are told so; undefined: this one was not. */
  removal(id: number): string | undefined
  /** Why its machine is not that member's any more; undefined: it is. */
  replaced(who: Hello): string | undefined
  /** Why its version cannot take part any more; undefined: it can. */
  outdated(who: Hello): string | undefined
  /** Why one that says who it is belongs to another incarnation of the cluster; undefined: it does not. */
  stranger(who: Hello): string | undefined
  /** What its configuration and this node's contradict each other in; undefined: nothing. */
  disagreement(who: Hello): string | undefined
  /** The other side of an outgoing connection refuses this node. */
  onRefused(by: Hello, refusal: Refused): void
  /** One message of a peer that has introduced itself. The bytes are the receiver's to keep. */
  onRaft(from: number, bytes: Buffer): void
  /** A message for a part of the node. @throws on what no member sends */
  onMessage(kind: FrameKind, from: number, bytes: Buffer): void
  /** A stream that carries a snapshot, its end included, belongs to the receiver: gives what eats its frames. */
  onSnapshotStream(from: number, stream: Stream): (kind: FrameKind, body: Buffer) => void
  /** The same for a stream that carries a client, which the member has let in. */
  onRelayStream(from: number, stream: Stream): (kind: FrameKind, body: Buffer) => void
  /** Calls back in this turn of the event loop, after Raft has sent its messages. */
  afterRaftTurn(callback: () => void): void
  /** Some member leads, as far as this node knows. */
  isLed(): boolean
  /**
   * The process at the other end is gone: its connection closed, and the next was refused or met a new run.
   *
   * @param sinceMs the refused attempt began then: the process may run again since. `-Infinity`: it does run again.
   */
  onGone(id: number, sinceMs: number): void
}

/**
 * The connections between members. Each node connects to every other member and sends on that connection. On
 * the connections that it accepted, it only reads after a greeting. Messages may be lost, because Raft
 * repeats them. The node also connects to a process that greets and is not in the address book. The reason: a
 * member that was away may not know the current leader, and if it does not answer, it never gets the entries
 * that name the leader.
 */
export class PeerHub {
  readonly #self: number
  readonly #transport: Transport
  readonly #clock: Clock
  readonly #handlers: () => PeerHandlers
  readonly #prove: (stream: Stream, id: number) => void
  readonly #links = new Map<number, Paths>()
  readonly #linkPorts: LinkPorts
  readonly #inbound: Inbound
  readonly #runs: CurrentRuns
  /** Where the configuration has each member, by each path: dialed as well, for who answers says who it is. */
  readonly #configured: ReadonlyMap<number, readonly string[]>
  #book: ReadonlyMap<number, string> = new Map()
  /** Ids that greeted without being in the address book. */
  readonly #strangers = new Set<number>()
  /** Members whose process is gone, as was said once: each path finds out by itself. */
  readonly #gone = new Set<number>()
  /** What is asked at this moment, to be given up at the end. */
  readonly #questions = new Set<() => void>()
  readonly #listeners: Listener[] = []
  #closed = false

  constructor(options: {
    self: number
    transport: Transport
    clock: Clock
    logger: Logger
    /** Not called before the hub listens or dials. */
    handlers: () => PeerHandlers
    /** The election time-out. */
    electionMs: number
    /** Silence after which a process that is not where it was is gone. */
    goneMs: number
    configured: ReadonlyMap<number, readonly string[]>
    /** Throws unless a certificate belongs to the member; does nothing where there are none. */
    prove: (identity: Identity | undefined, id: number) => void
  }) {
    const { transport, clock, logger, handlers } = options
    this.#self = options.self
    this.#transport = transport
    this.#clock = clock
    this.#handlers = handlers
    this.#configured = options.configured
    const prove = (stream: Stream, id: number) => options.prove(stream.identity, id)
    this.#prove = prove
    const runs = new CurrentRuns({ startedMs: clock.nowMs(), goneMs: options.goneMs })
    this.#runs = runs
    const judge = new RunJudge(runs, {
      nowMs: () => clock.nowMs(),
      onRecord: (id) => this.#book.get(id),
      ask: (address, answered) => this.ask(address, answered),
      replaced: (id) => this.#replaced(id),
    })
    const hello = () => handlers().hello()
    const hasPaths = [...options.configured.values()].some((paths) => paths.length > 1)
    const rhythm = rhythmOf(options.electionMs, hasPaths)
    this.#linkPorts = {
      transport,
      clock,
      logger,
      rhythm,
      dialMs: Math.max(options.electionMs, limits.dialMsMin),
      isLed: () => handlers().isLed(),
      afterRaftTurn: (callback) => handlers().afterRaftTurn(callback),
      hello,
      prove,
      met: (who, address) => this.#stranger(who) ?? judge.met(who, address),
      accepted: (welcome) => {
        this.#gone.delete(welcome.self.id)
        handlers().onWelcome(welcome)
      },
      refused: (by, refusal) => handlers().onRefused(by, refusal),
      // One that answers by another path is there.
      gone: (id, sinceMs) => {
        if (this.#links.get(id)?.answers || this.#gone.has(id)) return
        this.#gone.add(id)
        logger.info({ peer: id }, 'peer is gone')
        handlers().onGone(id, sinceMs)
      },
      isReached: (id) => this.isConnected(id),
    }
    this.#inbound = new Inbound({
      clock,
      logger,
      runs,
      rhythm,
      hello,
      prove,
      admit: (id) => this.#admit(id),
      judge: (greeting, done) => {
        const refusal = this.#stranger(greeting)
        if (refusal) return done(refusal)
        const words = handlers().removal(greeting.id)
        if (words !== undefined) return done({ code: 'removed', words })
        judge.judge(greeting, done)
      },
      greeted: (greeting, stream) => {
        const accepted = handlers().onHello(greeting)
        this.#callBack(greeting.id, stream)
        return accepted
      },
      onRaft: (from, bytes) => handlers().onRaft(from, bytes),
      onMessage: (kind, from, bytes) => handlers().onMessage(kind, from, bytes),
      onSnapshotStream: (from, stream) => handlers().onSnapshotStream(from, stream),
      onRelayStream: (from, stream) => handlers().onRelayStream(from, stream),
      closed: (from, stream) => {
        const link = this.#links.get(from)
        if (link?.guest !== stream) return
        link.guest = this.#inbound.streamOf(from)
        if (!link.guest) this.#forget(link)
      },
    })
  }

  /** At one address for each path. */
  async listen(address: string): Promise<void> {
    const listener = await this.#transport.listen(address, (stream) => this.#inbound.accept(stream))
    if (this.#closed) return listener.close()
    this.#listeners.push(listener)
  }

  /** The address book: dials who is new, drops who is gone, follows who has moved. */
  setPeers(book: ReadonlyMap<number, string>): void {
    const gone = [...this.#book.keys()].filter((id) => !book.has(id))
    this.#book = book
    for (const id of gone) {
      const words = this.#handlers().removal(id)
      if (words !== undefined) this.#inbound.refuse(id, { code: 'removed', words })
    }
    for (const [id, link] of this.#links) {
      if (!book.has(id) && !link.guest) this.#forget(link)
    }
    for (const id of book.keys()) {
      if (id === this.#self) continue
      const link = this.#links.get(id)
      if (!link) {
        this.#add(id, undefined)
        continue
      }
      link.guest = undefined
      link.setPlaces(this.#placesOf(id))
    }
  }

  isConnected(id: number): boolean {
    return this.#links.get(id)?.isAccepted ?? false
  }

  /** Where a member should answer and why it does not; empty: it was reached. */
  troublesOf(id: number): Sentence[] {
    const link = this.#links.get(id)
    const troubles = link && !link.isAccepted ? link.troubles : []
    return [...troubles].map(([address, { reason }]) => troubleWords(address, reason))
  }

  /** How each path to a member does. */
  pathsOf(id: number): readonly PathState[] {
    return this.#links.get(id)?.states ?? []
  }

  /** Undefined: the member's machine cannot be probed now. */
  machineOf(id: number): PeerMachine | undefined {
    return this.#links.get(id)?.machine
  }

  addressOf(id: number): string | undefined {
    return this.#links.get(id)?.address
  }

  /** Another process than the member answers where the ledger has it, in words; undefined: not as far as is known. */
  strangerAt(id: number): Sentence | undefined {
    const [address, link] = [this.#book.get(id), this.#links.get(id)]
    if (address === undefined || !link) return undefined
    const trouble = link.troubles.get(address)
    if (trouble?.isStranger) return say('stranger', { address, reason: trouble.reason })
    const current = this.#runs.of(id)?.address
    const paths = this.#configured.get(id) ?? []
    if (current !== undefined && [current, address].every((one) => paths.includes(one))) return undefined
    return link.isAccepted && current !== address ? say('answersElsewhere', { current, address }) : undefined
  }

  /** Asks who answers at an address; nothing changes there. */
  ask(address: string, answered: (answer: Answer) => void): void {
    if (this.#closed) return
    const { cluster, id } = this.#handlers().hello()
    const giveUp = askWho(
      {
        transport: this.#transport,
        clock: this.#clock,
        address,
        ask: { version: PEER_VERSION, cluster, id },
        prove: this.#prove,
      },
      (answer) => {
        this.#questions.delete(giveUp)
        const stranger = 'who' in answer ? this.#stranger(answer.who) : undefined
        answered(stranger ? { failure: stranger.words } : answer)
      },
    )
    this.#questions.add(giveUp)
  }

  /**
   * Sends frames in one write, or says no: the peer is not there or does not keep up, or what was sent before may be
   * lost with the path that it went.
   */
  send(id: number, kind: FrameKind, bodies: readonly (readonly Uint8Array[])[]): boolean {
    return this.#links.get(id)?.send(kind, bodies) ?? false
  }

  /** A packet leaves for this member at the end of this turn anyway. */
  isSending(id: number): boolean {
    return this.#links.get(id)?.isSending ?? false
  }

  get beatMs(): number {
    return this.#linkPorts.rhythm.beatMs
  }

  beatNow(): void {
    for (const link of this.#links.values()) link.beatNow()
  }

  /** Opens a separate stream for a snapshot or for a client, already greeted. */
  openStream(
    id: number,
    kind: typeof FrameKind.snapshotHello | typeof FrameKind.relayHello,
    onOpen: (stream: Stream) => void,
  ): Stream | undefined {
    const link = this.#links.get(id)
    if (!link) return undefined
    const stream = this.#transport.dial(link.address, () => {
      try {
        this.#prove(stream, id)
      } catch {
        return stream.close()
      }
      stream.write(peerFrame(kind, encodeGreeting(this.#handlers().hello())))
      onOpen(stream)
    })
    return stream
  }

  /** Calls members again that have not taken a call yet: an earlier one may have been lost. */
  callAgain(): void {
    for (const link of this.#links.values()) link.callAgain()
  }

  /** A process has taken the last call to the member, and may still answer. */
  mayAnswer(id: number): boolean {
    return this.#links.get(id)?.mayAnswer ?? false
  }

  /** Greets everybody again, also who has not answered yet: this node's standing has changed. */
  greetAgain(): void {
    for (const link of this.#links.values()) link.greetAgain()
  }

  async close(): Promise<void> {
    this.#closed = true
    for (const giveUp of this.#questions) giveUp()
    for (const link of this.#links.values()) link.close()
    this.#links.clear()
    this.#inbound.close()
    for (const listener of this.#listeners) await listener.close()
  }

  /** For each path to a member the addresses where it may be, the likeliest first. Their number stays the same. */
  #placesOf(id: number): string[][] {
    const recorded = this.#book.get(id)
    const configured = this.#configured.get(id) ?? []
    const main = configured.find((path) => path === recorded) ?? configured[0]
    const others = configured.filter((path) => path !== main)
    const places = [this.#runs.of(id)?.address, recorded, main]
    const first = places.filter((place) => place !== undefined && !others.includes(place)) as string[]
    return [[...new Set(first)], ...others.map((path) => [path])]
  }

  #add(id: number, guest: Stream | undefined): void {
    const places = this.#placesOf(id)
    this.#links.set(id, new Paths({ id, places, guest, ports: this.#linkPorts }))
  }

  #forget(link: Paths): void {
    this.#links.delete(link.id)
    link.close()
  }

  /** It is up, so the next attempt to reach it need not wait; and it may be elsewhere than before. */
  #callBack(id: number, inbound: Stream): void {
    const link = this.#links.get(id)
    if (!link) return this.#add(id, inbound)
    if (link.guest) link.guest = inbound
    link.setPlaces(this.#placesOf(id))
    link.dialSoon()
  }

  /** What stands between this node and the process before is of no use. */
  #replaced(id: number): void {
    this.#inbound.replaced(id)
    this.#links.get(id)?.renew(this.#runs.of(id)!.run)
    // Its greeting may have waited for this process to read it.
    this.#handlers().onGone(id, Number.NEGATIVE_INFINITY)
  }

  #stranger(who: Hello): Refused | undefined {
    // First: another incarnation must be noticed whatever its version is.
    const words = this.#handlers().stranger(who)
    if (words !== undefined) return { code: 'otherIncarnation', words }
    // Every version stops for good when it hears that it was removed.
    const replaced = this.#handlers().replaced(who)
    if (replaced !== undefined) return { code: 'removed', words: replaced }
    const outdated = this.#handlers().outdated(who)
    if (outdated !== undefined) return { code: 'outdated', words: outdated }
    const disagreement = this.#handlers().disagreement(who)
    return disagreement === undefined ? undefined : { code: 'otherAddress', words: disagreement }
  }

  #admit(id: number): void {
    if (this.#links.has(id) || this.#strangers.has(id)) return
    if (this.#strangers.size >= limits.strangersMax) {
      throw new Error(`${limits.strangersMax} ids that are not members have already greeted`)
    }
    this.#strangers.add(id)
  }
}
