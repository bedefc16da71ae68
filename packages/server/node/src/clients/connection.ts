import { expect, expecting, formatActor } from '@tranca/messages'
import {
  type AdminRequest,
  type Cause,
  type DecodedRequest,
  decodeRequest,
  encodeEvent,
  encodeFirstReleaseOk,
  encodeOk,
  encodePong,
  encodeRefused,
  FrameReader,
  type LocalRequest,
  type OperationName,
  operations,
  ProtocolError,
  type ReadRequest,
  type RequestOf,
  type ServerEventInput,
  Writer,
  limits as wireLimits,
  withAcks,
} from '@tranca/protocol'
import { encodeMark } from '@tranca/protocol/internal'
import type { Cancel, Clock } from '../environment/clock.ts'
import { limits } from '../limits.ts'
import type { Relay } from '../relay/relay.ts'
import type { ClientStream } from '../relay/relayed-stream.ts'
import { openCall } from '../replica/opened-call.ts'
import type { ClientProposal } from '../replica/replica.ts'
import type { Access, Principal } from '../security/access.ts'
import { type Forbidden, forbiddenIn, type Ownerships } from '../security/forbidden.ts'
import { ALL, type Restriction } from '../security/rights.ts'
import { missingRole } from '../security/roles.ts'
import { bindSessionKey, boundKey, withoutKey } from '../security/session-key.ts'
import { visible } from '../security/visible.ts'
import { type Vouched, viaOf } from '../security/vouched.ts'
import type { Share, Turns, Worker } from './turns.ts'
import type { PartialFrames } from './unfinished.ts'
import type { WatchHandle } from './watch-hub.ts'

/**
 * The functions that a client connection needs from the hub that manages all connections. The connection passes each
 * request to the hub, the hub handles the request, and the connection writes the response.
 */
export interface ConnectionHost {
  readonly access: Pick<Access, 'rights'>
  readonly turns: Turns<Connection>
  readonly unfinished: PartialFrames<Connection>
  /** Returns the callbacks that receive the outcome of each command that this connection proposes. */
  originOf(connection: Connection): ClientProposal['origin']
  command(connection: Connection, proposal: ClientProposal): void
  /**
   * Proposes a command of a session that is not bound to any connection.
   *
   * @param key the session's secret key, in the form that the ledger stores
   */
  call(connection: Connection, key: Uint8Array, proposal: ClientProposal): void
  read(connection: Connection, id: number, request: ReadRequest): void
  admin(connection: Connection, id: number, request: AdminRequest): void
  local(connection: Connection, id: number, request: LocalRequest): void
  /** Called when a request was refused because the client lacks the required role or rights. */
  forbade(connection: Connection, op: OperationName, forbidden: Forbidden): void
  /**
   * Returns the ledger's lookup of which namespace or tenant owns an item, for access checks. Returns undefined while
   * the starting node does not yet take part in the cluster.
   */
  ownerships(): Ownerships | undefined
  /** Called when bytes arrive on a connection. Any traffic keeps the connection's session alive. */
  heard(connection: Connection): void
  /** Asks the hub to send the connection's buffered output at the end of this turn of the event loop. */
  wantsFlush(connection: Connection): void
  /**
   * Reports a bug that occurred while a request was read, executed or answered. The bug ends one request or one
   * connection, never the process.
   */
  defect(error: unknown, where: string): void
  /**
   * Called when the connection has processed all requests that it had received, so that reading from its socket may
   * resume.
   */
  worked(connection: Connection): void
  closed(connection: Connection): void
}

/** The largest size in bytes of one acknowledged request id, encoded as MessagePack. */
const ACK_SIZE_MAX = 9

type SessionRequest = RequestOf<'session.open' | 'session.resume'>

/**
 * One client connection. It decodes request frames, and sends responses and events with one write for each turn of the
 * event loop.
 */
