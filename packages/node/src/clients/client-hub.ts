import type { LedgerEvent, Refusal, Result } from '@tranca/ledger'
import { expect, expecting, isRecorded } from '@tranca/messages'
import {
  type AdminRequest,
  type CommandRequest,
  type DecodedRequest,
  encodeRefused,
  eventContents,
  type LocalRequest,
  levelOf,
  type OperationName,
  operations,
  type ReadRequest,
  type RequestOf,
  type ResultOf,
  Writer,
} from '@tranca/protocol'
import type { Logger } from 'pino'
import type { Cancel, Clock } from '../environment/clock.ts'
import { refusalOfTarget } from '../environment/history-target.ts'
import { RareLog } from '../environment/rare-log.ts'
import type { Listener, Transport } from '../environment/transport.ts'
import { limits } from '../limits.ts'
import type { LeaderHint } from '../parts/address-book.ts'
import type { ClientStream } from '../relay/relayed-stream.ts'
import type { Relays } from '../relay/relays.ts'
import type { ClientProposal, Replica } from '../replica/replica.ts'
import type { Access, Principal } from '../security/access.ts'
import type { Forbidden } from '../security/rights.ts'
import { CallWaits } from './call-waits.ts'
import type { ClientServices } from './client-services.ts'
import { Connection, type ConnectionHost } from './connection.ts'
import { seenOf } from './credential-list.ts'
import { deedOf } from './deed.ts'
import { readFor } from './reads.ts'
import { Reception } from './reception.ts'
import { SessionQuota } from './session-quota.ts'
import { Turns } from './turns.ts'
import { Unfinished } from './unfinished.ts'
import type { WatchHub } from './watch-hub.ts'
import { type QuietWatch, WatchProgress } from './watch-progress.ts'
import { withWhereabouts } from './where-from.ts'

/** For those that never become a connection. */
const refusals = new Writer()

/**
 * All client connections of a node: it knows which connection has which session and where answers go, and it
 * answers for a node that does not lead.
 */
export class ClientHub implements ConnectionHost {
  readonly #replica: () => Replica | undefined
  readonly #services: ClientServices
  readonly #watches: WatchHub<LedgerEvent>
  readonly #progress: WatchProgress
  readonly #clock: Clock
  readonly #transport: Transport
  readonly #access: Access
  readonly #relays: Relays
  readonly #reception: Reception
  readonly #logger: Logger
  readonly #rarely: RareLog
  readonly #connectionsMax: number
  readonly #connections = new Set<Connection>()
  readonly #bySession = new Map<number, Connection>()
  readonly turns: Turns<Connection>
  readonly unfinished: Unfinished<Connection>
  readonly #quota = new SessionQuota()
  readonly #callWaits = new CallWaits()
  /** Connections that have not heard of the last change of the leader. */
  readonly #untold = new Set<Connection>()
  /** Marks that were shown while this node did not serve. */
  readonly #unjudged = new Map<Connection, Uint8Array[]>()
  #cancelNews: Cancel | undefined
  #unsent: Connection[] = []
  #status: { readonly atMs: number; readonly value: object } | undefined
  #flushScheduled = false
  /** The members' addresses as told last. */
  #membersTold = ''
  #paused = false
  #listener: Listener | undefined

  constructor(options: {
    /** Undefined as long as the node takes no part. */
    replica: () => Replica | undefined
    services: ClientServices
    watches: WatchHub<LedgerEvent>
    clock: Clock
    transport: Transport
    access: Access
    /** The clients that reach this node and not the leader. */
    relays: Relays
    logger: Logger
    /** Default: as many as there may be. */
    connectionsMax?: number
  }) {
    this.#replica = options.replica
    this.#services = options.services
    this.#watches = options.watches
    this.#progress = new WatchProgress(options.clock)
    this.#clock = options.clock
    this.#connectionsMax = options.connectionsMax ?? limits.connectionsMax
    this.turns = new Turns(options.clock)
    this.unfinished = new Unfinished(options.clock, (connection, field) => {
      connection.refuse(0, 'busy', { field, max: limits.unfinishedSizeMax })
      connection.close()
    })
    this.#transport = options.transport
    this.#access = options.access
    this.#relays = options.relays
    this.#logger = options.logger
    this.#rarely = new RareLog(options.logger, options.clock)
    this.#reception = new Reception({ ...options, rarely: this.#rarely })
  }

