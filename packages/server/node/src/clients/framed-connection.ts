import {
  type Cause,
  type DecodedRequest,
  decodeRequest,
  encodeEvent,
  encodeOk,
  encodePong,
  encodeRefused,
  FrameReader,
  type OperationName,
  ProtocolError,
  type ServerEventInput,
  Writer,
  limits as wireLimits,
} from '@tranca/protocol'
import { encodeMark } from '@tranca/protocol/internal'
import type { Cancel, Clock } from '../environment/clock.ts'
import { limits } from '../limits.ts'
import type { Relay } from '../relay/relay.ts'
import type { ClientStream } from '../relay/relayed-stream.ts'
import type { Principal } from '../security/access.ts'
import type { Share, Turns, Worker } from './turns.ts'
import type { PartialFrames } from './unfinished.ts'
import type { WatchHandle } from './watch-hub.ts'

/** The functions of the hub that a connection needs to read and write its frames. */
export interface FrameHost {
  readonly turns: Turns<FramedConnection>
  readonly unfinished: Pick<PartialFrames<FramedConnection>, 'note'>
  /** Called when bytes arrive on a connection. Any traffic keeps the connection's session alive. */
  heard(connection: FramedConnection): void
  /** Asks the hub to send the connection's buffered output at the end of this turn of the event loop. */
  wantsFlush(connection: FramedConnection): void
  /**
   * Reports a bug that occurred while a request was read, executed or answered. The bug ends one request or one
   * connection, never the process.
   */
  defect(error: unknown, where: string): void
  /**
   * Called when the connection has processed all requests that it had received, so that reading from its socket may
   * resume.
   */
  worked(connection: FramedConnection): void
  closed(connection: FramedConnection): void
}

/**
 * The input and output of one client connection. It decodes request frames, and sends responses and events with one
 * write for each turn of the event loop. It applies back-pressure in both directions: it stops reading while requests
 * wait, and pauses watches if the client reads too slowly. The subclass `Connection` handles the decoded requests.
 */
export abstract class FramedConnection implements Worker {
  readonly stream: ClientStream
  #markSent: Uint8Array | undefined
  /**
   * The relay that forwards all frames of this client to the leader, which answers instead of this node. Undefined if
   * the connection is not relayed.
   */
  #relay: Relay | undefined
  /** True if the client's credentials were refused. Further input from the client is ignored. */
  #isDenied = false
  /**
   * The number of this connection's reads that have no response yet. At the limit, further requests wait until a read
   * finishes.
   */
  #readsPending = 0
  /** True while received requests wait to be processed. Reading from the socket is paused during that time. */
  #isBehind = false
  readonly #watches = new Map<number, WatchHandle>()
  /** True while watch events wait because the connection's send buffer is full. */
  #holdsEvents = false
  #lastWatch = 0
  readonly #clock: Pick<Clock, 'after' | 'endOfTurn'>
  readonly #cancelDeadline: Cancel
  #isClosed = false
  readonly #host: FrameHost
  readonly #frames = new FrameReader({ frameSizeMax: limits.helloSizeMax })
  readonly #writer = new Writer()
  #flushWanted = false
  /**
   * The value that the client sent in its latest unanswered ping, which the pong must repeat. Undefined if no pong is
   * due. Only the latest ping is answered.
   */
  #pongDue: number | undefined

