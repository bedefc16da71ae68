import type { Sentence } from '@tranca/tool/sentences'
import type { Logger } from 'pino'
import type { Cancel, Clock } from '../environment/clock.ts'
import type { Stream, Transport } from '../environment/transport.ts'
import { limits } from '../limits.ts'
import { certificateTrouble } from '../security/certificate-trouble.ts'
import { say } from '../texts/reports.ts'
import { FrameKind, PeerFrameReader, peerFrame, peerFrames } from './frames.ts'
import {
  type Accepted,
  decodeAccepted,
  decodeHello,
  decodeRefused,
  encodeGreeting,
  type Hello,
  type Refused,
  type WholeWelcome,
} from './greeting.ts'
import { beatFrame, decodeEcho, echoFrame, KeepAlive, type KeepAliveTiming } from './keep-alive.ts'
import { Outbox } from './outbox.ts'
import type { RunVerdict } from './run-judge.ts'

/** The dependencies of an outgoing connection to another member. */
export interface LinkPorts {
  readonly transport: Transport
  readonly clock: Clock
  readonly logger: Logger
  readonly keepAliveTiming: KeepAliveTiming
  /**
   * The timeout of a connection attempt while the cluster has no leader. It is one election timeout, but at least
   * `limits.dialMsMin`.
   */
  readonly dialMs: number
  /** Returns true if the local member knows of a current leader. */
  isLed(): boolean
  afterRaftTurn(callback: () => void): void
  hello(): Hello
  /** Throws if the certificate of the responding process does not belong to the member `id`. */
  prove(stream: Stream, id: number): void
  /**
   * Checks whether the process that responded at `address` really is the member. Returns undefined if so, and otherwise
   * the refusal.
   */
  met(who: Hello, address: string): RunVerdict
  accepted(welcome: WholeWelcome): void
  refused(by: Hello, refusal: Refused): void
  /**
   * Reports that a member's process has died: its connection closed, and the next attempt, which began at `sinceMs`,
   * was refused.
   */
  gone(id: number, sinceMs: number): void
  /** Returns true if the member is connected on any network path. */
  isReached(id: number): boolean
}

/** The reason why a member cannot be reached at one address. */
export interface Trouble {
  readonly reason: Sentence | string
  /** True if a process responds at the address, but is not the expected member. */
  readonly isStranger: boolean
}

/** The data that a follower needs to probe, with TCP connects, whether the machine of a silent member is still up. */
export interface PeerMachine {
  /** The addresses at which the machine's port for members was reached, one for each working network path. */
  readonly addresses: readonly string[]
  readonly probeAfterMs: number
  readonly roundTripMs: number
}

/** The time by which a timer may fire too early. */
const TIMER_GRAIN_MS = 1

/**
 * An outgoing connection to one member. It reconnects automatically, and tries in turn each address at which the member
 * may be reachable.
 */
export class PeerLink {
  readonly id: number
  readonly #ports: LinkPorts
  /** The addresses at which the member may be reachable, with the most likely one first. */
  #addresses: readonly string[]
  #addressIndex = 0
  #stream: Stream | undefined
  /**
   * The send queue of the connection that the member accepted last. `#keepAlive` is the keep-alive monitor of the same
   * connection.
   */
  #outbox: Outbox | undefined
  #keepAlive: KeepAlive | undefined
  /**
   * True once the greeting (handshake) was sent on the current connection. If the local state changes after that, the
   * greeting must be sent again.
   */
  #greeted = false
  /** True if a process accepted the current connection attempt, or the last attempt that has ended. */
  #wasTaken = false
  /** True while the other member has accepted this process's handshake, so that messages may be sent. */
  #isAccepted = false
  #who: Hello | undefined
  /** True if this connection is one of several network paths to the member. */
  readonly #isOneOfSeveral: boolean
  /**
   * The sequence number of the last echo request (ping) sent on this connection. `#lastEchoAnswered` is the sequence
   * number of the last one that was answered.
   */
  #lastEchoSent = 0
  #lastEchoAnswered = 0
  /** The echo request (ping) whose round-trip time is being measured: its number, and the time at which it was sent. */
  #timedEcho: { readonly number: number; askedMs?: number } | undefined
  /** The latest round-trip times that were measured on this connection. */
  #roundTripsMs: number[] = []
  /** The time since which all echo requests (pings) on this connection were answered promptly. */
  #goodSinceMs = 0
  /** The time at which the last connection attempt began. */
  #dialedMs = 0
  /**
   * The number of consecutive connection attempts in which TCP connected, but the member's process did not respond in
   * time.
   */
  #slowAnswers = 0
  /**
   * True after an established connection was lost, until the next attempts show whether the member's process has died.
   */
  #lost = false
  #attemptsSinceLost = 0
  #redialMs: number = limits.redialMsMin
  #redial: Cancel | undefined
  #isClosed = false
  /** The reason for the failure at each address, since the member was last connected. */
  readonly #troubles = new Map<string, Trouble>()
  /** The earliest time at which the next warning about the unreachable member may be logged. */
  #nextWarningMs: number

