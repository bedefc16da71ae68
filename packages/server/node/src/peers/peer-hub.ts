import type { Sentence } from '@tranca/tool/sentences'
import type { Logger } from 'pino'
import type { Clock } from '../environment/clock.ts'
import type { Identity } from '../environment/identity.ts'
import type { Listener, Stream, Transport } from '../environment/transport.ts'
import { limits } from '../limits.ts'
import { say } from '../texts/reports.ts'
import { askWho, type PeerAnswer } from './ask.ts'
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
import { keepAliveTimingOf } from './keep-alive.ts'
import { type PathState, Paths } from './paths.ts'
import type { LinkPorts, PeerMachine } from './peer-link.ts'
import { RunJudge } from './run-judge.ts'
import { CurrentRuns } from './runs.ts'
import { troubleWords } from './trouble-words.ts'

export interface PeerHandlers {
  /** Returns the local member's greeting (handshake message), with its current state. */
  hello(): Hello
  /**
   * Called for the greeting (handshake) of another member whose identity is verified. Returns what the local member
   * remembers about that member.
   */
  onHello(hello: Hello): Accepted
  /** Called when the other end of an outgoing connection has accepted the local member. */
  onWelcome(welcome: WholeWelcome): void
  /**
   * Returns the message that tells member `id` that it was removed from the cluster, or undefined if it was not
   * removed.
   */
  removal(id: number): string | undefined
  /**
   * Returns the reason for refusing a process whose machine was replaced by another machine, or undefined if it was not
   * replaced.
   */
  replaced(who: Hello): string | undefined
  /** Returns the refusal for a member whose release cannot take part, or undefined if it can. */
  otherRelease(who: Hello): Refused | undefined
  /**
   * Returns the reason for refusing a process that belongs to another incarnation (the cluster before or after a
   * restore). Returns undefined if the incarnations do not conflict.
   */
  stranger(who: Hello): string | undefined
  /**
   * Returns a description of the conflict between the given member's configuration and the local one, or undefined if
   * there is no conflict.
   */
  disagreement(who: Hello): string | undefined
  /** Called when the other end of an outgoing connection has refused the local member. */
  onRefused(by: Hello, refusal: Refused): void
  /** Called for each Raft message from an accepted member. The handler may keep `bytes` without copying them. */
  onRaft(from: number, bytes: Buffer): void
  /**
   * Called for each message from another member to a local component.
   *
   * @throws if the message is invalid
   */
  onMessage(kind: FrameKind, from: number, bytes: Buffer): void
  /**
   * Takes ownership of an incoming connection that carries a snapshot, including its closing. Returns the handler for
   * the connection's frames.
   */
  onSnapshotStream(from: number, stream: Stream): (kind: FrameKind, body: Buffer) => void
  /**
   * Takes ownership of an incoming connection that carries a client, which member `from` has admitted and relays.
   * Returns the handler for the connection's frames.
   */
  onRelayStream(from: number, stream: Stream): (kind: FrameKind, body: Buffer) => void
  /** Runs the callback in this event loop turn, after Raft has sent its messages. */
  afterRaftTurn(callback: () => void): void
  /** Returns true if the local member knows of a current leader. */
  isLed(): boolean
  /**
   * Called as soon as a TCP connection is accepted at the port on which the members talk to each other. This member
   * must record even an empty connection, because the leader's machine opens such connections to extend the time for
   * which the leader may keep the virtual IP address.
   */
  onConnection(): void
  /**
   * Called when a member's process has died: its connection closed, and the next attempt was refused or reached a new
   * process.
   *
   * @param sinceMs the start time of the refused attempt; the member may have restarted since then. `-Infinity` if the
   *   member is known to have restarted.
   */
  onGone(id: number, sinceMs: number): void
}

