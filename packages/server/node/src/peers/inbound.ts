import type { Logger } from 'pino'
import type { Clock } from '../environment/clock.ts'
import { RateLimitedLog } from '../environment/rare-log.ts'
import type { Stream } from '../environment/transport.ts'
import { limits } from '../limits.ts'
import { Distrust } from './distrust.ts'
import { FrameKind, PeerFrameReader, peerFrame } from './frames.ts'
import {
  type Accepted,
  decodeAsk,
  decodeHello,
  encodeGreeting,
  encodeVersion,
  type Hello,
  OtherVersionError,
  type Refused,
} from './greeting.ts'
import { beatFrame, decodeEcho, echoFrame, KeepAlive, type KeepAliveTiming } from './keep-alive.ts'
import type { RunVerdict } from './run-judge.ts'
import type { CurrentRuns } from './runs.ts'

/** The dependencies of the code that handles incoming connections from other members. */
export interface InboundPorts {
  readonly clock: Clock
  readonly logger: Logger
  readonly runs: CurrentRuns
  readonly keepAliveTiming: KeepAliveTiming
  hello(): Hello
  /**
   * Throws unless the connection's TLS certificate belongs to the member `id`. Does nothing if the members use no
   * certificates.
   */
  prove(stream: Stream, id: number): void
  /**
   * Registers the member id that a connecting process claims. Throws if the id is not in the list of members and too
   * many unlisted ids have already connected.
   */
  admit(id: number): void
  judge(hello: Hello, done: (verdict: RunVerdict) => void): void
  /**
   * Called when a connecting process is verified as the member it claims to be. Returns the response, with what the
   * local member remembers about that member.
   */
  greeted(hello: Hello, stream: Stream): Accepted
  onRaft(from: number, bytes: Buffer): void
  onMessage(kind: FrameKind, from: number, bytes: Buffer): void
  onSnapshotStream(from: number, stream: Stream): (kind: FrameKind, body: Buffer) => void
  onRelayStream(from: number, stream: Stream): (kind: FrameKind, body: Buffer) => void
  closed(from: number, stream: Stream): void
}

/**
 * The state of one incoming connection from another member. Its messages are not processed until the remote process is
 * verified as that member.
 */
interface InboundConnection {
  readonly stream: Stream
  /** The member id that the remote process claims. 0 until its greeting (handshake) has arrived. */
  id: number
  run: string
  isAccepted: boolean
  /**
   * True if the connection carries the traffic of a client that the remote member relays, and no messages of that
   * member itself.
   */
  isRelay: boolean
  /**
   * The latest greeting (handshake) on this connection. Verifying a greeting can take time, and the result for an older
   * greeting is ignored.
   */
  latest: Hello | undefined
  /** The number of bytes read since this connection last yielded to the event loop. */
  readSize: number
  /**
   * The connection's keep-alive monitor, set when the greeting (handshake) is accepted. A snapshot connection has a
   * separate monitor, because it stops reading during disk writes.
   */
  keepAlive: KeepAlive | undefined
}

/**
 * Handles the connections that other members opened to this member. This member receives Raft messages on these
 * connections, but sends its own on its outgoing connections.
 */
export class Inbound {
  readonly #ports: InboundPorts
  readonly #connections = new Set<InboundConnection>()
  #relayCount = 0
  readonly #distrust = new Distrust()
  readonly #rarely: RateLimitedLog

  constructor(ports: InboundPorts) {
    this.#ports = ports
    this.#rarely = new RateLimitedLog(ports.logger, ports.clock)
  }