  constructor(options: {
    id: number
    addresses: readonly string[]
    /**
     * True if there are other network paths to the member. The delay of this path is then measured with each
     * keep-alive.
     */
    isOneOfSeveral: boolean
    ports: LinkPorts
  }) {
    this.id = options.id
    this.#isOneOfSeveral = options.isOneOfSeveral
    this.#addresses = options.addresses
    this.#ports = options.ports
    this.#nextWarningMs = options.ports.clock.nowMs() + limits.helloTimeoutMs
    this.#dial()
  }

  get address(): string {
    return this.#addresses[this.#addressIndex]!
  }

  get isAccepted(): boolean {
    return this.#isAccepted
  }

  /** True if some process accepted the latest TCP connection, whatever it responded. */
  get isTaken(): boolean {
    return this.#wasTaken || this.#stream?.isReached === true
  }

  /**
   * The number of unanswered echo requests (pings) on this connection. It grows if requests or responses are lost or
   * slow. It does not grow while the local process is paused.
   */
  get behind(): number {
    return this.#lastEchoSent - this.#lastEchoAnswered
  }

  /** The time for which the connection has worked without interruption or late pings. 0 if it is not connected. */
  get goodMs(): number {
    return this.#isAccepted ? this.#ports.clock.nowMs() - this.#goodSinceMs : 0
  }