  get connectionCount(): number {
    return this.#connections.size
  }

  async listen(address: string): Promise<number> {
    this.#listener = await this.#transport.listen(address, (stream) => this.accept(stream))
    return this.#listener.port
  }

  async close(): Promise<void> {
    this.#cancelNews?.()
    for (const connection of this.#connections) connection.close()
    await this.#listener?.close()
  }

  /** A waiting command has been granted, refused or ended by the ledger. */
  answerWaiting(session: number, id: number, result: Result): void {
    for (const [caller, asked] of this.#callWaits.take(session, id)) {
      this.#answerCommand(caller, asked.operation, asked.id, result)
    }
    const connection = this.#bySession.get(session)
    const operation = connection?.noLongerWaits(id)
    if (connection && operation !== undefined) this.#answerCommand(connection, operation, id, result)
  }

  /** Sessions that the ledger has ended lose their connection's voice. */
  ledgerEvent(event: LedgerEvent): void {
    const { kind } = event
    this.#progress.moved()
    if (kind === 'holding.taken') {
      const { session, value = '', name, owner, reason = '' } = event
      this.#bySession.get(session)?.event({ event: 'taken', session, kind: value, name, owner, reason })
    } else if (kind === 'license.revoked') {
      const { session, owner, token = 0, reason = '' } = event
      this.#bySession.get(session)?.event({ event: 'revoked', session, owner, token, reason })
    } else if (kind === 'session.expired' || kind === 'session.closed' || kind === 'session.ended') {
      this.#quota.closed(event.session)
      const connection = this.#bySession.get(event.session)
      if (!connection || (kind === 'session.ended' && this.#shutOut(connection))) return
      this.#unbind(connection)
      // Whoever closed it has the answer to that, and nobody else speaks for it.
      if (kind === 'session.closed') return
      const reason = kind === 'session.ended' ? event.value || 'ended' : 'expired'
      connection.event({ event: 'sessionLost', session: event.session, reason })
    }
  }

  /**
   * A connection that only stands by hears a moment later about other members: the new leader tells its client first, and
   * until then the election needs the processor.
   *
   * @param isOwn this node has begun to serve, or has ceased to lead
   */
  leaderChanged(isOwn: boolean): void {
    this.#status = undefined
    this.#relays.leaderIs(this.#services.leader()?.node ?? 0)
    const mayWait = (one: Connection) => !isOwn && one.standsBy && !this.#services.isVirtual(one.stream.local)
    for (const connection of this.#connections) {
      if (mayWait(connection)) this.#untold.add(connection)
      else if (connection.principal) this.#tellLeader(connection)
    }
    if (this.#untold.size === 0) return
    this.#cancelNews ??= this.#clock.after(limits.standbyNewsMs, () => {
      this.#cancelNews = undefined
      for (const connection of this.#untold) this.#tellLeader(connection)
    })
  }

  #tellLeader(connection: Connection): void {
    this.#untold.delete(connection)
    this.#reception.tellLeader(connection)
  }

  /** A connection that stands by begins anew, with what the new configuration says about its client. */
  accessChanged(): void {
    for (const connection of this.#connections) if (connection.standsBy) connection.close()
    this.judgeAgain()
  }

  /**
   * The configuration or the cluster's list may refuse others than before: their connections end. When the cluster begins
   * to keep the list, it also learns who uses the sessions that are open already.
   */
  judgeAgain(): void {
    for (const connection of this.#connections) {
      if (!this.#shutOut(connection) && connection.session !== 0)
        this.#noteCredential(connection, connection.session)
    }
    this.#reception.certificates.forget(({ endMs, keyId = '', name, serial = '' }) => {
      return (
        this.#access.whyWithdrawn({ name, role: 'monitor', credential: { serial, keyId, endMs } }) !==
        undefined
      )
    })
  }

  /** Ends a connection whose certificate or token counts no more. The client hears why when it comes back. */
  #shutOut(connection: Connection): boolean {
    const { principal, session, stream } = connection
    const why =
      principal && this.#access.whyWithdrawn(principal, 'via' in stream && stream.principal !== undefined)
    if (why === undefined || connection.isClosed) return false
    const isEnded = why === 'revoked' && session !== 0 && this.namespaceOf(session) === undefined
    if (isEnded) connection.event({ event: 'sessionLost', session, reason: 'revoked' })
    this.#rarely.info(
      'shut out',
      { who: connection.who, why },
      'the credentials of a connection count no more',
    )
    connection.close()
    return true
  }