export class Connection implements Worker {
  /**
   * True if the client is the library of the product's first release, which expects some responses in an older format.
   */
  isOfFirstRelease = false
  /**
   * True if the client stores marks (signed records of how far the cluster has come), so that the node sends them with
   * responses.
   */
  keepsMarks = false
  /** True if the client can handle the response to a request that names the same lock twice. */
  mayRepeatLocks = false
  /**
   * True if the client has presented a mark (a signed record of a cluster's progress) that was issued by a copy of this
   * cluster.
   */
  isFromCopy = false
  readonly stream: ClientStream
  #markSent: Uint8Array | undefined
  #session = 0
  #generation = 0
  /**
   * The request id and session key of the `session.open` or `session.resume` that ties this connection to a session. A
   * connection carries only one session at a time.
   */
  #binding: { readonly id: number; readonly key: Uint8Array } | undefined
  /**
   * The largest request id that the client may acknowledge: the largest id received on this connection. After a resume
   * there is no limit, because any id may have been used on an earlier connection.
   */
  #idMax = 0
  /**
   * The request ids whose responses the client has acknowledged, so that the ledger can delete these stored responses.
   * The acknowledgments arrived in requests that are not written to the Raft log, such as reads, and the next command
   * carries them into the log.
   */
  #heldAcks: number[] = []
  #namespace = ''
  #principal: Principal | undefined
  /**
   * The relay that forwards all frames of this client to the leader, which answers instead of this node. Undefined if
   * the connection is not relayed.
   */
  #relay: Relay | undefined
  /** True if the client's credentials were refused. Further input from the client is ignored. */
  #isDenied = false
  #who = ''
  #vouched: Vouched | undefined
  #software = ''
  /** True once the identity of the client that uses the session has been reported to the ledger. */
  #isNamed = false
  /** The namespaces that the client's credential may use, as last reported to the ledger. */
  #namedRights: readonly string[] | undefined
  #hasSentRequest = false
  #adminPending = 0
  /**
   * True while the notification of a leader change is held back, because the client still waits for the response to an
   * administrative request.
   */
  #isLeaderChangePending = false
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
  /** The operation names of the session's commands that wait in the ledger (for a lock, for example), by request id. */
  readonly #waiting = new Map<number, OperationName>()
  readonly #host: ConnectionHost
  readonly #origin: ClientProposal['origin']
  readonly #frames = new FrameReader({ frameSizeMax: limits.helloSizeMax })
  readonly #writer = new Writer()
  #flushWanted = false
  /** The nonce of the latest ping that has not been answered yet. Earlier pings need no pong. */
  #pongDue: number | undefined

