import { EventEmitter, setMaxListeners } from 'node:events'
import { limits, nodeCauses, type ServerEvent } from '@tranca/protocol'
import { bounded } from './bounded.ts'
import { callTrouble, withoutPastWait } from './call-options.ts'
import type { Caller, CallOptions } from './caller.ts'
import { Confirmations } from './confirmations.ts'
import type { HandleOf } from './database/drivers.ts'
import { Numbers, type NumbersOptions } from './database/numbers.ts'
import { Deadline } from './deadline.ts'
import {
  AbortedError,
  BadAnswerError,
  ClosedError,
  DeadlineError,
  InvalidRequestError,
  type LossReason,
  QueueFullError,
  RefusedError,
  SessionLostError,
  TrancaError,
} from './errors.ts'
import { Farewell } from './farewell.ts'
import { GivingBack } from './giving-back.ts'
import { Holdings } from './holding/holdings.ts'
import { IdleResume } from './idle-resume.ts'
import { LeaderSearch } from './leader-search.ts'
import { type Answer, hintOf, type LeaderHint, type Link } from './link.ts'
import { needing } from './needing.ts'
import {
  type AnyOperation,
  type AnyRequest,
  checkEncodable,
  type OperationName,
  operationNamed,
  type RequestOf,
  type ResultOf,
} from './operations.ts'
import { resolveSessionOptions, type SessionOptions, type SessionSettings } from './options.ts'
import { Owner } from './owner.ts'
import { RequestTable } from './request-table.ts'
import { Pending, type Settle, unheard } from './requests.ts'
import type { SessionEvents, SessionStatus, Taken } from './session-events.ts'
import { endsOthers, isForSessions } from './session-operations.ts'
import { traced } from './tracing.ts'
import { givesBack, isFinal, mayWait, undoOf } from './undo.ts'
import { KeepRunning, unrefClock, unrefTransport } from './unref.ts'

const REVOKED = "an administrator has revoked this client's certificate or token"

/**
 * The session of one client process. It keeps itself alive, follows the leader, and makes sure that every request is
 * executed once and answered once, over any number of broken connections.
 *
 * After a broken connection, the session is resumed on a new one and names all outstanding requests. They are then sent
 * again, in order, under their old numbers. The cluster executes those that it has not executed, and repeats the
 * answers of the others.
 */
export class Session extends EventEmitter<SessionEvents> implements Caller {
  readonly namespace: string
  /** @internal */
  readonly confirmations: Confirmations
  readonly #settings: SessionSettings
  readonly #search: LeaderSearch
  readonly #idleResume: IdleResume
  readonly #key: Uint8Array
  readonly #opened: Promise<void>
  readonly #openedSettle: Settle
  readonly #abort = new AbortController()
  readonly #holdings: Holdings
  readonly #keepRunning: KeepRunning | undefined
  readonly #outstanding = new RequestTable()
  readonly #givingBack: GivingBack
  #status: SessionStatus = 'opening'
  #deadline: Deadline | undefined
  #session = 0
  #generation = 0
  /** The connection to which the session is bound: requests leave at once. */
  #bound: Link | undefined
  /** The open or resume that is in progress. */
  #binding: { readonly id: number; readonly sentMs: number; readonly operation: AnyOperation } | undefined
  #takeovers = 0
  #isProofAsked = false
  #end: Error | undefined
  #closing: Promise<void> | undefined
  #isClosing = false
  #farewell: Farewell | undefined

