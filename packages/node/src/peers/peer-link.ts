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
import { beatFrame, decodeEcho, echoFrame, Lifeline, type Rhythm } from './lifeline.ts'
import { Outbox } from './outbox.ts'
import type { RunVerdict } from './run-judge.ts'

/** The functions that a connection to a member needs. */
export interface LinkPorts {
  readonly transport: Transport
  readonly clock: Clock
  readonly logger: Logger
  readonly rhythm: Rhythm
  /** Some election time-outs: how long an attempt lasts while nobody leads. */
  readonly dialMs: number
  /** Some member leads, as far as this node knows. */
  isLed(): boolean
  afterRaftTurn(callback: () => void): void
  hello(): Hello
  /** Throws if whoever answers is not this member, by its certificate. */
  prove(stream: Stream, id: number): void
  /** A process answered there: is it the member? */
  met(who: Hello, address: string): RunVerdict
  accepted(welcome: WholeWelcome): void
  refused(by: Hello, refusal: Refused): void
  /** The process at the other end is gone: its connection closed, and the next, which began at `sinceMs`, was refused. */
  gone(id: number, sinceMs: number): void
  /** The member is reached, be it by another path. */
  isReached(id: number): boolean
}

/** Why an address is of no use. */
export interface Trouble {
  readonly reason: Sentence | string
  /** Somebody answers there, but not the process that is the member. */
  readonly isStranger: boolean
}

/** What is needed to probe the machine of a member. */
export interface PeerMachine {
  /** Where its port for members was reached, on each path that works. */
  readonly addresses: readonly string[]
  readonly probeAfterMs: number
  readonly roundTripMs: number
}

/** A timer may fire that much too early. */
const TIMER_GRAIN_MS = 1

/** An outgoing connection to one member: dialed again and again, at each address where the member may be. */
export class PeerLink {
  readonly id: number
  readonly #ports: LinkPorts
  /** Where the member may be, the likeliest first. */
  #addresses: readonly string[]
  #at = 0
  #stream: Stream | undefined
  /** Both belong to the stream that was accepted last. */
  #outbox: Outbox | undefined
  #lifeline: Lifeline | undefined
  /** The greeting is on its way, or there: what has changed since must be sent as well. */
  #greeted = false
  /** A process has taken the last attempt that came to an end, or the present one. */
  #wasTaken = false
  /** The other end has accepted this process: messages may be sent. */
  #isAccepted = false
  #who: Hello | undefined
  /** Echoes that were asked for over this connection, and the latest that came. */
  readonly #isOneOfSeveral: boolean
  #asked = 0
  #echoed = 0
  /** The echo whose time is being taken, and the latest of these times. */
  #timed: { readonly number: number; askedMs?: number } | undefined
  #roundTripsMs: number[] = []
  /** Since when all echoes have come in time. */
  #goodSinceMs = 0
  /** When the last attempt began. */
  #dialedMs = 0
  /** Attempts in a row that a machine has taken and its process has not answered in time. */
  #slowAnswers = 0
  /** A connection was lost, and the next attempts tell whether the process is gone. */
  #lost = false
  #attemptsSinceLost = 0
  #redialMs: number = limits.redialMsMin
  #redial: Cancel | undefined
  #isClosed = false
  /** Why each address is of no use, since the member was reached last. */
  readonly #troubles = new Map<string, Trouble>()
  /** When to speak of it next. */
  #sayMs: number

  constructor(options: {
    id: number
    addresses: readonly string[]
    /** There are other paths to the member: this one is measured. */
    isOneOfSeveral: boolean
    ports: LinkPorts
  }) {
    this.id = options.id
    this.#isOneOfSeveral = options.isOneOfSeveral
    this.#addresses = options.addresses
    this.#ports = options.ports
    this.#sayMs = options.ports.clock.nowMs() + limits.helloTimeoutMs
    this.#dial()
  }

  get address(): string {
    return this.#addresses[this.#at]!
  }

  get isAccepted(): boolean {
    return this.#isAccepted
  }

  /** Somebody is there, whatever the answer is. */
  get isTaken(): boolean {
    return this.#wasTaken || this.#stream?.isReached === true
  }

  /**
   * How many beats the answers over this connection are behind: it grows when nothing arrives there, when nothing comes
   * back, and when both take long. It does not grow while this process stands still.
   */
  get behind(): number {
    return this.#asked - this.#echoed
  }

