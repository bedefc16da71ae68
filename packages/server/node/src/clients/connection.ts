import { expect, expecting, formatActor } from '@tranca/messages'
import {
  type AdminRequest,
  type Cause,
  type DecodedRequest,
  isOutdatedLibrary,
  type LocalRequest,
  type OperationName,
  operations,
  type ReadRequest,
  type RequestOf,
  limits as wireLimits,
  withAcks,
} from '@tranca/protocol'
import type { Clock } from '../environment/clock.ts'
import type { ClientStream } from '../relay/relayed-stream.ts'
import { openCall } from '../replica/opened-call.ts'
import type { ClientProposal } from '../replica/replica.ts'
import type { Access, Principal } from '../security/access.ts'
import type { Forbidden, Ownerships } from '../security/forbidden.ts'
import type { Restriction } from '../security/rights.ts'
import { bindSessionKey, boundKey, withoutKey } from '../security/session-key.ts'
import { visible } from '../security/visible.ts'
import { type Vouched, viaOf } from '../security/vouched.ts'
import { FramedConnection, type FrameHost } from './framed-connection.ts'
import { forbid, forbiddenFor } from './request-rights.ts'

/**
 * The functions that a client connection needs from the hub that manages all connections. The connection passes each
 * request to the hub, the hub handles the request, and the connection writes the response.
 */
export interface ConnectionHost extends FrameHost {
  readonly access: Pick<Access, 'rights'>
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
}

/** The largest size in bytes of one acknowledged request id, encoded as MessagePack. */
const ACK_SIZE_MAX = 9

type SessionRequest = RequestOf<'session.open' | 'session.resume'>

/**
 * One client connection. It stores the client's identity and session, and passes each permitted request to the hub.
 * The base class reads and writes the frames.
 */
export class Connection extends FramedConnection {
  /**
   * True if the client stores marks (signed records of how far the cluster has come), so that the node sends them with
   * responses.
   */
  keepsMarks = false
  /**
   * True if the client has presented a mark (a signed record of a cluster's progress) that was issued by a copy of this
   * cluster.
   */
  isFromCopy = false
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
  #who = ''
  #vouched: Vouched | undefined
  #software = ''
  /** True if the client is one of our libraries, of a release that this member does not serve. */
  #isOutdated = false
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
  /** The operation names of the session's commands that wait in the ledger (for a lock, for example), by request id. */
  readonly #waiting = new Map<number, OperationName>()
  readonly #host: ConnectionHost
  readonly #origin: ClientProposal['origin']

  constructor(stream: ClientStream, host: ConnectionHost, clock: Pick<Clock, 'after' | 'endOfTurn'>) {
    super(stream, host, clock)
    this.#host = host
    this.#origin = host.originOf(this)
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

  /**
   * True for a standby connection: the client has sent only `hello`, and keeps the connection open in case this node
   * becomes the leader.
   */
  get standsBy(): boolean {
    return this.#principal !== undefined && !this.#hasSentRequest && !this.isRelayed
  }

  /**
   * Marks the client as authenticated. Stores its identity, cancels the timeout for `hello`, and allows frames of full
   * size.
   */
  welcome(principal: Principal, client: string, software = '', vouched?: Vouched): void {
    this.#software = software
    this.#isOutdated = isOutdatedLibrary(software)
    this.#principal = principal
    this.#vouched = vouched
    const from = vouched?.from ?? this.stream.remote
    this.#who = formatActor({ who: principal.name, program: client, from, via: vouched?.via })
    this.liftHelloLimits()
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
    const namespaceOf = (session: number) => this.#host.ownerships()?.sessions.namespaceOf(session)
    return visible(value, name && operations[name].result.fields, (ownership) =>
      restriction.maySee(ownership, namespaceOf),
    )
  }

  /**
   * Sends an error response to the request `id`. If that request was `session.open` or `session.resume`, the connection
   * stays without a session, and the client may try again.
   */
  override refuse(id: number, cause: Cause, detail?: object): void {
    if (id === this.#binding?.id && this.#session === 0) this.#binding = undefined
    super.refuse(id, cause, detail)
  }

  /**
   * Validates a request, checks it against the client's role and rights, and dispatches it. Every request passes this
   * one access check.
   */
  protected admit(request: DecodedRequest, body: Buffer): void {
    const { acks, id, operation } = request
    const unseen = this.#firstInvalidAck(acks)
    this.noteRequestId(id)
    if (this.#principal === undefined && operation.op !== 'hello') {
      this.refuse(id, 'helloFirst')
      return this.close()
    }
    this.#hasSentRequest ||= operation.op !== 'hello'
    if (unseen !== undefined) {
      const detail = { field: 'acks', value: unseen, ...expecting(expect('earlierIds')) }
      return this.refuse(id, 'malformed', detail)
    }
    // An outdated library gets the refusal for each request. It would take a refused `hello` for an outage.
    if (this.#isOutdated) {
      const detail = { field: 'software', value: this.#software, ...expecting(expect('newerLibrary')) }
      return this.refuse(id, 'invalid', detail)
    }
    const forbidden = forbiddenFor(this, this.#host, operation)
    if (forbidden === undefined) return this.#dispatch(request, body)
    this.holdAcks(acks)
    forbid(this, this.#host, id, operation.op, forbidden)
  }

  /**
   * Records that a request id was received, so that the client may acknowledge the response to it from now on. Refused
   * requests count too, because a refusal is also a response.
   */
  protected noteRequestId(id: number): void {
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
    const forbidden = forbiddenFor(this, this.#host, opened.operation, request.session)
    if (forbidden !== undefined) return forbid(this, this.#host, id, opened.operation.op, forbidden)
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
