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
import type { Unfinished } from './unfinished.ts'
import type { Started } from './watch-hub.ts'

/**
 * The functions that a connection needs from its hub. Requests go up and answers come down: the hub decides
 * about a request, and the connection writes the answer.
 */
export interface ConnectionHost {
  readonly access: Pick<Access, 'rights'>
  readonly turns: Turns<Connection>
  readonly unfinished: Unfinished<Connection>
  /** Who hears what became of this connection's commands. */
  originOf(connection: Connection): ClientProposal['origin']
  command(connection: Connection, proposal: ClientProposal): void
  /** A command of a session that belongs to no connection. `key`: as the ledger has it. */
  call(connection: Connection, key: Uint8Array, proposal: ClientProposal): void
  read(connection: Connection, id: number, request: ReadRequest): void
  admin(connection: Connection, id: number, request: AdminRequest): void
  local(connection: Connection, id: number, request: LocalRequest): void
  /** A request was refused for the client's role or rights. */
  forbade(connection: Connection, op: OperationName, forbidden: Forbidden): void
  /** Undefined as long as the node takes no part. */
  ownerships(): Ownerships | undefined
  /** Bytes have arrived: the session behind them lives. */
  heard(connection: Connection): void
  /** There is something to send at the end of this turn. */
  wantsFlush(connection: Connection): void
  /** A bug: something could not be read, done or written. It ends one request or connection, never the process. */
  defect(error: unknown, where: string): void
  /** All that had arrived is worked off: it may be read on. */
  worked(connection: Connection): void
  closed(connection: Connection): void
}

/** Of one id as MessagePack. */
const ACK_SIZE_MAX = 9

type SessionRequest = RequestOf<'session.open' | 'session.resume'>

/** One client connection: frames in, answers and events out, in one write a turn. */
export class Connection implements Worker {
  /** Its client reads some answers in an earlier form. */
  isOfFirstRelease = false
  /** Its client keeps the marks of the cluster. */
  keepsMarks = false
  /** Its client can read the answer to a request that names a lock twice. */
  mayRepeatLocks = false
  /** Its client has shown the mark of a copy of this cluster. */
  isFromCopy = false
  readonly stream: ClientStream
  #markSent: Uint8Array | undefined
  #session = 0
  #generation = 0
  /** The open or resume that says for which session this connection speaks: it carries one. */
  #binding: { readonly id: number; readonly key: Uint8Array } | undefined
  /** Largest id that came here, or might have come before the session was resumed here. */
  #idMax = 0
  /** Acknowledged in requests that come into no log: the next command carries them. */
  #heldAcks: number[] = []
  #namespace = ''
  #principal: Principal | undefined
  /** Carries all that comes to the leader, which answers in place of this node. */
  #relay: Relay | undefined
  /** Its credentials were not good: nothing more is read from it. */
  #isDenied = false
  #who = ''
  #vouched: Vouched | undefined
  #software = ''
  /** The ledger knows who speaks for the session. */
  #isNamed = false
  /** The namespaces of its credential, as the ledger knows them. */
  #namedRights: readonly string[] | undefined
  #hasAsked = false
  #adminPending = 0
  /** There is another leader, and the client has not been told yet. */
  #holdsNews = false
  /** Reads that have no answer yet. Beyond a bound the next requests wait until there are fewer. */
  #readsPending = 0
  /** Requests have arrived whose turn has not come: nothing more is read meanwhile. */
  #isBehind = false
  readonly #watches = new Map<number, Started>()
  /** A watch has more to tell than there was room for. */
  #holdsEvents = false
  #lastWatch = 0
  readonly #clock: Pick<Clock, 'after' | 'endOfTurn'>
  readonly #cancelDeadline: Cancel
  #isClosed = false
  /** Commands of the session that wait in the ledger, by id. */
  readonly #waiting = new Map<number, OperationName>()
  readonly #host: ConnectionHost
  readonly #origin: ClientProposal['origin']
  readonly #frames = new FrameReader({ frameSizeMax: limits.helloSizeMax })
  readonly #writer = new Writer()
  #flushWanted = false
  /** The last ping that has no pong yet; those before it need none. */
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

  /** 0: neither opened nor resumed here. */
  get session(): number {
    return this.#session
  }

  /** The session's: where reads look that name none. */
  get namespace(): string {
    return this.#namespace
  }

  /** Who speaks here; known since hello was answered. */
  get principal(): Principal | undefined {
    return this.#principal
  }

  /** Undefined: it may use and see everything. */
  get restriction(): Restriction | undefined {
    return this.#principal && this.#host.access.rights.restrictionOf(this.#principal)
  }

  /** For people: by its credentials, by its own word, and from where. */
  get who(): string {
    return this.#who
  }