  /**
   * Tells the ledger with which certificate or token a session is used, so that a revocation finds it.
   *
   * @param sessionKey of a command that opens or resumes it, and that was proposed just now
   */
  #noteCredential({ principal }: Connection, session: number, sessionKey?: Uint8Array): void {
    const replica = this.#replica()
    if (
      principal?.credential === undefined ||
      replica?.ledger.serialOf(session) === principal.credential.serial
    )
      return
    const seen = seenOf(principal, this.#access)
    if (seen) replica?.proposeDuty(sessionKey ? { ...seen, sessionKey } : { ...seen, session })
  }

  /**
   * This node hands leadership over in a moment. With TLS, a connection takes longer than that, so clients make it before.
   * Whoever came by the address that moves with the leader has no other one. Gives the number of those that were told.
   */
  announce(next: LeaderHint): number {
    let told = 0
    for (const connection of this.#bySession.values()) {
      if (this.#services.isVirtual(connection.stream.local)) continue
      connection.event({ event: 'handOver', ...next })
      told++
    }
    return told
  }

  /** To be called when the members may be others than before: those who know only the old ones would be lost with them. */
  membersChanged(): void {
    const members = [...this.#services.memberAddresses()]
    const told = members.join()
    if (told === this.#membersTold) return
    this.#membersTold = told
    for (const connection of this.#connections) {
      if (connection.principal) connection.event({ event: 'members', members })
    }
  }

  /**
   * This node serves no more: what is on its way has an unknown outcome, which only a resume at the
   * next leader can tell. So connections with a session end, and those without one stay.
   */
  stopServing(): void {
    this.#quota.clear()
    // Their callers' requests wait on in the ledger, and are sent again to the next leader.
    for (const [connection, { id }] of this.#callWaits.takeAll()) connection.refuse(id, 'uncertain')
    for (const connection of [...this.#bySession.values()]) connection.close()
  }

  /** End of a turn: sends what has gathered, and lets clients speak again if there is room. */
  flush(): void {
    this.#send()
    if (this.#paused && !this.#replica()?.isFull) {
      this.#paused = false
      this.turns.goOn()
      for (const connection of this.#connections) this.worked(connection)
    }
  }

  #send(): void {
    const unsent = this.#unsent
    this.#unsent = []
    for (const connection of unsent) connection.flush()
  }

  /** The way of every answer: what it means for this node, then to the connection, which sends it with others of its turn. */
  #answer(connection: Connection, operation: OperationName, id: number, result: Result): void {
    if (result.ok) return connection.answer(operation, id, result.value)
    // A revoked client must not think that its session has merely expired.
    if (result.cause === 'sessionUnknown' && this.#shutOut(connection)) return
    if (!connection.isClosed) this.#countDenial(operation, result)
    connection.refuse(id, result.cause, result.detail)
  }

  /** The mark goes first, so a client that has seen the answer can prove it. */
  #answerCommand(connection: Connection, operation: OperationName, id: number, result: Result): void {
    if (connection.keepsMarks) connection.sendMark(this.#services.marks?.mark())
    this.#answer(connection, operation, id, result)
  }

  /** This node has begun to serve. Commands that came earlier still wait, so a lost mark takes effect before them. */
  judgeMarks(): void {
    for (const [{ who }, marks] of this.#unjudged)
      for (const mark of marks) this.#services.marks?.judge(mark, who)
    this.#unjudged.clear()
  }

  #showMark(connection: Connection, id: number, { mark }: RequestOf<'mark.show'>): void {
    if (this.#replica()?.isServing) this.#services.marks?.judge(mark, connection.who)
    else {
      const marks = [...(this.#unjudged.get(connection) ?? []), Uint8Array.from(mark)]
      this.#unjudged.set(connection, marks.slice(-limits.unjudgedMarksMax))
    }
    connection.answer('mark.show', id, {})
  }

  // ConnectionHost

  originOf(connection: Connection): ClientProposal['origin'] {
    return {
      answered: ({ call, id, operation, session }, result) => {
        const { op } = operation as CommandRequest
        if (result === undefined) {
          if (call === undefined) return connection.waits(id, op)
          const waitingId = this.#replica()!.ledger.waitingIdOf(session, call.request)!
          return this.#callWaits.add(session, waitingId, connection, { id, operation: op })
        }
        if (call && this.#replica()!.ledger.isRepeated) connection.event({ event: 'repeated', request: id })
        this.#applied(connection, op, result)
        this.#answerCommand(connection, op, id, result)
      },
      dropped: ({ id }) => connection.refuse(id, 'uncertain'),
    }
  }

  heard(connection: Connection): void {
    if (connection.session !== 0) this.#services.sessionHeard(connection.session)
  }

  wantsFlush(connection: Connection): void {
    this.#unsent.push(connection)
    if (this.#unsent.length >= limits.unsentConnectionsMax) this.#send()
    if (this.#flushScheduled || this.#replica()?.isInTurn) return
    this.#flushScheduled = true
    this.#clock.endOfTurn(() => {
      this.#flushScheduled = false
      this.flush()
    })
  }

  command(connection: Connection, proposal: ClientProposal): void {
    const replica = this.#replica()
    if (replica?.leadership.role !== 'leader') return this.#reception.notLeader(connection, proposal.id)
    const { operation } = proposal
    const needs = levelOf(operation)
    const { level } = replica.ledger
    if (needs > level) {
      connection.holdAcks(proposal.acks)
      return connection.refuse(proposal.id, 'levelTooLow', { needs, level })
    }
    const opens = operation.op === 'session.open' || operation.op === 'session.begin'
    if (opens && !connection.isInstallationSure) {
      const { installation: value } = operation
      if (value !== 'production' && replica.ledger.trustsClientsInstallation) {
        return connection.refuse(proposal.id, 'invalid', {
          field: 'installation',
          value,
          expected: INSTALLATION_EXPECTED,
        })
      }
    }
    if (opens && !this.#quota.begin(connection)) {
      return connection.refuse(proposal.id, 'busy', { field: 'sessions', max: limits.principalSessionsMax })
    }
    const refusal =
      operation.op === 'history.export' ? refusalOfTarget(operation, replica.ledger.level) : undefined
    if (refusal !== undefined) {
      connection.holdAcks(proposal.acks)
      return connection.refuse(proposal.id, refusal.cause, refusal.detail)
    }
    // The history and the lists tell who did it.
    const isCall = proposal.call !== undefined
    if (leavesName.has(operation.op) && (isCall || connection.mustBeNamed())) {
      replica.proposeDuty({ op: 'session.named', session: proposal.session, by: connection.who })
    }
    replica.propose(proposal)
    if (opens) this.#noteCredential(connection, 0, operation.key)
    else if (operation.op === 'session.resume')
      this.#noteCredential(connection, operation.session, operation.key)
    if (replica.isFull && !this.#paused) {
      this.#paused = true
      this.turns.hold()
      for (const each of this.#connections) each.stream.pause()
    }
  }

  call(connection: Connection, key: Uint8Array, proposal: ClientProposal): void {
    const replica = this.#replica()
    // A new leader does not know yet which sessions there are.
    if (!replica?.isServing) return this.#reception.notLeader(connection, proposal.id)
    const { session } = proposal
    const isOpened = replica.ledger.opensSession(session, key)
    if (isOpened === undefined) return connection.refuse(proposal.id, 'sessionUnknown', { session })
    if (!isOpened) return connection.refuse(proposal.id, 'badKey')
    // Before it is proposed: so an expiry that comes later in the log was proposed after it, for good reason.
    this.#services.sessionHeard(session)
    this.#noteCredential(connection, session)
    this.command(connection, proposal)
  }

  read(connection: Connection, id: number, request: ReadRequest): void {
    const replica = this.#replica()
    if (replica?.leadership.role !== 'leader') return this.#reception.notLeader(connection, id)
    if (replica.readsAreFull) return connection.refuse(id, 'busy', { field: 'reads', max: limits.readsMax })
    connection.readBegan()
    replica.read((current) => {
      connection.readEnded()
      if (connection.isClosed) return
      if (!current) return this.#reception.notLeader(connection, id)
      let result: ReturnType<typeof readFor>
      try {
        result = readFor(connection, request, {
          ledger: replica.ledger,
          access: this.#access,
          wallMs: this.#clock.wallMs(),
        })
      } catch (error) {
        this.defect(error, `read ${request.op}`)
        return connection.refuse(id, 'internal')
      }
      if ('forbidden' in result) return connection.forbid(id, request.op, result.forbidden)
      const told = withWhereabouts(request, result, (session) => this.#bySession.get(session))
      this.#answer(connection, request.op, id, told)
      this.#services.readsServed(1)
    })
  }

  admin(connection: Connection, id: number, request: AdminRequest): void {
    connection.adminBegan()
    const done = () => {
      // Administrators look at what they have just done.
      this.#status = undefined
      if (connection.adminEnded()) this.#reception.tellLeader(connection)
    }
    const asked = this.#services.admin(request, connection.who, connection.isAdmin)
    this.#later(connection, id, request.op, asked, done)
    const what = deedOf(request)
    if (what === undefined) return
    const by = connection.who
    // What it fails with is told by the answer.
    asked.then(
      (result) =>
        this.#logger.info(
          { by, ...what, ...(!result.ok && { refused: result.cause }) },
          'an administrator asked',
        ),
      () => {},
    )
  }

  #later(
    connection: Connection,
    id: number,
    op: OperationName,
    asked: Promise<Result>,
    done: () => void = () => undefined,
  ): void {
    asked.then(
      (result) => {
        this.#answer(connection, op, id, result)
        done()
      },
      (error: unknown) => {
        this.defect(error, `administrator's ${op}`)
        connection.refuse(id, 'internal')
        done()
      },
    )
  }

  local(connection: Connection, id: number, request: LocalRequest): void {
    switch (request.op) {
      case 'hello':
        return this.#reception.hello(connection, id, request)
      case 'status':
        return connection.answer('status', id, { status: this.#statusNow() })
      case 'health':
        return connection.answer('health', id, { health: this.#services.health() })
      case 'node.examine':
        this.#later(connection, id, request.op, this.#services.examine())
        return
      case 'node.certificates': {
        const clients = this.#reception.certificates.list()
        const certificates = { ...this.#services.ownCertificates(), clients }
        return connection.answer(request.op, id, { certificates })
      }
      case 'node.alarms':
        return connection.answer(request.op, id, this.#services.alarms(request))
      case 'backup.read':
        this.#later(connection, id, request.op, this.#readBackup(connection, request))
        return
      case 'history.note': {
        const noted = this.#services.history?.take(request, connection)
        if (noted === undefined) return connection.refuse(id, 'internal')
        return this.#later(connection, id, request.op, noted)
      }
      case 'mark.show':
        return this.#showMark(connection, id, request)
      case 'watch.start':
        return this.#startWatch(connection, id, request)
      case 'watch.stop':
        return this.#stopWatch(connection, id, request)
    }
  }

  async #readBackup({ who }: Connection, request: RequestOf<'backup.read'>): Promise<Result> {
    const result = await this.#services.backup(request)
    if (result.ok && request.backup === '') this.#services.history?.backupRead(who)
    return result
  }

  /** Many ask at a time; it is made for all of them once in a while. */
  #statusNow(): object {
    const nowMs = this.#clock.nowMs()
    if (this.#status === undefined || nowMs - this.#status.atMs >= limits.statusAgeMs)
      this.#status = { atMs: nowMs, value: this.#services.status() }
    return this.#status.value
  }

  worked(connection: Connection): void {
    if (!this.#paused) connection.goOn()
  }

  #applied(connection: Connection, operation: OperationName, result: Result): void {
    if (operation === 'session.open' || operation === 'session.begin') this.#quota.end(connection)
    if (!result.ok) return
    if (operation === 'session.begin') {
      const { session, ttlMs, minLifeMs } = result.value as ResultOf<'session.begin'>
      this.#services.sessionOpened({ session, generation: 1, ttlMs, minLifeMs })
      this.#quota.opened(connection, session)
    }
    if (operation === 'session.open' || operation === 'session.resume') {
      const value = result.value as ResultOf<'session.open' | 'session.resume'>
      this.#services.sessionOpened(value)
      this.#quota.opened(connection, value.session)
      if (!connection.isClosed) this.#bind(connection, value)
    }
  }

  #countDenial(operation: OperationName, { cause, detail }: Refusal): void {
    const isLicense = operation === 'license.checkout' || operation === 'license.lease'
    // A bundle may fail for other parts; only licenses say what was tried.
    if (isLicense || (operation === 'bundle' && 'tried' in detail))
      this.#services.licenseDenied(cause, detail.installation === 'homologation')
  }

  defect(error: unknown, where: string): void {
    this.#services.defect()
    this.#rarely.error(`defect ${where}`, { err: error, where }, 'a defect was caught; the node continues')
  }

  closed(connection: Connection): void {
    this.turns.forget(connection)
    this.unfinished.forget(connection)
    this.#callWaits.forget(connection)
    this.#reception.certificates.closed(connection)
    this.#connections.delete(connection)
    this.#unjudged.delete(connection)
    this.#untold.delete(connection)
    if (this.#bySession.get(connection.session) === connection) this.#bySession.delete(connection.session)
  }

  #bind(connection: Connection, one: { session: number; generation: number }): void {
    const before = this.#bySession.get(one.session)
    if (before && before !== connection) {
      before.event({ event: 'sessionLost', session: one.session, reason: 'resumed' })
      before.close()
    }
    connection.bind({ ...one, namespace: this.namespaceOf(one.session) ?? '' })
    this.#bySession.set(one.session, connection)
    this.#services.sessionConnected?.(one.session, connection.stream)
  }

  #unbind(connection: Connection): void {
    if (this.#bySession.get(connection.session) === connection) this.#bySession.delete(connection.session)
    connection.unbind()
  }

  namespaceOf(session: number): string | undefined {
    const view = this.#replica()?.ledger.query({ op: 'session.get', session })
    return view?.ok ? view.value.namespace : undefined
  }

  mayUse(principal: Principal, namespace: string): boolean {
    return this.#access.mayUse(principal, namespace)
  }

  forbiddenName(principal: Principal, operation: DecodedRequest['operation']): string | undefined {
    return this.#access.forbiddenName(principal, operation)
  }

  forbade({ who }: Connection, op: OperationName, forbidden: Forbidden): void {
    this.#services.history?.forbade(who, op, forbidden)
  }

  accept(stream: ClientStream): void {
    const max = this.#connectionsMax
    // One that is relayed takes two of the system's descriptors.
    if (this.#connections.size + this.#relays.count >= max) {
      this.#rarely.warn('full', { remote: stream.remote, max }, 'too many connections')
      encodeRefused(refusals, 0, 'busy', { field: 'connections', max })
      stream.write(refusals.take())
      return stream.close()
    }
    const connection = new Connection(stream, this, this.#clock)
    this.#connections.add(connection)
    if (this.#paused) stream.pause()
  }

  #startWatch(connection: Connection, id: number, request: RequestOf<'watch.start'>): void {
    const { fromRevision, kinds } = request
    // It would never get an event. Beside a known kind, an unknown one may be that of a newer member.
    if (kinds.length > 0 && !kinds.some((kind) => Object.hasOwn(eventContents, kind))) {
      const expected = expect('anyOf', { options: Object.keys(eventContents) })
      return connection.refuse(id, 'invalid', { field: 'kinds', value: kinds[0], ...expecting(expected) })
    }
    const afterRevision = fromRevision === undefined ? undefined : fromRevision - 1
    if (afterRevision !== undefined && afterRevision > this.#watches.latest) {
      return this.#startAhead(connection, id, { ...request, afterRevision })
    }
    const watch = connection.nextWatch()
    if (watch === undefined) return connection.refuse(id, 'busy', { max: limits.watchesPerConnectionMax })
    const revision = afterRevision ?? this.#watches.latest
    const deliver = (event: LedgerEvent) => {
      // The right was taken away since: the client comes back, and hears why it gets nothing.
      if (!this.mayUse(connection.principal!, event.namespace)) return connection.close()
      if (!this.#access.mayHear(connection.principal!, event)) return true
      quiet.knownRevision = event.revision
      connection.event({ event: 'watch', watch, change: event })
      return connection.hasRoom()
    }
    // The client comes back with the last revision that it has seen: another member may have what was skipped here.
    const started = this.#watches.start(request, afterRevision, deliver, () => connection.close())
    if (!started.ok) return connection.refuse(id, 'compacted', { oldest: started.oldest })
    const quiet: QuietWatch = {
      knownRevision: revision,
      reached: started.reached,
      send: (reached) => connection.event({ event: 'watchProgress', watch, revision: reached }),
    }
    if (request.progress) this.#progress.add(quiet)
    const goOn = () => {
      started.goOn()
      this.#progress.moved()
    }
    const stop = () => {
      started.stop()
      this.#progress.remove(quiet)
    }
    connection.watches(watch, { ...started, goOn, stop })
    // The answer goes first, so that the client knows the number that the events carry.
    connection.answer('watch.start', id, { watch, revision })
    goOn()
  }

  /** The client has seen more than this node has. That may be: a leader makes sure that it is one before it denies it. */
  #startAhead(
    connection: Connection,
    id: number,
    request: RequestOf<'watch.start'> & { readonly afterRevision: number },
  ): void {
    const replica = this.#replica()
    if (replica?.leadership.role !== 'leader') return this.#reception.notLeader(connection, id)
    replica.read((current) => {
      if (connection.isClosed) return
      const { latest } = this.#watches
      if (!current) this.#reception.notLeader(connection, id)
      else if (request.afterRevision > latest) connection.refuse(id, 'futureRevision', { latest })
      else this.#startWatch(connection, id, request)
    })
  }

  #stopWatch(connection: Connection, id: number, request: RequestOf<'watch.stop'>): void {
    const { watch } = request
    if (connection.endWatch(watch)) connection.answer('watch.stop', id, {})
    else connection.refuse(id, 'unknownWatch', { watch })
  }
}

/** Who gave the command is kept for people: the name of the program alone says too little. */
const leavesName: ReadonlySet<OperationName> = new Set([
  ...Object.values(operations)
    .filter(isRecorded)
    .map(({ name }) => name),
  'license.metric',
])

const INSTALLATION_EXPECTED =
  'production: the key divides its units, so the vendor (namespaces in the key) or access.installations must say who is not'