  /** Begins to open a session; requests may be made at once and wait for it. */
  constructor(options: SessionOptions) {
    super()
    // Each `numbers`, and any work of the program, may listen for the end.
    setMaxListeners(Number.POSITIVE_INFINITY, this.#abort.signal)
    const given = resolveSessionOptions(options)
    const settings = options.unref
      ? { ...given, clock: unrefClock(given.clock), transport: unrefTransport(given.transport) }
      : given
    this.#keepRunning = options.unref ? new KeepRunning(given.clock) : undefined
    this.#holdings = new Holdings({
      clock: settings.clock,
      signal: this.#abort.signal,
      queuedMax: settings.limits.outstandingMax,
      isGuaranteed: () => this.remainingMs > 0,
      ask: (held) => this.#own({ op: 'session.get', session: this.#session, held }),
    })
    this.confirmations = new Confirmations({
      clock: settings.clock,
      call: (request, options, finish) => this.#call(request, options, finish),
      within: (promise, what, options) => this.within(promise, what, options),
      keep: (work) => void this.#kept(work),
    })
    this.#settings = settings
    this.namespace = settings.namespace
    this.#key = Uint8Array.from(settings.random.bytes(limits.sessionKeySize))
    this.#givingBack = new GivingBack({
      atOnceMax: settings.limits.givingBackMax,
      send: (request) => this.#kept(this.#own(request)),
      onFailure: (error, { owner, grant }) => {
        // The end of the session has released everything, and has reported it.
        if (error instanceof TrancaError && this.#end === undefined && !this.#isClosing) {
          this.#tell('unreturned', error, { owner, grant })
        }
      },
    })
    let settle: Settle | undefined
    this.#opened = new Promise((resolve, reject) => {
      settle = { resolve: resolve as Settle['resolve'], reject }
    })
    this.#openedSettle = settle!
    this.#opened.catch(() => undefined)
    this.#idleResume = new IdleResume(settings, (link) => this.#bind(link))
    this.#search = new LeaderSearch(
      {
        onLeader: (link) =>
          this.#outstanding.size > 0 ? this.#bind(link) : this.#idleResume.begin(link, this.remainingMs),
        onLeaderGone: (error) => this.#unbind(error),
        onAnswer: (link, answer) => this.#onAnswer(link, answer),
        onEvent: (event) => this.#onEvent(event),
        onDenied: (refusal) => this.#onDenied(refusal),
        operationOf: (id) => {
          if (this.#binding?.id === id) return this.#binding.operation
          return this.#bound === undefined ? undefined : this.#outstanding.get(id)?.operation
        },
        isWaiting: () => this.#binding !== undefined || this.#outstanding.size > 0,
        isBound: () => false,
        isIdle: () => this.#status === 'uncertain' && this.#outstanding.size === 0,
      },
      { ...settings, keepAliveMs: Number.POSITIVE_INFINITY },
    )
    this.#search.start()
  }

  get status(): SessionStatus {
    return this.#status
  }

  /** The session's number in the cluster; 0 before it is open. */
  get id(): number {
    return this.#session
  }

  /** How often the session was bound to a connection. */
  get generation(): number {
    return this.#generation
  }

  /** Node and address of the last known leader. */
  get leader(): LeaderHint | undefined {
    return this.#search.leaderHint
  }

  /** How long the session is still guaranteed if the cluster sends nothing more. 0 after a sleep, until it has answered. */
  get remainingMs(): number {
    if (this.#status === 'ended') return 0
    return this.#deadline?.remainingMs ?? 0
  }

  /** For a {@link Caller} that wraps this session. */
  get holdings(): Holdings {
    return this.#holdings
  }

  /** Number of requests without an answer. */
  get outstandingCount(): number {
    return this.#outstanding.size
  }

  /** Fires when the session is lost or closed; its reason is the error. */
  get signal(): AbortSignal {
    return this.#abort.signal
  }

  /**
   * Resolves when the session is open.
   *
   * @throws RefusedError, DeadlineError if no leader was found in time, AbortedError
   */
  async opened(options: CallOptions = {}): Promise<this> {
    try {
      await this.within(this.#opened, 'session.open', options)
    } catch (error) {
      if (!(error instanceof DeadlineError) || error.detail.deadlineMs !== options.deadlineMs) throw error
      throw new DeadlineError(
        'session.open',
        options.deadlineMs ?? 0,
        this.#describe(),
        this.#search.reports(),
      )
    }
    return this
  }

  /** A user or thread inside the session. */
  owner(name: string): Owner {
    return new Owner(this, name)
  }

  /**
   * Gapless numbers that commit together with the rows of the application's database. Call it once for each database. It
   * creates the table `tranca_numbers` there, and settles the numbers of lost processes while this session lives.
   *
   * @param pool of pg, mysql2, mssql or oracledb; a Knex; a Sequelize. For any other driver: `{ query, onError }`.
   */
  numbers<Pool extends object>(
    pool: NumbersOptions | Pool,
    options?: Pick<NumbersOptions, 'onError'>,
  ): Promise<Numbers<HandleOf<Pool>>> {
    const { clock, random } = this.#settings
    return Numbers.open({ caller: this, clock, random }, pool, options)
  }

  /**
   * Sends any operation of the protocol. The session owns the request object until the answer: do not change it.
   *
   * @throws RefusedError with the cause as `code`
   * @throws InvalidRequestError, QueueFullError: nothing was sent
   * @throws AbortedError, DeadlineError: a grant is given back; another command may have been executed
   * @throws SessionLostError, ClosedError
   */
  request<N extends OperationName>(request: RequestOf<N>, options: CallOptions = {}): Promise<ResultOf<N>> {
    return this.call(request, options, (result) => {
      if (request.op === 'lock.release') {
        this.#holdings.released(request as RequestOf<'lock.release'>, result as ResultOf<'lock.release'>)
      }
      return result
    })
  }

  call<N extends OperationName>(request: RequestOf<N>, options: CallOptions): Promise<ResultOf<N>>
  call<N extends OperationName, T>(
    request: RequestOf<N>,
    options: CallOptions,
    finish: (result: ResultOf<N>) => T,
  ): Promise<T>
  call(request: AnyRequest, options: CallOptions, finish?: (result: never) => unknown): Promise<unknown> {
    if (this.confirmations.concerns(request)) return this.confirmations.call(request, options, finish)
    return this.#call(request, options, finish)
  }

  #call(request: AnyRequest, options: CallOptions, finish?: (result: never) => unknown): Promise<unknown> {
    const { signal } = options
    const { outstandingMax: most } = this.#settings.limits
    const outstandingMax = givesBack.has(request.op) ? Math.ceil(1.5 * most) : most
    // After a long pause of the process, the timer may not have run yet.
    if (this.#deadline?.isOverAt(this.#settings.clock.now())) this.#loseByDeadline()
    if (this.#end !== undefined) return Promise.reject(needing(request.op, this.#end))
    if (this.#isClosing) return Promise.reject(new ClosedError('the session is being closed'))
    const trouble = callTrouble(request.op, options)
    if (trouble !== undefined) return Promise.reject(trouble)
    if (signal?.aborted) return Promise.reject(new AbortedError(request.op, signal.reason))
    if (this.#outstanding.size >= outstandingMax + this.confirmations.size) {
      return Promise.reject(new QueueFullError(request.op, outstandingMax))
    }
    const answer = new Promise((resolve, reject) => {
      const settle = traced(this.#settings.tracer, request.op, { resolve, reject })
      const pending = this.#add(withoutPastWait(request), settle, finish)
      if (pending === undefined) return
      if (signal !== undefined || options.deadlineMs !== undefined) {
        pending.watch(options, this.#settings.clock, this.#onGiveUp, this.#describe)
      }
    })
    return this.#kept(answer)
  }

  /** Waits for a promise no longer than the options say. */
  within<T>(promise: Promise<T>, what: string, options: CallOptions): Promise<T> {
    return this.#kept(bounded(promise, what, options, this.#settings.clock, this.#describe))
  }

  /** With `unref`, the process runs on while the program waits for this. */
  #kept<T>(promise: Promise<T>): Promise<T> {
    return this.#keepRunning?.during(promise) ?? promise
  }

  /** @deprecated Use {@link holdings}. */
  follow(
    owner: string,
    grant: { readonly grant: number; readonly token: number },
  ): { readonly signal: AbortSignal } {
    return this.#holdings.add({ kind: 'license', owner, keys: [grant.grant], token: grant.token })
  }

  giveBack(request: RequestOf<'license.checkin'>): Promise<ResultOf<'license.checkin'>> {
    return this.#givingBack.add(request)
  }

  /** A request of the client itself: it does not count in the limit of requests. */
  #own<N extends OperationName>(request: RequestOf<N>): Promise<ResultOf<N>> {
    if (this.#end !== undefined) return Promise.reject(this.#end)
    if (this.#isClosing) return Promise.reject(new ClosedError('the session is being closed'))
    return new Promise((resolve, reject) => {
      this.#add(
        request as unknown as AnyRequest,
        { resolve: resolve as Settle['resolve'], reject },
        undefined,
      )
    })
  }

  /**
   * Ends the session and releases everything that it holds. Requests without an answer fail with ClosedError. If the
   * cluster cannot be reached within `deadlineMs` (default 5 s), it ends the session itself when the TTL is over.
   */
  close(options: CallOptions = {}): Promise<void> {
    this.#closing ??= this.#close(options)
    return this.#closing
  }

  async #close(options: CallOptions): Promise<void> {
    this.#farewell?.stop()
    if (this.#end !== undefined) return
    this.confirmations.flush()
    this.#isClosing = true
    const error = new ClosedError('the session was closed')
    this.#holdings.end(error)
    const told = new Promise<void>((resolve, reject) => {
      // A session that was never opened at the cluster has nothing to release there.
      if (this.#status === 'opening' && this.#binding === undefined) resolve()
      else
        this.#add({ op: 'session.close' }, { resolve: () => resolve(this.#finish(error)), reject }, undefined)
    })
    const deadlineMs = options.deadlineMs ?? this.#settings.closeTimeoutMs
    await this.within(told, 'session.close', { ...options, deadlineMs }).catch(() => undefined)
    this.#finish(error)
  }

  /** Adds a request to the table and sends it if there is a connection; `undefined` if it was refused. */
  #add(
    request: AnyRequest,
    settle: Settle,
    finish: ((result: never) => unknown) | undefined,
  ): Pending | undefined {
    const operation = operationNamed(request.op)
    if (operation === undefined) {
      settle.reject(new TrancaError('unknownOperation', `there is no operation ${String(request.op)}`))
      return undefined
    }
    if (!isForSessions(operation)) {
      if (request.op !== 'session.close' || !this.#isClosing) {
        settle.reject(new InvalidRequestError(request.op, 'it is not an operation within a session'))
        return undefined
      }
    }
    const pending = new Pending(this.#outstanding.nextId(), operation, request, settle, finish)
    try {
      if (this.#bound === undefined) checkEncodable(request)
      else this.#send(this.#bound, pending)
    } catch (error) {
      pending.reject(error as Error)
      return undefined
    }
    this.#outstanding.add(pending)
    if (this.#bound === undefined) this.#idleResume.hurry()
    return pending
  }

  #send(link: Link, pending: Pending): void {
    pending.sentMs = link.send(pending.id, this.#outstanding.acks, pending.request)
    this.#outstanding.dropAcks()
    if (pending.firstSent === undefined) {
      pending.firstSent = { atMs: pending.sentMs, epoch: this.#holdings.epoch }
      // Not now: a listener that sends a request would come between two steps of ours.
      if (endsOthers.has(pending.request.op)) {
        this.#settings.clock.defer(() => this.#holdings.givesUp(pending.request))
      }
    }
    this.#search.touch(pending.sentMs)
  }

  /** If the caller has changed a request so that it cannot be sent, only that request fails. */
  #sendAgain(link: Link, pending: Pending): void {
    try {
      this.#send(link, pending)
    } catch (error) {
      this.#outstanding.remove(pending)
      pending.reject(error as Error)
    }
  }

  readonly #describe = (): string => (this.#bound === undefined ? this.#search.describe() : '')

  readonly #onGiveUp = (pending: Pending, error: Error): void => this.#giveUp(pending, error)

  /** The caller goes away. What was already sent stays in the table, so that a grant on its way can be released. */
  #giveUp(pending: Pending, error: Error): void {
    if (pending.abandoned || (pending.sentMs >= 0 && isFinal(pending.request))) return
    pending.abandoned = true
    pending.reject(error)
    if (pending.sentMs < 0) {
      this.#outstanding.remove(pending)
      return
    }
    if (pending.operation.kind !== 'command') this.#outstanding.remove(pending)
    else if (mayWait(pending.request)) {
      this.#add({ op: 'request.cancel', request: pending.id }, unheard, undefined)
    }
  }

  #bind(link: Link): void {
    const opening = this.#session === 0
    const { namespace, client, installation, ttlMs, lockDelayMs, codesMax } = this.#settings
    const key = this.#key
    const request: AnyRequest = opening
      ? { op: 'session.open', key, namespace, client, installation, ttlMs, lockDelayMs, codesMax }
      : { op: 'session.resume', session: this.#session, key, outstanding: this.#outstanding.sentCommandIds() }
    const id = link.nextId()
    const sentMs = link.send(id, [], request)
    // The cluster drops every answer that is not named here, so older acknowledgments are no longer needed.
    if (!opening) this.#outstanding.dropAcks()
    this.#binding = { id, sentMs, operation: operationNamed(request.op)! }
    this.#search.touch(sentMs)
  }

  #unbind(error: Error): void {
    this.#idleResume.cancel()
    this.#bound = undefined
    this.#binding = undefined
    if (this.#status !== 'live') return
    this.#status = 'uncertain'
    this.#tell('uncertain', error)
  }

  #onAnswer(link: Link, answer: Answer): void {
    // An answer that comes too late is ignored, whatever it grants.
    if (this.#deadline?.isOverAt(link.heardMs)) {
      this.#loseByDeadline()
      return
    }
    if (this.#binding !== undefined) {
      if (answer.id === this.#binding.id) this.#onBindAnswer(link, answer, this.#binding.sentMs)
      return
    }
    const pending = this.#outstanding.get(answer.id)
    if (pending === undefined || link !== this.#bound) return
    if (answer.kind === 'refused') {
      this.#onRefusal(link, pending, answer)
      return
    }
    this.#answered(pending)
    this.#deadline?.prove(pending.sentMs)
    this.#holdings.done(pending.request, pending.firstSent)
    if (answer.kind === 'unreadable') pending.reject(new BadAnswerError(pending.request.op, answer.detail))
    else if (pending.abandoned) this.#undo(pending, answer.value)
    else pending.resolve(answer.value)
  }

  #answered(pending: Pending): void {
    this.#outstanding.answered(pending)
    this.#takeovers = 0
  }

  /**
   * Asks the cluster whether it still has the session, if there was no request for a long time. This is a read and not
   * a ping: a deposed leader that does not know it answers pings but no reads. A later leader counts the TTL from the
   * moment when it took over.
   */
  #askForProof(): void {
    if (this.#bound === undefined || this.#isProofAsked) return
    this.#isProofAsked = true
    const done = () => {
      this.#isProofAsked = false
    }
    this.#add({ op: 'session.get', session: this.#session }, { resolve: done, reject: done }, undefined)
  }

  #undo(pending: Pending, result: unknown): void {
    if (this.#isClosing) return
    for (const undo of undoOf(pending.request, result)) this.#add(undo, unheard, undefined)
  }

  #onRefusal(link: Link, pending: Pending, answer: Refusal): void {
    switch (answer.cause) {
      case 'notLeader':
      case 'noLeader':
      case 'uncertain':
      case 'draining':
        // It stays in the table. Send nothing more here: a later request must not overtake it.
        this.#search.depose(link, hintOf(answer.detail.leader))
        return
      case 'noSession':
        this.#search.renew(link, 'the node does not know the session of this connection')
        return
      case 'staleGeneration':
        this.#onTakenOver(link)
        return
      case 'sessionUnknown':
        this.#onUnknown()
        return
      case 'staleRequest':
        if (this.#maybeReissue(link, pending)) return
        break
      default:
    }
    this.#answered(pending)
    if (!Object.hasOwn(nodeCauses, answer.cause)) this.#deadline?.prove(pending.sentMs)
    pending.reject(new RefusedError(pending.request.op, answer.cause, answer.detail))
    this.#holdings.refused(pending.request, answer.cause)
  }

  /**
   * The cluster has not executed this request and has kept no place for it, but it has executed a later one. If it had
   * executed this one, it would have kept the answer, because every resume named it as outstanding. So it may be sent
   * again under a new number.
   */
  #maybeReissue(link: Link, pending: Pending): boolean {
    if (pending.reissues >= this.#settings.limits.reissuesMax) return false
    this.#outstanding.remove(pending)
    if (pending.abandoned) return true
    pending.reissues++
    pending.id = this.#outstanding.nextId()
    this.#outstanding.add(pending)
    this.#sendAgain(link, pending)
    return true
  }

  #onUnknown(): void {
    // Closed already, and only the answer was lost.
    if (this.#isClosing) this.#finish(new ClosedError('the session was closed'))
    else this.#lose('expired', 'the cluster has no such session any more')
  }

  #onTakenOver(link: Link): void {
    if (++this.#takeovers > this.#settings.limits.takeoversMax) {
      this.#lose('takenOver', 'another connection keeps taking this session over')
    } else this.#search.renew(link, 'another connection took the session over')
  }

  #onBindAnswer(link: Link, answer: Answer, sentMs: number): void {
    if (answer.kind === 'refused') {
      this.#onBindRefusal(link, answer)
      return
    }
    if (answer.kind === 'unreadable') {
      this.#search.renew(link, 'the answer to open or resume cannot be read')
      return
    }
    const opening = this.#session === 0
    const result = answer.value as ResultOf<'session.open'>
    this.#binding = undefined
    this.#bound = link
    this.#session = result.session
    this.#generation = result.generation
    this.#status = 'live'
    if (this.#deadline === undefined) this.#startDeadline(sentMs, result.ttlMs)
    else this.#deadline.prove(sentMs)
    if (!opening) this.#holdings.resumed()
    for (const pending of this.#outstanding.all()) this.#sendAgain(link, pending)
    this.#search.settle()
    this.#openedSettle.resolve(undefined)
    this.#tell('leader', this.#search.leaderHint ?? { node: link.node, address: link.address })
    if (!opening) this.#tell('resumed')
  }

  #onBindRefusal(link: Link, answer: Refusal): void {
    const { cause, detail } = answer
    switch (cause) {
      case 'notLeader':
      case 'noLeader':
      case 'uncertain':
      case 'draining':
      case 'busy':
        this.#search.depose(link, hintOf(detail.leader))
        return
      case 'sessionUnknown':
        this.#onUnknown()
        return
      default: {
        const name = this.#session === 0 ? 'session.open' : 'session.resume'
        const error = new RefusedError(name, cause, detail)
        if (this.#session === 0) this.#finish(error)
        else this.#lose('expired', `the session could not be resumed: ${cause}`, error)
      }
    }
  }

  #startDeadline(sentMs: number, ttlMs: number): void {
    const { clock, marginMs, riskMs } = this.#settings
    this.#deadline = new Deadline(sentMs, {
      clock,
      ttlMs,
      marginMs,
      riskMs,
      onStale: () => this.#askForProof(),
      onRisk: (remainingMs) => this.#tell('atRisk', remainingMs),
      onLost: () => this.#loseByDeadline(),
      onSlept: (sleptMs) => this.#holdings.slept(sleptMs),
    })
  }

  #onEvent(event: ServerEvent): void {
    if (event.event === 'taken' && event.session === this.#session) {
      const { kind, name, owner, reason } = event
      this.#holdings.taken(event)
      this.#tell('taken', { kind: kind as Taken['kind'], name, owner, reason })
    }
    if (event.event === 'revoked' && event.session === this.#session) this.#holdings.revoked(event)
    if (event.event !== 'sessionLost' || event.session !== this.#session) return
    if (event.reason === 'revoked' && !this.#isClosing) this.#lose('revoked', REVOKED)
    else if (event.reason === 'setBack' && !this.#isClosing) {
      this.#lose('expired', 'the cluster was set back to older data')
    } else if (event.reason === 'ended' && !this.#isClosing) {
      this.#lose('expired', 'an administrator ended the session')
    } else if (event.reason !== 'resumed') this.#onUnknown()
    else if (this.#bound !== undefined) this.#onTakenOver(this.#bound)
  }

  #onDenied(refusal: RefusedError): void {
    if (refusal.detail.isFinal !== true) return
    if (this.#isClosing) this.#finish(new ClosedError('the session was closed'))
    else if (this.#session === 0) this.#finish(refusal)
    else this.#lose('revoked', REVOKED, refusal)
  }

  #lose(reason: LossReason, message: string, cause?: unknown): void {
    if (this.#end !== undefined) return
    const error = new SessionLostError(
      reason,
      message,
      cause,
      reason === 'deadline' ? this.#search.reports() : undefined,
    )
    this.#finish(error)
    if (reason === 'deadline') {
      const session = { id: this.#session, key: this.#key }
      const { marginMs: beginsMs, ttlMs: lastsMs } = this.#settings
      this.#farewell = new Farewell(this.#settings, session, { beginsMs, lastsMs })
    }
    this.#tell('lost', error)
  }

  #loseByDeadline(): void {
    if (this.#end !== undefined) return
    const { ttlMs, marginMs } = this.#settings
    const since = this.#deadline?.hasSlept ? 'since this machine slept' : `for ${ttlMs - marginMs} ms`
    this.#lose('deadline', `the cluster has not answered ${since} (${this.#search.describe()})`)
  }

  /** Listeners run at the end of the turn, so that their work or errors cannot come between two steps of ours. */
  #tell<K extends keyof SessionEvents>(event: K, ...args: SessionEvents[K]): void {
    const emit = this.emit as (event: K, ...args: SessionEvents[K]) => boolean
    this.#settings.clock.defer(() => {
      emit.call(this, event, ...args)
    })
  }

  #finish(error: Error): void {
    if (this.#end !== undefined) return
    this.#end = error
    this.#status = 'ended'
    this.#bound = undefined
    this.#binding = undefined
    this.#deadline?.stop()
    this.#idleResume.cancel()
    this.#search.close(true)
    const waiting = this.#outstanding.all()
    this.#outstanding.clear()
    for (const pending of waiting) pending.reject(needing(pending.request.op, error))
    this.#openedSettle.reject(error)
    this.confirmations.flush()
    this.#abort.abort(error)
    this.#holdings.end(error)
    if (error instanceof ClosedError) this.#tell('closed')
  }
}

type Refusal = Extract<Answer, { kind: 'refused' }>