  constructor(stream: ClientStream, host: ConnectionHost, clock: Pick<Clock, 'after' | 'endOfTurn'>) {
    this.stream = stream
    this.#clock = clock
    this.#host = host
    this.#origin = host.originOf(this)
    this.#cancelDeadline = clock.after(limits.helloTimeoutMs, () => {
      if (this.#principal === undefined) this.close()
    })
    stream.onData = (chunk) => this.#receive(chunk)
    stream.onClose = () => this.#onClose()
    stream.onDrain = () => {
      this.#relay?.clientDrained()
      this.flush()
    }
  }

  /** The id of the session that is bound to this connection, or 0 if none is. */
  get session(): number {
    return this.#session
  }

  /** The namespace of the connection's session. It is the default for reads that name no namespace. */
  get namespace(): string {
    return this.#namespace
  }

  /** The authenticated identity of the client, or undefined until its `hello` request has been accepted. */
  get principal(): Principal | undefined {
    return this.#principal
  }

  /**
   * The limits on the namespaces and names that the client may access. Undefined if the client may use and see
   * everything.
   */
  get restriction(): Restriction | undefined {
    return this.#principal && this.#host.access.rights.restrictionOf(this.#principal)
  }

  /**
   * A human-readable description of the client: its authenticated name, the program name that it reports, and its
   * address.
   */
  get who(): string {
    return this.#who
  }

  /**
   * The name and address of the directly connected client, such as an HTTP gateway. The audit trail records it when
   * that client acts on behalf of other users. Undefined if a cluster member acts on their behalf.
   */
  get via(): string | undefined {
    return this.#vouched ? this.#vouched.via : viaOf(this.#principal?.name ?? '', this.stream.remote)
  }

  get address(): string {
    return this.stream.remote
  }

  /** The name and version of the client library, as the client reports them. */
  get software(): string {
    return this.#software
  }

  get isAdmin(): boolean {
    return this.#principal?.role === 'admin'
  }

  /**
   * True if the client's installation type (such as production or test) can be trusted: the client is an administrator,
   * or the configuration sets its type.
   */
  get isInstallationSure(): boolean {
    return this.isAdmin || this.#principal?.installation !== undefined
  }

  get isClosed(): boolean {
    return this.#isClosed
  }

  /**
   * True for a standby connection: the client has sent only `hello`, and keeps the connection open in case this node
   * becomes the leader.
   */
  get standsBy(): boolean {
    return this.#principal !== undefined && !this.#hasSentRequest && this.#relay === undefined
  }

  /**
   * Marks the client as authenticated. Stores its identity, cancels the timeout for `hello`, and allows frames of full
   * size.
   */
  welcome(principal: Principal, client: string, software = '', vouched?: Vouched): void {
    this.#software = software
    this.#principal = principal
    this.#vouched = vouched
    const from = vouched?.from ?? this.stream.remote
    this.#who = formatActor({ who: principal.name, program: client, from, via: vouched?.via })
    this.#cancelDeadline()
    this.#frames.frameSizeMax = wireLimits.frameSizeMax
  }

  /**
   * Sets the relay through which the leader answers this client. Pass undefined if the leader could not be reached, so
   * that this node answers.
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

  /** Binds this connection to a session, so that the following commands belong to that session. */
  bind(one: { readonly session: number; readonly generation: number; readonly namespace: string }): void {
    this.#session = one.session
    this.#generation = one.generation
    this.#namespace = one.namespace
    this.#isNamed = false
  }

  /**
   * Returns true if the client's identity must be reported to the ledger, and records it as reported. The result is
   * true once for each session, and again when the client's rights change.
   */
  mustBeNamed(rights: readonly string[] | undefined): boolean {
    const isFirst = !this.#isNamed || rights !== this.#namedRights
    this.#namedRights = rights
    this.#isNamed = true
    return isFirst
  }

  /**
   * Detaches the connection from its session, which has ended or moved to another connection. The connection can then
   * carry another session.
   */
  unbind(): void {
    this.#session = 0
    this.#generation = 0
    this.#binding = undefined
    this.#heldAcks = []
  }

  /**
   * Records that an administrative request has started. This connection is not notified of a leader change until the
   * request is answered.
   */
  adminBegan(): void {
    this.#adminPending++
  }

  /**
   * Records that an administrative request has been answered. Returns true if a held-back notification of a leader
   * change must be sent now.
   */
  adminEnded(): boolean {
    return --this.#adminPending === 0 && this.#isLeaderChangePending
  }

  /**
   * Returns true if the client may be notified of a leader change now. A notified client disconnects, so the
   * notification is held back while the client waits for the response to an administrative request.
   */
  mayHearOfLeader(): boolean {
    this.#isLeaderChangePending = this.#adminPending > 0
    return !this.#isLeaderChangePending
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
   * Stores acknowledgments of responses until the next command can carry them into the Raft log. Used when the request
   * that brought them is not written to the log. They are dropped if more would be stored than a session can have
   * responses.
   */
  holdAcks(acks: readonly number[]): void {
    if (acks.length === 0 || this.#session === 0) return
    if (this.#heldAcks.length + acks.length <= wireLimits.acksMax)
      this.#heldAcks = this.#heldAcks.concat(acks)
  }

  /**
   * Records that a command of the session waits in the ledger (for a lock, for example), and will be answered later.
   */
  waits(id: number, operation: OperationName): void {
    this.#waiting.set(id, operation)
  }

  /**
   * Removes the waiting command with this request id, and returns its operation name. Returns undefined if no command
   * with this id waits on this connection.
   */
  noLongerWaits(id: number): OperationName | undefined {
    const operation = this.#waiting.get(id)
    this.#waiting.delete(id)
    return operation
  }

  /**
   * Filters a value down to the data that this client's rights allow it to see. The value is the result of the
   * operation `name`, or the detail of a refusal if `name` is absent.
   */
  visible<T extends object>(value: T, name?: OperationName): T {
    const { restriction } = this
    if (restriction === undefined) return value
    const namespaceOf = (session: number) => this.#host.ownerships()?.namespaceOf(session)
    return visible(value, name && operations[name].result.fields, (ownership) =>
      restriction.maySee(ownership, namespaceOf),
    )
  }

  answer(name: OperationName, id: number, whole: object): void {
    if (this.#isClosed) return
    try {
      const value = this.visible(whole, name)
      // Encode the response in the format of the client's release. The cast in the `else` branch is safe, because the
      // ledger's result for each operation has the shape that the protocol's schema describes.
      if (this.isOfFirstRelease) encodeFirstReleaseOk(this.#writer, name, id, value)
      else encodeOk(this.#writer, name, id, value as never)
    } catch (error) {
      this.#host.defect(error, `answer of ${name}`)
      encodeRefused(this.#writer, id, 'internal')
    }
    this.#wantFlush()
  }

  refuse(id: number, cause: Cause, detail: object = {}): void {
    if (this.#isClosed) return
    if (id === this.#binding?.id && this.#session === 0) this.#binding = undefined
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
   * Buffers a mark (the signed record of how far the cluster has come), so that it is sent in one write with the next
   * response. Skips a mark that equals the last one sent.
   */
  sendMark(mark: Uint8Array | undefined): void {
    if (mark === undefined || mark === this.#markSent || this.#isClosed || this.#relay) return
    this.#markSent = mark
    encodeMark(this.#writer, mark)
  }

  /**
   * Ends a watch because its event at `revision` cannot be encoded, and skipping the event would leave a gap. The
   * client is notified that a new watch must begin after that event, which would otherwise fail again.
   */
  #endWatch(watch: number, revision: number): void {
    this.endWatch(watch)
    encodeEvent(this.#writer, { event: 'watchLost', watch, reason: 'internal', oldest: revision + 1 })
  }

  /** Resumes reading from the socket, unless received requests still wait to be processed. */
  goOn(): void {
    if (!this.#isBehind) this.stream.resume()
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
        this.#noteRequestId(request.id)
        this.refuse(request.id, request.cause, request.detail)
        if (request.id === 0) this.close()
        return
      default:
        return this.#admit(request, body)
    }
  }

  /**
   * Validates a request, checks it against the client's role and rights, and dispatches it. Every request passes this
   * one access check.
   */
  #admit(request: DecodedRequest, body: Buffer): void {
    const { acks, id, operation } = request
    const unseen = this.#firstInvalidAck(acks)
    this.#noteRequestId(id)
    if (this.#principal === undefined && operation.op !== 'hello') {
      this.refuse(id, 'helloFirst')
      return this.close()
    }
    this.#hasSentRequest ||= operation.op !== 'hello'
    if (unseen !== undefined) {
      const detail = { field: 'acks', value: unseen, ...expecting(expect('earlierIds')) }
      return this.refuse(id, 'malformed', detail)
    }
    const forbidden = this.#forbiddenIn(operation)
    if (forbidden === undefined) return this.#dispatch(request, body)
    this.holdAcks(acks)
    this.#forbid(id, operation.op, forbidden)
  }

  /**
   * Refuses a request because the client lacks the required role or rights, and reports the refusal to the audit trail.
   */
  #forbid(id: number, op: OperationName, forbidden: Forbidden): void {
    const { role } = this.#principal!
    this.refuse(id, 'denied', {
      role,
      needs: role,
      ...forbidden,
      ...('isHidden' in forbidden && { namespace: ALL }),
    })
    this.#host.forbade(this, op, forbidden)
  }

  /**
   * Returns the reason why the client's role or rights forbid an operation, or undefined if the operation is allowed.
   *
   * @param session the target session, if the operation is the command inside a `session.call`
   */
  #forbiddenIn(operation: DecodedRequest['operation'], session?: number): Forbidden | undefined {
    const needs = this.#principal && missingRole(this.#principal.role, operation.op)
    if (needs !== undefined) return { needs }
    const { restriction } = this
    if (restriction === undefined) return undefined
    const ledger = this.#host.ownerships()
    if (session === undefined) return forbiddenIn(operation, restriction, this, ledger)
    const namespace = ledger?.namespaceOf(session)
    // An unknown session has no namespace to check. Skipping the check is safe, because a call for an unknown session
    // is refused later, before it is proposed.
    return namespace === undefined
      ? undefined
      : forbiddenIn(operation, restriction, { session, namespace }, ledger)
  }

  /**
   * Records that a request id was received, so that the client may acknowledge the response to it from now on. Refused
   * requests count too, because a refusal is also a response.
   */
  #noteRequestId(id: number): void {
    if (id > this.#idMax) this.#idMax = id
  }

  /**
   * Returns the first acknowledged id that is larger than every request id received so far, or undefined if all
   * acknowledgments are valid.
   */
  #firstInvalidAck(acks: readonly number[]): number | undefined {
    for (let at = 0; at < acks.length; at++) if (acks[at]! > this.#idMax) return acks[at]
    return undefined
  }

  #dispatch(request: DecodedRequest, bytes: Buffer): void {
    const { acks, id } = request
    if (request.kind !== 'command') this.holdAcks(acks)
    switch (request.kind) {
      case 'command': {
        const { operation } = request
        if (operation.op === 'session.open' || operation.op === 'session.resume') {
          return this.#sessionCommand({ id, acks, operation }, bytes)
        }
        if (operation.op === 'session.begin') return this.#begin({ id, acks, operation }, bytes)
        if (operation.op === 'session.call') return this.#call(id, operation)
        if (this.#session === 0) return this.refuse(id, 'noSession')
        return this.#host.command(this, {
          kind: 'client',
          session: this.#session,
          generation: this.#generation,
          id,
          ...(this.#heldAcks.length === 0 ? { acks, bytes } : this.#withHeldAcks(acks, bytes)),
          body: request.body,
          operation,
          origin: this.#origin,
        })
      }
      case 'read':
        return this.#host.read(this, id, request.operation)
      case 'admin':
        return this.#host.admin(this, id, request.operation)
      case 'local':
        return this.#host.local(this, id, request.operation)
    }
  }

  /**
   * Adds saved acknowledgments of responses, which came with earlier requests, to a command. Acknowledgments that would
   * exceed the size limit wait for the next command, because every node must be able to decode the stored command.
   */
  #withHeldAcks(acks: readonly number[], bytes: Buffer): Pick<ClientProposal, 'acks' | 'bytes'> {
    const room = Math.floor((wireLimits.frameSizeMax - bytes.length) / ACK_SIZE_MAX) - 1
    const taken = this.#heldAcks.splice(0, Math.max(0, Math.min(room, wireLimits.acksMax - acks.length)))
    if (taken.length === 0) return { acks, bytes }
    const all = acks.concat(taken)
    return { acks: all, bytes: withAcks(bytes, all) }
  }

  /**
   * Proposes `session.begin`, which opens a session that is not bound to any connection. This connection therefore
   * stays free for other sessions.
   */
  #begin(
    request: Pick<ClientProposal, 'id' | 'acks'> & { readonly operation: RequestOf<'session.begin'> },
    bytes: Buffer,
  ): void {
    const bound = bindSessionKey(request, bytes, this.#principal!)
    const { id, acks } = request
    this.#host.command(this, {
      kind: 'client',
      session: 0,
      generation: 0,
      id,
      acks,
      body: 0,
      ...bound,
      origin: this.#origin,
    })
  }

  #call(id: number, request: RequestOf<'session.call'>): void {
    const opened = openCall(request)
    if (!('call' in opened)) return this.refuse(id, 'invalid', opened)
    const { name, role } = this.#principal!
    // Check the client's role and rights also for the command inside the `session.call`.
    const forbidden = this.#forbiddenIn(opened.operation, request.session)
    if (forbidden !== undefined) return this.#forbid(id, opened.operation.op, forbidden)
    this.#host.call(this, boundKey(request.key, { name, role }), {
      kind: 'client',
      session: request.session,
      generation: 0,
      id,
      acks: [],
      ...opened,
      bytes: withoutKey(request),
      origin: this.#origin,
    })
  }

  /**
   * Proposes `session.open` or `session.resume`. These commands belong to no session yet, and decide which session this
   * connection carries.
   */
  #sessionCommand(
    request: Pick<ClientProposal, 'id' | 'acks'> & { readonly operation: SessionRequest },
    body: Buffer,
  ): void {
    const { key } = request.operation
    if (this.#binding !== undefined && Buffer.compare(this.#binding.key, key) !== 0) {
      return this.refuse(request.id, 'sessionBound', { session: this.#session })
    }
    if (request.operation.op === 'session.resume') this.#idMax = Number.MAX_SAFE_INTEGER
    else if (this.#binding === undefined) this.#idMax = request.id
    this.#binding = { id: request.id, key: Uint8Array.from(key) }
    const { operation, bytes } = bindSessionKey(request, body, this.#principal!)
    const { id, acks } = request
    this.#host.command(this, {
      kind: 'client',
      session: 0,
      generation: 0,
      id,
      acks,
      body: 0,
      operation,
      bytes,
      origin: this.#origin,
    })
  }
}