  constructor(stream: ClientStream, host: FrameHost, clock: Pick<Clock, 'after' | 'endOfTurn'>) {
    this.stream = stream
    this.#clock = clock
    this.#host = host
    this.#cancelDeadline = clock.after(limits.helloTimeoutMs, () => {
      if (this.principal === undefined) this.close()
    })
    stream.onData = (chunk) => this.#receive(chunk)
    stream.onClose = () => this.#onClose()
    stream.onDrain = () => {
      this.#relay?.clientDrained()
      this.flush()
    }
  }

  /**
   * The client's authenticated identity. The connection is closed if the client has not authenticated with its first
   * request, `hello`, within `helloTimeoutMs`.
   */
  abstract get principal(): Principal | undefined

  /** Filters a result or the detail of a refusal down to the data that the client may see. */
  abstract visible<T extends object>(value: T, name?: OperationName): T

  /** Handles a decoded request. `body` is the request in its encoded form. */
  protected abstract admit(request: DecodedRequest, body: Buffer): void

  /**
   * Records the id of a received request, so that the client may later acknowledge its response. This class calls the
   * method only for a request that cannot be decoded, which never reaches `admit`.
   */
  protected abstract noteRequestId(id: number): void

  get isClosed(): boolean {
    return this.#isClosed
  }

  protected get isRelayed(): boolean {
    return this.#relay !== undefined
  }

  /**
   * Lifts the two limits that apply until the client has authenticated with the request `hello`: the time limit for
   * doing so, and the smaller maximum frame size.
   */
  protected liftHelloLimits(): void {
    this.#cancelDeadline()
    this.#frames.frameSizeMax = wireLimits.frameSizeMax
  }

  /**
   * Sets the relay, which forwards this client's requests to the leader and brings back the responses. Pass undefined
   * if the leader could not be reached, so that this node answers the client itself.
   */
  relayBy(relay: Relay | undefined): void {
    this.#relay = relay
  }

  /**
   * Resumes the processing of waiting requests. Called when the relay to the leader has space in its send buffer again.
   */
  relayDrained(): void {
    if (this.#isBehind && !this.#isClosed) this.#host.turns.later(this)
  }

  deny(): void {
    this.#isDenied = true
  }

  // The following methods read requests.

  #receive(chunk: Buffer): void {
    if (this.#isDenied) return
    this.#host.heard(this)
    try {
      this.#frames.feed(chunk)
    } catch (error) {
      return this.#closeOnError(error)
    }
    if (this.#isBehind || this.#host.turns.arrived(this) || this.#isClosed) return
    this.#isBehind = true
    this.stream.pause()
  }

  /**
   * Processes the received requests in order of arrival, until this connection's share of the current turn of the event
   * loop is used up.
   */
  work(share: Share): void {
    let isFurther = false
    try {
      for (;;) {
        if (this.#isClosed || this.#isDenied) return
        // Pause while too many reads are pending or the relay to the leader is full. Processing is scheduled again when
        // a read finishes or the relay drains.
        if (this.#readsPending >= limits.connectionReadsMax || this.#relay?.isFull) return this.#fallBehind()
        if (!share.mayGoOn()) return this.#host.turns.later(this)
        const body = this.#frames.next()
        if (body === undefined) break
        isFurther = true
        this.#request(body)
      }
    } catch (error) {
      return this.#closeOnError(error)
    }
    this.#host.unfinished.note(this, { size: this.#frames.pendingSize, isAnother: isFurther })
    if (!this.#isBehind || this.#isClosed) return
    this.#isBehind = false
    this.#host.worked(this)
  }

  #fallBehind(): void {
    if (this.#isBehind) return
    this.#isBehind = true
    this.stream.pause()
  }

  /** Resumes reading from the socket, unless received requests still wait to be processed. */
  goOn(): void {
    if (!this.#isBehind) this.stream.resume()
  }

  readBegan(): void {
    this.#readsPending++
  }

  readEnded(): void {
    if (this.#readsPending-- === limits.connectionReadsMax && !this.#isClosed) this.#host.turns.later(this)
  }

  #closeOnError(error: unknown): void {
    if (error instanceof ProtocolError) {
      this.refuse(0, 'malformed', error.detail ?? { field: 'frame', value: '', expected: error.message })
    } else {
      this.#host.defect(error, 'request')
      this.refuse(0, 'internal')
    }
    this.close()
  }

  #request(body: Buffer): void {
    if (this.#relay) return this.#relay.carry(body)
    const request = decodeRequest(body)
    switch (request.kind) {
      case 'ping':
        this.#pongDue = request.nonce
        return this.#wantFlush()
      case 'pong':
        return
      case 'unreadable':
        this.noteRequestId(request.id)
        this.refuse(request.id, request.cause, request.detail)
        if (request.id === 0) this.close()
        return
      default:
        return this.admit(request, body)
    }
  }

  // The following methods write responses and events.

  answer(name: OperationName, id: number, whole: object): void {
    if (this.#isClosed) return
    try {
      // The cast is safe, because the ledger's result for each operation has the shape that the protocol's schema describes.
      encodeOk(this.#writer, name, id, this.visible(whole, name) as never)
    } catch (error) {
      this.#host.defect(error, `answer of ${name}`)
      encodeRefused(this.#writer, id, 'internal')
    }
    this.#wantFlush()
  }

  refuse(id: number, cause: Cause, detail: object = {}): void {
    if (this.#isClosed) return
    try {
      encodeRefused(this.#writer, id, cause, this.visible(detail))
    } catch (error) {
      // The detail of the refusal could not be encoded. Report the bug and send only the cause, which is enough for the
      // client to know the outcome of the request.
      this.#host.defect(error, `detail of ${cause}`)
      encodeRefused(this.#writer, id, cause)
    }
    this.#wantFlush()
  }

  event(event: ServerEventInput): void {
    if (this.#isClosed || this.#relay) return
    try {
      encodeEvent(this.#writer, event)
    } catch (error) {
      this.#host.defect(error, `event ${event.event}`)
      // The event could not be encoded, and without the event the client's state would be wrong. Close the connection,
      // so that the client reconnects and asks again. For a watch event, end only the watch.
      if (event.event !== 'watch') return this.close()
      this.#endWatch(event.watch, event.change.revision)
    }
    this.#wantFlush()
  }

  /**
   * Buffers a mark: a signed position in the Raft log, which the client shows later so that the cluster can detect lost
   * data. The mark is sent in one write with the next response, unless it is the same as the last mark sent.
   */
  sendMark(mark: Uint8Array | undefined): void {
    if (mark === undefined || mark === this.#markSent || this.#isClosed || this.#relay) return
    this.#markSent = mark
    encodeMark(this.#writer, mark)
  }

  /**
   * Ends a watch (a subscription to changes) whose event at `revision` cannot be encoded, because the client must not
   * miss an event unnoticed. The client is told to watch again from the next revision, since this one would fail again.
   */
  #endWatch(watch: number, revision: number): void {
    this.endWatch(watch)
    encodeEvent(this.#writer, { event: 'watchLost', watch, reason: 'internal', oldest: revision + 1 })
  }

  /** Returns the id for a new watch, or undefined if the connection has reached its limit of watches. */
  nextWatch(): number | undefined {
    return this.#watches.size < limits.watchesPerConnectionMax ? ++this.#lastWatch : undefined
  }

  watches(watch: number, started: WatchHandle): void {
    this.#watches.set(watch, started)
  }

  /**
   * Returns true if the send buffer has space for more watch events. If the buffer is full, also records that the
   * connection's paused watches must be resumed after the next write.
   */
  hasRoom(): boolean {
    const hasRoom = this.#writer.size < limits.clientSocketSizeMax
    this.#holdsEvents ||= !hasRoom
    return hasRoom
  }

  /** Stops a watch. Returns false if the connection has no watch with this id. */
  endWatch(watch: number): boolean {
    this.#watches.get(watch)?.stop()
    return this.#watches.delete(watch)
  }

  /**
   * Writes the buffered responses and events to the socket, unless the socket still has too many unsent bytes. A client
   * that falls too far behind in reading is disconnected; its session can be resumed.
   */
  flush(): void {
    this.#flushWanted = false
    if (this.#isClosed || this.stream.backlog > limits.clientSocketSizeMax) return
    this.#write()
    if (this.stream.backlog > limits.clientBacklogSizeMax) return this.close()
    if (!this.#holdsEvents) return
    this.#holdsEvents = false
    this.#clock.endOfTurn(() => {
      for (const { goOn } of this.#watches.values()) goOn()
    })
  }

  /** Writes the buffered responses and events, and closes the connection. */
  close(): void {
    if (this.#isClosed) return
    this.#write()
    this.stream.close()
    this.#onClose()
  }

  #write(): void {
    if (this.#pongDue !== undefined) encodePong(this.#writer, this.#pongDue)
    this.#pongDue = undefined
    if (this.#writer.size > 0) this.stream.write(this.#writer.take())
  }

  #cutOff(): void {
    this.#writer.take()
    this.stream.close()
    this.#onClose()
  }

  #onClose(): void {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#cancelDeadline()
    for (const { stop } of this.#watches.values()) stop()
    this.#watches.clear()
    this.#relay?.close()
    this.#host.closed(this)
  }

  #wantFlush(): void {
    // Disconnect the client if its buffered responses exceed the limit that also applies to slow readers. A few small
    // requests can produce very large responses within one turn of the event loop.
    if (this.#writer.size > limits.clientBacklogSizeMax) return this.#cutOff()
    if (this.#flushWanted) return
    this.#flushWanted = true
    this.#host.wantsFlush(this)
  }
}