  /** Who answers for what this connection says about others; undefined: a member. */
  get via(): string | undefined {
    return this.#vouched ? this.#vouched.via : viaOf(this.#principal?.name ?? '', this.stream.remote)
  }

  get address(): string {
    return this.stream.remote
  }

  /** Library and version, by its own word. */
  get software(): string {
    return this.#software
  }

  get isAdmin(): boolean {
    return this.#principal?.role === 'admin'
  }

  /** Its word about its installation type is enough, or the configuration says it. */
  get isInstallationSure(): boolean {
    return this.isAdmin || this.#principal?.installation !== undefined
  }

  get isClosed(): boolean {
    return this.#isClosed
  }

  /** It has only said who it is: it stands by until this node leads. */
  get standsBy(): boolean {
    return this.#principal !== undefined && !this.#hasAsked && this.#relay === undefined
  }

  /** It has said who it is, so that it may say more. */
  welcome(principal: Principal, client: string, software = '', vouched?: Vouched): void {
    this.#software = software
    this.#principal = principal
    this.#vouched = vouched
    const from = vouched?.from ?? this.stream.remote
    this.#who = formatActor({ who: principal.name, program: client, from, via: vouched?.via })
    this.#cancelDeadline()
    this.#frames.frameSizeMax = wireLimits.frameSizeMax
  }

  /** The leader answers from now on; undefined: it could not be reached, so this node does. */
  relayBy(relay: Relay | undefined): void {
    this.#relay = relay
  }