/**
 * Manages the connections between members. Each member connects to every other member and sends its messages on that
 * outgoing connection. On incoming connections, it only reads messages, after the greeting (handshake). Messages may be
 * lost, because Raft repeats them.
 *
 * A member also connects back to a process that greets it but is not in its list of members. That process may be a
 * leader that was added while the member was offline. Without responding to it, the member would never get the log
 * entries that update its list.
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
  /**
   * The addresses of each member in the configuration, one for each network path. They are tried in addition to the
   * ledger's address, which is safe because the responding process identifies itself.
   */
  readonly #configured: ReadonlyMap<number, readonly string[]>
  #book: ReadonlyMap<number, string> = new Map()
  /** The ids of the processes that sent a greeting (handshake) but are not in the list of members. */
  readonly #strangers = new Set<number>()
  /**
   * The members whose process was already reported as dead. Each network path detects the death separately, and this
   * set prevents duplicate reports.
   */
  readonly #gone = new Set<number>()
  /** The cancel functions of the pending queries about which process listens at an address. `close` calls them. */
  readonly #pendingAsks = new Set<() => void>()
  readonly #listeners: Listener[] = []
  #closed = false

  constructor(options: {
    self: number
    transport: Transport
    clock: Clock
    logger: Logger
    /** Returns the handlers for events of other members. Not called before this member starts to listen or connect. */
    handlers: () => PeerHandlers
    /** The Raft election timeout. */
    electionMs: number
    /**
     * The silence after which a member's process is considered dead, if it also does not respond at its last address.
     */
    goneMs: number
    configured: ReadonlyMap<number, readonly string[]>
    /**
     * Throws unless the certificate `identity` belongs to the member `id`. Does nothing if the cluster uses no
     * certificates.
     */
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
    const keepAliveTiming = keepAliveTimingOf(options.electionMs, hasPaths)
    this.#linkPorts = {
      transport,
      clock,
      logger,
      keepAliveTiming,
      dialMs: Math.max(options.electionMs, limits.dialMsMin),
      isLed: () => handlers().isLed(),
      afterRaftTurn: (callback) => handlers().afterRaftTurn(callback),
      hello,
      prove,
      met: (who, address) => this.#refusalOf(who) ?? judge.met(who, address),
      accepted: (welcome) => {
        this.#gone.delete(welcome.self.id)
        handlers().onWelcome(welcome)
      },
      refused: (by, refusal) => handlers().onRefused(by, refusal),
      // Report a member's process as dead only once, and not while it still responds on another network path.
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
      keepAliveTiming,
      hello,
      prove,
      admit: (id) => this.#admit(id),
      judge: (greeting, done) => {
        const refusal = this.#refusalOf(greeting)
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

  /** Listens for other members on one address. Call this once for each network path. */
  async listen(address: string): Promise<void> {
    const listener = await this.#transport.listen(
      address,
      (stream) => this.#inbound.accept(stream),
      () => this.#handlers().onConnection(),
    )
    if (this.#closed) return listener.close()
    this.#listeners.push(listener)
  }

  /**
   * Sets the list of members and their addresses. Connects to new members, disconnects from removed ones, and follows
   * changes of address.
   */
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
      this.#strangers.delete(id)
      if (id === this.#self) continue
      const link = this.#links.get(id)
      if (!link) {
        this.#add(id, undefined)
        continue
      }
      link.guest = undefined
      link.setPlaces(this.#addressesByPathOf(id))
    }
  }

  isConnected(id: number): boolean {
    return this.#links.get(id)?.isAccepted ?? false
  }

  /**
   * Returns one message for each address at which the member cannot be reached, with the reason. The list is empty if
   * the member is connected.
   */
  troublesOf(id: number): Sentence[] {
    const link = this.#links.get(id)
    const troubles = link && !link.isAccepted ? link.troubles : []
    return [...troubles].map(([address, { reason }]) => troubleWords(address, reason))
  }

  /** Returns the state of each network path to a member. */
  pathsOf(id: number): readonly PathState[] {
    return this.#links.get(id)?.states ?? []
  }

  /**
   * Returns the data needed to probe a member's machine with TCP connects, or undefined if the machine cannot be probed
   * now.
   */
  machineOf(id: number): PeerMachine | undefined {
    return this.#links.get(id)?.machine
  }

  /** Returns the local address at which a member's connection has arrived, or undefined if it has no connection. */
  reachedBy(id: number): string | undefined {
    return this.#inbound.streamOf(id)?.local
  }

  addressOf(id: number): string | undefined {
    return this.#links.get(id)?.address
  }

  /**
   * Returns a message if the member is not at the address that the ledger records: another process responds there, or
   * the member responds elsewhere. Returns undefined if no such problem is known.
   */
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

  /** Asks which member process listens at an address. The query changes no state at the other end. */
  ask(address: string, answered: (answer: PeerAnswer) => void): void {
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
        this.#pendingAsks.delete(giveUp)
        const stranger = 'who' in answer ? this.#refusalOf(answer.who) : undefined
        answered(stranger ? { failure: stranger.words } : answer)
      },
    )
    this.#pendingAsks.add(giveUp)
  }

  /**
   * Sends frames to a member in one write. Returns false if the member is not connected or reads too slowly, or if
   * earlier messages may be lost because the network path has changed.
   */
  send(id: number, kind: FrameKind, bodies: readonly (readonly Uint8Array[])[]): boolean {
    return this.#links.get(id)?.send(kind, bodies) ?? false
  }

  /** Returns true if queued frames will be sent to the member at the end of this event loop turn anyway. */
  isSending(id: number): boolean {
    return this.#links.get(id)?.isSending ?? false
  }

  get beatMs(): number {
    return this.#linkPorts.keepAliveTiming.beatMs
  }

  beatNow(): void {
    for (const link of this.#links.values()) link.beatNow()
  }

  /**
   * Opens a separate connection to a member for a snapshot or a relayed client. `onOpen` is called after the greeting
   * (handshake) was sent.
   */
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

  /**
   * Retries at once each connection attempt that has not reached its member yet, because the attempt may have been lost
   * in the network.
   */
  callAgain(): void {
    for (const link of this.#links.values()) link.callAgain()
  }

  /** Returns true if a process accepted the latest connection attempt to the member, and may still respond. */
  mayAnswer(id: number): boolean {
    return this.#links.get(id)?.mayAnswer ?? false
  }

  /**
   * Sends the greeting (handshake) again to all members, even to those that have not responded yet. Called when the
   * local member's membership state has changed.
   */
  greetAgain(): void {
    for (const link of this.#links.values()) link.greetAgain()
  }

  async close(): Promise<void> {
    this.#closed = true
    for (const giveUp of this.#pendingAsks) giveUp()
    for (const link of this.#links.values()) link.close()
    this.#links.clear()
    this.#inbound.close()
    for (const listener of this.#listeners) await listener.close()
  }

  /**
   * Returns, for each network path to a member, the addresses at which it may be reachable, with the most likely one
   * first. The number of paths never changes.
   */
  #addressesByPathOf(id: number): string[][] {
    const recorded = this.#book.get(id)
    const configured = this.#configured.get(id) ?? []
    const main = configured.find((path) => path === recorded) ?? configured[0]
    const others = configured.filter((path) => path !== main)
    const places = [this.#runs.of(id)?.address, recorded, main]
    const first = places.filter((place) => place !== undefined && !others.includes(place)) as string[]
    return [[...new Set(first)], ...others.map((path) => [path])]
  }

  #add(id: number, guest: Stream | undefined): void {
    const places = this.#addressesByPathOf(id)
    this.#links.set(id, new Paths({ id, places, guest, ports: this.#linkPorts }))
  }

  #forget(link: Paths): void {
    this.#links.delete(link.id)
    link.close()
  }

  /**
   * Connects back to a member that has just connected to this one. The member is evidently up, so the attempt skips the
   * retry delay. The member's address may have changed.
   */
  #callBack(id: number, inbound: Stream): void {
    const link = this.#links.get(id)
    if (!link) return this.#add(id, inbound)
    if (link.guest) link.guest = inbound
    link.setPlaces(this.#addressesByPathOf(id))
    link.dialSoon()
  }

  /**
   * Closes the connections to and from a member's previous process, after a new process has taken over the member's id.
   */
  #replaced(id: number): void {
    this.#inbound.replaced(id)
    this.#links.get(id)?.renew(this.#runs.of(id)!.run)
    // Report that the member's previous process has died. The time of death is unknown (`-Infinity`), because the
    // handshake of the new process may have waited unread in the socket.
    this.#handlers().onGone(id, Number.NEGATIVE_INFINITY)
  }

  #refusalOf(who: Hello): Refused | undefined {
    // Check first whether the process belongs to another incarnation (the cluster before or after a restore), because
    // that must be detected whatever its version is.
    const words = this.#handlers().stranger(who)
    if (words !== undefined) return { code: 'otherIncarnation', words }
    // If another machine has replaced this process's machine as the member, refuse the process with the code `removed`.
    // Every software version stops permanently when it receives that code.
    const replaced = this.#handlers().replaced(who)
    if (replaced !== undefined) return { code: 'removed', words: replaced }
    const otherRelease = this.#handlers().otherRelease(who)
    if (otherRelease !== undefined) return otherRelease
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