  /**
   * The data needed to probe the member's machine with TCP connects. Undefined if the member is not connected, allows
   * no probes, or has not answered a ping yet.
   */
  get machine(): PeerMachine | undefined {
    const probeAfterMs = this.#who?.probeAfterMs
    if (!this.#isAccepted || probeAfterMs === undefined || this.#roundTripsMs.length === 0) return undefined
    const addresses = [this.#stream?.reachedAt ?? this.address]
    return { addresses, probeAfterMs, roundTripMs: Math.min(...this.#roundTripsMs) }
  }

  /** The reasons why the member cannot be reached, keyed by address. Empty while the member is connected. */
  get troubles(): ReadonlyMap<string, Trouble> {
    return this.#troubles
  }

  /**
   * Replaces the addresses at which the member may be reachable. An established connection is kept if its address is
   * still in the list.
   */
  setAddresses(addresses: readonly string[]): void {
    const isSame =
      addresses.length === this.#addresses.length && addresses.every((one, at) => one === this.#addresses[at])
    if (isSame) return
    const now = this.address
    this.#addresses = addresses
    this.#addressIndex = Math.max(0, addresses.indexOf(now))
    for (const address of this.#troubles.keys()) {
      if (!addresses.includes(address)) this.#troubles.delete(address)
    }
    if (this.#isAccepted && addresses.includes(now)) return
    this.#addressIndex = 0
    this.#reconnect()
  }

  /** Sends frames in one write. Returns false if the member is not connected or reads too slowly. */
  send(kind: FrameKind, bodies: readonly (readonly Uint8Array[])[]): boolean {
    if (!this.#isAccepted || !this.#stream) return false
    if (this.#stream.backlog > limits.peerBacklogSizeMax) return false
    const frames = peerFrames(kind, bodies)
    if (kind === FrameKind.address || kind === FrameKind.clock) this.#outbox!.add(frames)
    else this.#outbox!.write(frames)
    return true
  }

  /** True if queued frames will be sent at the end of this event loop turn anyway. */
  get isSending(): boolean {
    return this.#outbox?.isEmpty === false
  }

  beatNow(): void {
    if (this.#isAccepted) this.#keepAlive?.beatNow()
  }

  /** Sends the greeting (handshake) again, even if the first greeting has no response yet. */
  greetAgain(): void {
    if (this.#stream && this.#greeted) this.#greet(this.#stream)
  }

  /**
   * Starts a new connection attempt at once, unless the current one has reached the other machine. The current attempt
   * may have been lost in a network outage that is over.
   */
  callAgain(): void {
    if (this.#isAccepted || (this.#stream && (this.#greeted || this.#stream.isReached))) return
    this.#reconnect()
  }

  /**
   * Connects at once to a member that is known to be up. Skips the retry delay, and replaces an attempt that the
   * network seems to have lost.
   */
  dialSoon(): void {
    const stream = this.#stream
    const waitedMs = this.#ports.clock.nowMs() - this.#dialedMs
    if (this.#isAccepted || (stream && waitedMs < this.#attemptTimeoutMs(stream))) return
    this.#stream = undefined
    stream?.close()
    this.#redial?.()
    this.#redial = undefined
    this.#redialMs = limits.redialMsMin
    this.#dial()
  }

  /**
   * Reconnects after the process run `run` (one start of a member) has taken over the member's id. A connection to any
   * other run is closed.
   */
  renew(run: string): void {
    if (this.#who && this.#who.run !== run) this.#reconnect()
    else this.dialSoon()
  }

  close(): void {
    this.#isClosed = true
    this.#outbox?.flush()
    this.#drop()
  }

  #reconnect(): void {
    this.#drop()
    this.#redialMs = limits.redialMsMin
    this.#dial()
  }

  #drop(): void {
    this.#redial?.()
    this.#redial = undefined
    const stream = this.#stream
    this.#stream = undefined
    this.#isAccepted = false
    this.#lost = false
    stream?.close()
  }

  #greet(stream: Stream): void {
    stream.write(peerFrame(FrameKind.hello, encodeGreeting(this.#ports.hello())))
  }

  #dial(): void {
    if (this.#isClosed) return
    const { transport, clock, logger } = this.#ports
    const { address } = this
    const frames = new PeerFrameReader()
    this.#dialedMs = clock.nowMs()
    const stream = transport.dial(address, () => {
      try {
        // Check the certificate before sending anything, so that an impostor learns nothing.
        this.#ports.prove(stream, this.id)
      } catch (error) {
        logger.error({ peer: this.id, address, err: error }, 'a stranger answers as a member')
        return this.#giveUp(stream, (error as Error).message, true)
      }
      this.#greet(stream)
      this.#greeted = true
      this.#wasTaken = true
    })
    this.#stream = stream
    this.#greeted = false
    this.#who = undefined
    // Start a timeout for the handshake. The other machine may die after receiving the greeting, and TCP would not
    // detect that, because nothing more is sent before the response.
    let cancelDeadline = clock.after(this.#ports.dialMs, () =>
      this.#unanswered(stream, (cancel) => {
        cancelDeadline = cancel
      }),
    )
    let keepAlive: KeepAlive | undefined
    stream.onData = (chunk) => {
      keepAlive?.heard()
      try {
        frames.read(chunk, (kind, body) => {
          if (this.#stream !== stream || stream.onData === undefined) return
          if (kind === FrameKind.who) return this.#met(stream, decodeHello(body))
          cancelDeadline()
          if (kind === FrameKind.beat && keepAlive) return keepAlive.beaten(body)
          if (kind === FrameKind.echo && keepAlive) return this.#echo(decodeEcho(body))
          if (kind === FrameKind.accepted) {
            keepAlive ??= this.#startKeepAlive(stream)
            return this.#accepted(decodeAccepted(body))
          }
          if (kind === FrameKind.refused) return this.#refused(stream, decodeRefused(body))
          throw new Error(`unexpected frame of kind ${kind}`)
        })
      } catch (error) {
        logger.warn({ peer: this.id, err: error }, 'the answer of a peer cannot be understood')
        this.#giveUp(stream, (error as Error).message)
      }
    }
    stream.onClose = (code) => {
      cancelDeadline()
      keepAlive?.stop()
      this.#closed(stream, code)
    }
  }

  /**
   * Handles a connection attempt that has no response yet: waits longer or gives up. While there is no leader, the
   * timeout is short, because a new attempt may succeed at once. After a network outage, TCP's own retransmission may
   * wait as long as the outage lasted.
   */
  #unanswered(stream: Stream, again: (cancel: Cancel) => void): void {
    const { clock, dialMs, isLed } = this.#ports
    const waitedMs = clock.nowMs() - this.#dialedMs
    const leftMs = (isLed() ? limits.helloTimeoutMs : this.#attemptTimeoutMs(stream)) - waitedMs
    if (leftMs > TIMER_GRAIN_MS) {
      return again(clock.after(Math.min(leftMs, dialMs), () => this.#unanswered(stream, again)))
    }
    if (stream.isReached) this.#slowAnswers++
    this.#giveUp(stream, say('noAnswerWithin', { ms: Math.round(waitedMs) }))
  }

  /**
   * Returns the timeout of a connection attempt while there is no leader. If TCP has connected, the timeout doubles
   * with each attempt. When all members start at once, TLS handshakes may be so slow that none would finish within a
   * fixed timeout.
   */
  #attemptTimeoutMs({ isReached }: Stream): number {
    const { dialMs } = this.#ports
    return isReached ? Math.min(limits.helloTimeoutMs, dialMs * 2 ** Math.min(this.#slowAnswers, 16)) : dialMs
  }

  #startKeepAlive(stream: Stream): KeepAlive {
    const { clock, logger, keepAliveTiming } = this.#ports
    this.#lastEchoSent = 0
    this.#lastEchoAnswered = 0
    this.#timedEcho = undefined
    this.#roundTripsMs = []
    this.#goodSinceMs = clock.nowMs()
    const isProbed = this.#who?.probeAfterMs !== undefined
    const outbox = new Outbox(stream, this.#ports.afterRaftTurn, () => {
      if (this.#timedEcho) this.#timedEcho.askedMs ??= clock.nowMs()
    })
    this.#outbox = outbox
    if (isProbed) this.#askEcho(outbox)
    let beats = 0
    this.#keepAlive = new KeepAlive({
      clock,
      ...keepAliveTiming,
      beat: () => {
        outbox.add(beatFrame(keepAliveTiming))
        if (!this.#isOneOfSeveral && (!isProbed || ++beats % limits.beatsPerEcho !== 0)) return
        if (this.behind > 1) this.#goodSinceMs = clock.nowMs()
        this.#askEcho(outbox)
      },
      silent: () => {
        logger.warn({ peer: this.id }, 'a member sends nothing any more: its connection is closed')
        stream.close()
      },
    })
    return this.#keepAlive
  }

  #askEcho(outbox: Outbox): void {
    const number = ++this.#lastEchoSent
    this.#timedEcho ??= { number }
    outbox.add(echoFrame(number))
  }

  #echo(number: number): void {
    // Store the sequence number of the answered ping. Cap it at the last number that was sent, in case the other end
    // returns a wrong number.
    this.#lastEchoAnswered = Math.min(number, this.#lastEchoSent)
    if (this.#timedEcho?.askedMs === undefined || this.#lastEchoAnswered < this.#timedEcho.number) return
    this.#roundTripsMs.push(this.#ports.clock.nowMs() - this.#timedEcho.askedMs)
    if (this.#roundTripsMs.length > limits.roundTrips) this.#roundTripsMs.shift()
    this.#timedEcho = undefined
  }

  #met(stream: Stream, who: Hello): void {
    const own = this.#ports.hello()
    if (who.id !== this.id || who.cluster !== own.cluster) {
      return this.#giveUp(stream, `member ${who.id} of cluster '${who.cluster}' answers`, true)
    }
    const refusal = this.#ports.met(who, this.address)
    if (this.#stream !== stream) return
    if (refusal) return this.#giveUp(stream, refusal.words, true)
    this.#who = who
  }

  #accepted(accepted: Accepted): void {
    if (!this.#who) throw new Error('accepted by a process that has not said who it is')
    this.#isAccepted = true
    this.#lost = false
    this.#slowAnswers = 0
    this.#redialMs = limits.redialMsMin
    this.#troubles.clear()
    this.#ports.accepted({ self: this.#who, ...accepted })
  }

  #refused(stream: Stream, refusal: Refused): void {
    if (!this.#who) throw new Error('refused by a process that has not said who it is')
    const by = this.#who
    this.#isAccepted = false
    this.#giveUp(stream, `refused: ${refusal.words}`)
    this.#ports.refused(by, refusal)
  }

  /** Closes a connection that has failed, and stores the reason for later reports. */
  #giveUp(stream: Stream, reason: Sentence | string, isStranger = false): void {
    if (this.#stream === stream) this.#troubles.set(this.address, { reason, isStranger })
    // The connection closes asynchronously, so remove the handler to ignore data that has already arrived.
    stream.onData = undefined
    stream.close()
  }

  #closed(stream: Stream, code: string): void {
    if (this.#stream !== stream) return
    const { clock, logger } = this.#ports
    this.#stream = undefined
    this.#wasTaken = this.#greeted
    if (this.#isAccepted) {
      this.#isAccepted = false
      this.#lost = true
      this.#attemptsSinceLost = 0
      this.#nextWarningMs = clock.nowMs() + limits.helloTimeoutMs
      logger.info({ peer: this.id, code }, 'connection to peer closed')
      return this.#dial()
    }
    if (code !== '' || !this.#troubles.has(this.address)) {
      const silent = this.#greeted ? say('closedAfterGreeting') : say('closed')
      const reason = code === '' ? silent : certificateTrouble(code, clock.wallMs())
      this.#troubles.set(this.address, { reason, isStranger: false })
    }
    if (this.#lost && code === 'ECONNREFUSED') {
      this.#lost = false
      this.#ports.gone(this.id, this.#dialedMs)
    }
    this.#warnUnreachable()
    if (this.#isClosed || this.#stream) return
    if (this.#lost && ++this.#attemptsSinceLost <= limits.redialsLost) {
      this.#redial?.()
      this.#redial = clock.after(limits.redialMsLost, () => this.#dial())
      return
    }
    this.#addressIndex = (this.#addressIndex + 1) % this.#addresses.length
    this.#redial?.()
    const pauseMs = this.#ports.isLed() ? this.#redialMs : Math.min(this.#redialMs, limits.redialMsUnled)
    this.#redial = clock.after(pauseMs, () => this.#dial())
    if (this.#addressIndex === 0) this.#redialMs = Math.min(this.#redialMs * 2, limits.redialMsMax)
  }

  /** Logs why the member cannot be reached, at most once per `troubleLogMs`. */
  #warnUnreachable(): void {
    const { clock, logger } = this.#ports
    if (clock.nowMs() < this.#nextWarningMs) return
    this.#nextWarningMs = clock.nowMs() + limits.troubleLogMs
    const reasons = [...this.#troubles].map(([address, { reason }]) => `${address}: ${reason}`)
    const isReached = this.#ports.isReached(this.id)
    const what = isReached ? 'a path to a member does not work; another does' : 'a member cannot be reached'
    logger.warn({ peer: this.id, reasons }, what)
  }
}