  close(): void {
    for (const { stream } of this.#connections) stream.close()
  }

  /**
   * Returns an accepted incoming connection from the member, or undefined if there is none. Connections of relayed
   * clients are excluded.
   */
  streamOf(id: number): Stream | undefined {
    return [...this.#connections].find((one) => one.id === id && one.isAccepted && !one.isRelay)?.stream
  }

  /**
   * Sends the refusal on all incoming connections from member `id`, and stops accepting their messages. Closes the
   * connections of the clients that member `id` relays.
   */
  refuse(id: number, refusal: Refused): void {
    for (const entrance of this.#connections) {
      if (entrance.id !== id) continue
      if (entrance.isRelay) {
        entrance.stream.close()
        continue
      }
      entrance.stream.write(peerFrame(FrameKind.refused, encodeGreeting(refusal)))
      entrance.isAccepted = false
    }
  }

  /**
   * Closes the incoming connections from earlier processes of member `id`, because a new process has taken over that
   * id.
   */
  replaced(id: number): void {
    for (const { stream, id: of, run } of this.#connections) {
      if (of === id && !this.#ports.runs.isCurrent(id, run)) stream.close()
    }
  }

  accept(stream: Stream): void {
    const { clock, runs } = this.#ports
    if (this.#connections.size - this.#relayCount >= limits.peerConnectionsMax) {
      const { remote } = stream
      this.#rarely.warn('full', { remote, max: limits.peerConnectionsMax }, 'too many peer connections')
      return stream.close()
    }
    const frames = new PeerFrameReader(limits.greetingSizeMax)
    const entrance: InboundConnection = {
      stream,
      id: 0,
      run: '',
      isAccepted: false,
      isRelay: false,
      latest: undefined,
      readSize: 0,
      keepAlive: undefined,
    }
    this.#connections.add(entrance)
    /**
     * The handler for all further frames if the connection carries a snapshot or a relayed client. Undefined for a
     * normal connection between members.
     */
    let eat: ((kind: FrameKind, body: Buffer) => void) | undefined
    const cancelDeadline = clock.after(limits.helloTimeoutMs, () => {
      if (!entrance.isAccepted) stream.close()
    })
    stream.onClose = () => {
      cancelDeadline()
      entrance.keepAlive?.stop()
      this.#connections.delete(entrance)
      if (entrance.isRelay) this.#relayCount--
      this.#ports.closed(entrance.id, stream)
    }
    stream.onData = (chunk) => {
      entrance.keepAlive?.heard()
      // Limit the bytes read per event loop turn only on normal connections between members. A snapshot connection is
      // throttled by the disk, and a relayed client by the scheduling of client requests.
      if (!eat) this.#throttleReading(entrance, chunk.length)
      try {
        frames.read(chunk, (kind, body) => {
          if (eat) return eat(kind, body)
          if (kind === FrameKind.hello) return this.#greeting(entrance, frames, decodeHello(body))
          if (kind === FrameKind.ask) return this.#answerAsk(entrance, body)
          if (kind === FrameKind.snapshotHello || kind === FrameKind.relayHello) {
            const hello = this.#checkHello(entrance, decodeHello(body))
            if (!runs.isCurrent(hello.id, hello.run))
              throw new Error('a snapshot or a client from a process that has not greeted')
            const isRelay = kind === FrameKind.relayHello
            if (isRelay) this.#admitRelay(entrance)
            entrance.isAccepted = true
            frames.sizeMax = limits.peerFrameSizeMax
            cancelDeadline()
            eat = isRelay
              ? this.#ports.onRelayStream(hello.id, stream)
              : this.#ports.onSnapshotStream(hello.id, stream)
            return
          }
          if (!entrance.isAccepted) throw new Error(`frame of kind ${kind} before a greeting was accepted`)
          const current = runs.of(entrance.id)
          if (current?.run === entrance.run) current.heardMs = clock.nowMs()
          if (kind === FrameKind.beat && entrance.keepAlive) return entrance.keepAlive.beaten(body)
          if (kind === FrameKind.echo) return this.#echo(entrance, decodeEcho(body))
          if (kind === FrameKind.raft) return this.#ports.onRaft(entrance.id, body)
          this.#ports.onMessage(kind, entrance.id, body)
        })
      } catch (error) {
        const { id, isAccepted } = entrance
        const { remote } = stream
        const { message } = error as Error
        if (isAccepted) {
          const fields = { peer: id, remote, reason: message }
          this.#rarely.error(`doubted ${id}`, fields, 'a member sends impossible data')
          this.#distrust.doubted(id, message, clock.nowMs())
        } else this.#rarely.warn(`refused: ${message}`, { remote, err: error }, 'peer connection refused')
        // On a mismatch of protocol versions, send the local version and leave the connection open. The other end
        // closes it after reading the response, or the handshake timeout does.
        if (error instanceof OtherVersionError && !isAccepted) {
          stream.onData = () => undefined
          return stream.write(peerFrame(FrameKind.who, encodeVersion()))
        }
        stream.close()
      }
    }
  }

  /**
   * Registers a connection that carries a relayed client. Throws if the relaying member was removed or is not accepted
   * for another reason, or if too many clients are relayed.
   */
  #admitRelay(entrance: InboundConnection): void {
    if (this.streamOf(entrance.id) === undefined)
      throw new Error('a client from a member that is not accepted')
    if (this.#relayCount >= limits.relaysMax)
      throw new Error(`${limits.relaysMax} clients are relayed already`)
    entrance.isRelay = true
    this.#relayCount++
  }

  /**
   * Pauses the connection until the end of the event loop turn once it has read `peerTurnSizeMax` bytes. Otherwise the
   * operating system could deliver megabytes in one turn, which would delay all timers.
   */
  #throttleReading(entrance: InboundConnection, size: number): void {
    entrance.readSize += size
    if (entrance.readSize < limits.peerTurnSizeMax) return
    entrance.readSize = 0
    const { stream } = entrance
    stream.pause()
    this.#ports.clock.endOfTurn(() => stream.resume())
  }

  #startKeepAlive({ stream, id }: InboundConnection): KeepAlive {
    const { clock, logger, keepAliveTiming } = this.#ports
    return new KeepAlive({
      clock,
      ...keepAliveTiming,
      beat: () => {
        if (stream.backlog <= limits.peerBacklogSizeMax) stream.write(beatFrame(keepAliveTiming))
      },
      silent: () => {
        logger.warn({ peer: id, remote: stream.remote }, 'a connected member is silent')
        stream.close()
      },
    })
  }

  /**
   * Responds to an echo request (ping), and sends a keep-alive frame in the same packet. Sends nothing if the socket's
   * buffer is full, because a path whose responses are not read is useless anyway.
   */
  #echo({ stream, keepAlive }: InboundConnection, number: number): void {
    if (stream.isFull) return
    // The next keep-alive frame will be sent only with the next ping response, which is later than usual. So ask the
    // other end for an idle timeout that is longer by that delay.
    const { beatMs, silenceMs: usualMs } = this.#ports.keepAliveTiming
    const silenceMs = Math.min(usualMs + (limits.beatsPerEcho - 1) * beatMs, limits.silenceMsMax)
    stream.write(Buffer.concat([echoFrame(number), beatFrame({ beatMs, silenceMs })]))
    keepAlive?.postpone(limits.beatsPerEcho)
  }