  /** The relay takes more. */
  relayDrained(): void {
    if (this.#isBehind && !this.#isClosed) this.#host.turns.later(this)
  }

  deny(): void {
    this.#isDenied = true
  }

  /** It speaks for this session from now on. */
  bind(one: { readonly session: number; readonly generation: number; readonly namespace: string }): void {
    this.#session = one.session
    this.#generation = one.generation
    this.#namespace = one.namespace
    this.#isNamed = false
  }

  /** Once for each session: the ledger has not heard yet who speaks here. Again when the rights change. */
  mustBeNamed(rights: readonly string[] | undefined): boolean {
    const isFirst = !this.#isNamed || rights !== this.#namedRights
    this.#namedRights = rights
    this.#isNamed = true
    return isFirst
  }

  /** The session has ended, or speaks elsewhere: another one may come. */
  unbind(): void {
    this.#session = 0
    this.#generation = 0
    this.#binding = undefined
    this.#heldAcks = []
  }

  /** An administrator's request is on its way: until it is answered, news of the leader waits. */
  adminBegan(): void {
    this.#adminPending++
  }

  /** True if there is news to tell now. */
  adminEnded(): boolean {
    return --this.#adminPending === 0 && this.#holdsNews
  }

  /** A client leaves when it hears of another leader: not before it has the answer that it waits for. */
  mayHearOfLeader(): boolean {
    this.#holdsNews = this.#adminPending > 0
    return !this.#holdsNews
  }

  /** The number under which a watch is to begin; undefined: there are as many as there may be. */
  nextWatch(): number | undefined {
    return this.#watches.size < limits.watchesPerConnectionMax ? ++this.#lastWatch : undefined
  }

  watches(watch: number, started: Started): void {
    this.#watches.set(watch, started)
  }

  /** Whether a watch may tell more now. If not, all watches go on after the next write. */
  hasRoom(): boolean {
    const hasRoom = this.#writer.size < limits.clientSocketSizeMax
    this.#holdsEvents ||= !hasRoom
    return hasRoom
  }

  /** False: there is no such watch. */
  endWatch(watch: number): boolean {
    this.#watches.get(watch)?.stop()
    return this.#watches.delete(watch)
  }

  /**
   * Acknowledged in a request that comes into no log: the next command carries them. More than a session can have answers
   * are not held: they can be of no use.
   */
  holdAcks(acks: readonly number[]): void {
    if (acks.length === 0 || this.#session === 0) return
    if (this.#heldAcks.length + acks.length <= wireLimits.acksMax)
      this.#heldAcks = this.#heldAcks.concat(acks)
  }

  /** A command of the session waits in the ledger: its answer comes later. */
  waits(id: number, operation: OperationName): void {
    this.#waiting.set(id, operation)
  }

  /** Which command waited under this id; undefined: none that was asked on this connection. */
  noLongerWaits(id: number): OperationName | undefined {
    const operation = this.#waiting.get(id)
    this.#waiting.delete(id)
    return operation
  }

  /** What this client may see of the result of an operation, or else of the detail of a refusal. */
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
      // The ledger's values and the schemas describe the same shapes; the names tie them together.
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
      // The cause says what became of the request, also without its detail.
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
      // What the client believes would be wrong without it; it asks anew when it comes back.
      if (event.event !== 'watch') return this.close()
      this.#endWatch(event.watch, event.change.revision)
    }
    this.#wantFlush()
  }

  /** Sends the mark in one write with the answer that follows, unless it is the one that was sent last. */
  sendMark(mark: Uint8Array | undefined): void {
    if (mark === undefined || mark === this.#markSent || this.#isClosed || this.#relay) return
    this.#markSent = mark
    encodeMark(this.#writer, mark)
  }

  /** The event of this revision cannot be sent: the watch would have a hole, and one from here on the same. */
  #endWatch(watch: number, revision: number): void {
    this.endWatch(watch)
    encodeEvent(this.#writer, { event: 'watchLost', watch, reason: 'internal', oldest: revision + 1 })
  }

  /** What had to wait may be read on, unless its turn has not come. */
  goOn(): void {
    if (!this.#isBehind) this.stream.resume()
  }

  /** Sends what has gathered. A client that does not read is cut off; its session can be resumed. */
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

  /** Sends what has gathered and ends the connection. */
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
    // Few bytes may ask for many: what one turn answers is bounded like what a slow reader leaves.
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
      return this.#broken(error)
    }
    if (this.#isBehind || this.#host.turns.arrived(this) || this.#isClosed) return
    this.#isBehind = true
    this.stream.pause()
  }

  /** Requests in the order of their arrival, as far as this turn's share goes. */
  work(share: Share): void {
    let isFurther = false
    try {
      for (;;) {
        if (this.#isClosed || this.#isDenied) return
        // The one that answers the last of them calls again.
        if (this.#readsPending >= limits.connectionReadsMax || this.#relay?.isFull) return this.#fallBehind()
        if (!share.mayGoOn()) return this.#host.turns.later(this)
        const body = this.#frames.next()
        if (body === undefined) break
        isFurther = true
        this.#request(body)
      }
    } catch (error) {
      return this.#broken(error)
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

  #broken(error: unknown): void {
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
        this.#came(request.id)
        this.refuse(request.id, request.cause, request.detail)
        if (request.id === 0) this.close()
        return
      default:
        return this.#admit(request, body)
    }
  }

  /** The one place where a request meets the role of whoever asks. */
  #admit(request: DecodedRequest, body: Buffer): void {
    const { acks, id, operation } = request
    const unseen = this.#unseenIn(acks)
    this.#came(id)
    if (this.#principal === undefined && operation.op !== 'hello') {
      this.refuse(id, 'helloFirst')
      return this.close()
    }
    this.#hasAsked ||= operation.op !== 'hello'
    if (unseen !== undefined) {
      const detail = { field: 'acks', value: unseen, ...expecting(expect('earlierIds')) }
      return this.refuse(id, 'malformed', detail)
    }
    const forbidden = this.#forbiddenIn(operation)
    if (forbidden === undefined) return this.#dispatch(request, body)
    this.holdAcks(acks)
    this.#forbid(id, operation.op, forbidden)
  }

  /** Refuses a request for the client's role or rights, and tells the audit trail. */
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

  /** @param session of a `session.call`, for the command in it */
  #forbiddenIn(operation: DecodedRequest['operation'], session?: number): Forbidden | undefined {
    const needs = this.#principal && missingRole(this.#principal.role, operation.op)
    if (needs !== undefined) return { needs }
    const { restriction } = this
    if (restriction === undefined) return undefined
    const ledger = this.#host.ownerships()
    if (session === undefined) return forbiddenIn(operation, restriction, this, ledger)
    const namespace = ledger?.namespaceOf(session)
    // A call for an unknown session is refused before it is proposed.
    return namespace === undefined
      ? undefined
      : forbiddenIn(operation, restriction, { session, namespace }, ledger)
  }

  /** Every request is answered, be it with a refusal: from now on its id may be acknowledged. */
  #came(id: number): void {
    if (id > this.#idMax) this.#idMax = id
  }

  /** One that no request had yet. */
  #unseenIn(acks: readonly number[]): number | undefined {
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

  /** What is stored must be readable on every node: acks that would make the request too large wait for the next one. */
  #withHeldAcks(acks: readonly number[], bytes: Buffer): Pick<ClientProposal, 'acks' | 'bytes'> {
    const room = Math.floor((wireLimits.frameSizeMax - bytes.length) / ACK_SIZE_MAX) - 1
    const taken = this.#heldAcks.splice(0, Math.max(0, Math.min(room, wireLimits.acksMax - acks.length)))
    if (taken.length === 0) return { acks, bytes }
    const all = acks.concat(taken)
    return { acks: all, bytes: withAcks(bytes, all) }
  }

  /** A session that belongs to no connection, so this one stays free for others. */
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
    // The role and the rights count for what is in it, too.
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

  /** A command that belongs to no session yet, and decides which one this connection speaks for. */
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