  /** How long the connection has been good without a break. */
  get goodMs(): number {
    return this.#isAccepted ? this.#ports.clock.nowMs() - this.#goodSinceMs : 0
  }

  /** Undefined: the member is not reached, allows no probes, or has sent no echo yet. */
  get machine(): PeerMachine | undefined {
    const probeAfterMs = this.#who?.probeAfterMs
    if (!this.#isAccepted || probeAfterMs === undefined || this.#roundTripsMs.length === 0) return undefined
    const addresses = [this.#stream?.reachedAt ?? this.address]
    return { addresses, probeAfterMs, roundTripMs: Math.min(...this.#roundTripsMs) }
  }

  /** Why the member is not reached, by address; empty while it is. */
  get troubles(): ReadonlyMap<string, Trouble> {
    return this.#troubles
  }

  /** A connection that stands stays as it is. */
  setAddresses(addresses: readonly string[]): void {
    const isSame =
      addresses.length === this.#addresses.length && addresses.every((one, at) => one === this.#addresses[at])
    if (isSame) return
    const now = this.address
    this.#addresses = addresses
    this.#at = Math.max(0, addresses.indexOf(now))
    for (const address of this.#troubles.keys()) {
      if (!addresses.includes(address)) this.#troubles.delete(address)
    }
    if (this.#isAccepted && addresses.includes(now)) return
    this.#at = 0
    this.#begin()
  }

  /** Sends frames in one write, or says no: the other end is not there or does not keep up. */
  send(kind: FrameKind, bodies: readonly (readonly Uint8Array[])[]): boolean {
    if (!this.#isAccepted || !this.#stream) return false
    if (this.#stream.backlog > limits.peerBacklogSizeMax) return false
    const frames = peerFrames(kind, bodies)
    if (kind === FrameKind.address || kind === FrameKind.clock) this.#outbox!.add(frames)
    else this.#outbox!.write(frames)
    return true
  }

  /** A packet leaves at the end of this turn anyway. */
  get isSending(): boolean {
    return this.#outbox?.isEmpty === false
  }

  beatNow(): void {
    if (this.#isAccepted) this.#lifeline?.beatNow()
  }

  /** Greets again, also if the first greeting was not answered yet. */
  greetAgain(): void {
    if (this.#stream && this.#greeted) this.#greet(this.#stream)
  }

  /** An attempt that nobody has taken may have been lost in a cut that is over: the next one begins at once. */
  callAgain(): void {
    if (this.#isAccepted || (this.#stream && (this.#greeted || this.#stream.isReached))) return
    this.#begin()
  }

  /** The member is up: an attempt that waits need not wait, nor one that the network seems to have lost. */
  dialSoon(): void {
    const stream = this.#stream
    const waitedMs = this.#ports.clock.nowMs() - this.#dialedMs
    if (this.#isAccepted || (stream && waitedMs < this.#patienceMs(stream))) return
    this.#stream = undefined
    stream?.close()
    this.#redial?.()
    this.#redial = undefined
    this.#redialMs = limits.redialMsMin
    this.#dial()
  }

  /** This run is the member now: a connection to another is of no use. */
  renew(run: string): void {
    if (this.#who && this.#who.run !== run) this.#begin()
    else this.dialSoon()
  }

  close(): void {
    this.#isClosed = true
    this.#outbox?.flush()
    this.#drop()
  }

  #begin(): void {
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
        // A stranger is told nothing.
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
    // The other machine may have died with the greeting: nothing is sent before the answer that could tell.
    let cancelDeadline = clock.after(this.#ports.dialMs, () =>
      this.#unanswered(stream, (cancel) => {
        cancelDeadline = cancel
      }),
    )
    let lifeline: Lifeline | undefined
    stream.onData = (chunk) => {
      lifeline?.heard()
      try {
        frames.read(chunk, (kind, body) => {
          if (this.#stream !== stream || stream.onData === undefined) return
          if (kind === FrameKind.who) return this.#met(stream, decodeHello(body))
          cancelDeadline()
          if (kind === FrameKind.beat && lifeline) return lifeline.beaten(body)
          if (kind === FrameKind.echo && lifeline) return this.#echo(decodeEcho(body))
          if (kind === FrameKind.accepted) {
            lifeline ??= this.#live(stream)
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
      lifeline?.stop()
      this.#closed(stream, code)
    }
  }

  /**
   * An attempt without an answer: while nobody leads, the next one may do better at once. The system sends what was
   * lost in a cut again after a pause that may be as long as the cut.
   */
  #unanswered(stream: Stream, again: (cancel: Cancel) => void): void {
    const { clock, dialMs, isLed } = this.#ports
    const waitedMs = clock.nowMs() - this.#dialedMs
    const leftMs = (isLed() ? limits.helloTimeoutMs : this.#patienceMs(stream)) - waitedMs
    if (leftMs > TIMER_GRAIN_MS) {
      return again(clock.after(Math.min(leftMs, dialMs), () => this.#unanswered(stream, again)))
    }
    if (stream.isReached) this.#slowAnswers++
    this.#giveUp(stream, say('noAnswerWithin', { ms: Math.round(waitedMs) }))
  }

  /**
   * How long an attempt may last while nobody leads. If a machine has taken the connection, its process gets more time with each
   * attempt: where all members start at once, a TLS handshake may take long, and none would ever come to its end.
   */
  #patienceMs({ isReached }: Stream): number {
    const { dialMs } = this.#ports
    return isReached ? Math.min(limits.helloTimeoutMs, dialMs * 2 ** Math.min(this.#slowAnswers, 16)) : dialMs
  }

  #live(stream: Stream): Lifeline {
    const { clock, logger, rhythm } = this.#ports
    this.#asked = 0
    this.#echoed = 0
    this.#timed = undefined
    this.#roundTripsMs = []
    this.#goodSinceMs = clock.nowMs()
    const isProbed = this.#who?.probeAfterMs !== undefined
    const outbox = new Outbox(stream, this.#ports.afterRaftTurn, () => {
      if (this.#timed) this.#timed.askedMs ??= clock.nowMs()
    })
    this.#outbox = outbox
    if (isProbed) this.#askEcho(outbox)
    let beats = 0
    this.#lifeline = new Lifeline({
      clock,
      ...rhythm,
      beat: () => {
        outbox.add(beatFrame(rhythm))
        if (!this.#isOneOfSeveral && (!isProbed || ++beats % limits.beatsPerEcho !== 0)) return
        if (this.behind > 1) this.#goodSinceMs = clock.nowMs()
        this.#askEcho(outbox)
      },
      silent: () => {
        logger.warn({ peer: this.id }, 'a member sends nothing any more: its connection is closed')
        stream.close()
      },
    })
    return this.#lifeline
  }

  #askEcho(outbox: Outbox): void {
    const number = ++this.#asked
    this.#timed ??= { number }
    outbox.add(echoFrame(number))
  }

  #echo(number: number): void {
    // Never more than was asked for, whatever the other end says.
    this.#echoed = Math.min(number, this.#asked)
    if (this.#timed?.askedMs === undefined || this.#echoed < this.#timed.number) return
    this.#roundTripsMs.push(this.#ports.clock.nowMs() - this.#timed.askedMs)
    if (this.#roundTripsMs.length > limits.roundTrips) this.#roundTripsMs.shift()
    this.#timed = undefined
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

  /** Nothing good will come of this connection; the reason is kept to be spoken of. */
  #giveUp(stream: Stream, reason: Sentence | string, isStranger = false): void {
    if (this.#stream === stream) this.#troubles.set(this.address, { reason, isStranger })
    // It is closed a moment later; what has come already says nothing any more.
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
      this.#sayMs = clock.nowMs() + limits.helloTimeoutMs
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
    this.#speak()
    if (this.#isClosed || this.#stream) return
    if (this.#lost && ++this.#attemptsSinceLost <= limits.redialsLost) {
      this.#redial?.()
      this.#redial = clock.after(limits.redialMsLost, () => this.#dial())
      return
    }
    this.#at = (this.#at + 1) % this.#addresses.length
    this.#redial?.()
    const pauseMs = this.#ports.isLed() ? this.#redialMs : Math.min(this.#redialMs, limits.redialMsUnled)
    this.#redial = clock.after(pauseMs, () => this.#dial())
    if (this.#at === 0) this.#redialMs = Math.min(this.#redialMs * 2, limits.redialMsMax)
  }

  /** What stays wrong is said once in a while. */
  #speak(): void {
    const { clock, logger } = this.#ports
    if (clock.nowMs() < this.#sayMs) return
    this.#sayMs = clock.nowMs() + limits.troubleLogMs
    const reasons = [...this.#troubles].map(([address, { reason }]) => `${address}: ${reason}`)
    const isReached = this.#ports.isReached(this.id)
    const what = isReached ? 'a path to a member does not work; another does' : 'a member cannot be reached'
    logger.warn({ peer: this.id, reasons }, what)
  }
}