  /** Responds to an `ask` query with the identity of this process. The query changes no state. */
  #answerAsk({ stream, id }: InboundConnection, body: Buffer): void {
    const ask = decodeAsk(body)
    this.#ports.prove(stream, ask.id)
    const own = this.#ports.hello()
    if (ask.cluster !== own.cluster) throw new Error(`cluster '${ask.cluster}', expected '${own.cluster}'`)
    if (id !== 0) throw new Error('asked after a greeting')
    this.#sendHandshake(stream, FrameKind.who, own)
  }

  #greeting(entrance: InboundConnection, frames: PeerFrameReader, greeting: Hello): void {
    const { stream } = entrance
    const hello = this.#checkHello(entrance, greeting)
    if (stream.backlog > limits.peerBacklogSizeMax) throw new Error('it does not read its answers')
    // Send this process's identity before verifying the caller, because the other end needs it for its own verification
    // of this member.
    this.#sendHandshake(stream, FrameKind.who, this.#ports.hello())
    const doubt = this.#distrust.of(hello.id, this.#ports.clock.nowMs())
    if (doubt !== undefined) {
      entrance.isAccepted = false
      return this.#sendHandshake(stream, FrameKind.refused, {
        code: 'distrusted',
        words: `it sent impossible data: ${doubt}`,
      })
    }
    entrance.latest = hello
    this.#ports.judge(hello, (refusal) => {
      if (!this.#connections.has(entrance) || entrance.latest !== hello) return
      if (refusal) {
        entrance.isAccepted = false
        if (refusal.code === 'anotherRun') this.#logDuplicateProcess(hello, stream, refusal)
        return this.#sendHandshake(stream, FrameKind.refused, refusal)
      }
      entrance.isAccepted = true
      entrance.keepAlive ??= this.#startKeepAlive(entrance)
      frames.sizeMax = limits.peerFrameSizeMax
      this.#sendHandshake(stream, FrameKind.accepted, this.#ports.greeted(hello, stream))
    })
  }

  /**
   * Logs that a second process claims the id of a running member. The refused process does no harm, but an
   * administrator should know that it was started.
   */
  #logDuplicateProcess({ id, name, peer: claims }: Hello, { remote }: Stream, { words }: Refused): void {
    const fields = { peer: id, name, remote, claims, reason: words }
    this.#rarely.error(`copy of ${id}`, fields, 'another process says that it is this member: refused')
  }

  #sendHandshake(stream: Stream, kind: FrameKind, words: Parameters<typeof encodeGreeting>[0]): void {
    stream.write(peerFrame(kind, encodeGreeting(words)))
  }

  #checkHello(entrance: InboundConnection, hello: Hello): Hello {
    const own = this.#ports.hello()
    this.#ports.prove(entrance.stream, hello.id)
    if (hello.cluster !== own.cluster) {
      throw new Error(`cluster '${hello.cluster}', expected '${own.cluster}'`)
    }
    if (hello.id === own.id) throw new Error(`id ${hello.id} is the id of this node`)
    if (hello.standing === 'new' && own.standing === 'new' && hello.founders !== own.founders) {
      throw new Error(`the configuration of '${hello.name}' has other members than this node's`)
    }
    if (entrance.id !== 0 && (hello.id !== entrance.id || hello.run !== entrance.run)) {
      throw new Error(`id ${hello.id}, run ${hello.run} after a greeting of ${entrance.id}, ${entrance.run}`)
    }
    this.#ports.admit(hello.id)
    entrance.id = hello.id
    entrance.run = hello.run
    return hello
  }
}
