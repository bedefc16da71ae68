import { EventEmitter, setMaxListeners } from 'node:events'
import { closeAfterTasks } from './before-close.ts'
import { bounded } from './bounded.ts'
import { callTrouble, withoutPastWait } from './call-options.ts'
import type { Caller, CallOptions } from './caller.ts'
import { Confirmations } from './confirmations.ts'
import type { HandleOf } from './database/drivers.ts'
import { Numbers, type NumbersOptions } from './database/numbers.ts'
import { AbortedError, ClosedError, DeadlineError, QueueFullError, TrancaError } from './errors.ts'
import { GivingBack } from './giving-back.ts'
import { Holdings } from './holding/holdings.ts'
import type { LeaderHint } from './link.ts'
import { LockLease, type LockLeaseOptions } from './lock-lease.ts'
import { needing } from './needing.ts'
import type { AnyRequest, OperationName, RequestOf, ResultOf } from './operations.ts'
import { resolveSessionOptions, type SessionOptions, type SessionSettings } from './options.ts'
import { Owner } from './owner.ts'
import type { RequestTable } from './request-table.ts'
import type { Settle } from './requests.ts'
import { SessionBinding } from './session-binding.ts'
import type { SessionEvents, SessionStatus } from './session-events.ts'
import { isBackground, traced } from './tracing.ts'
import { givesBack } from './undo.ts'
import { KeepRunning, unrefClock, unrefTransport } from './unref.ts'

/**
 * The session of one client process. It keeps itself alive, follows the leader, and makes sure that every request is
 * executed once and answered once, over any number of broken connections.
 */
export class Session extends EventEmitter<SessionEvents> implements Caller {
  readonly namespace: string
  /** @internal */
  readonly confirmations: Confirmations
  readonly #settings: SessionSettings
  readonly #binding: SessionBinding
  readonly #abort = new AbortController()
  readonly #holdings: Holdings
  readonly #keepRunning: KeepRunning | undefined
  readonly #requests: RequestTable
  readonly #givingBack: GivingBack
  #closing: Promise<void> | undefined

  /**
   * Begins to open a session; requests may be made at once and wait for it.
   *
   * @param before the client's session before: if the cluster may still have that one, it is ended first
   */
  constructor(options: SessionOptions, before?: Session) {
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
      ask: (held) => this.#own({ op: 'session.get', session: this.#binding.session, held }),
    })
    this.confirmations = new Confirmations({
      clock: settings.clock,
      call: (request, options, finish) => this.#call(request, options, finish),
      within: (promise, what, options) => this.within(promise, what, options),
      keep: (work) => void this.#kept(work),
    })
    this.#settings = settings
    this.namespace = settings.namespace
    this.#givingBack = new GivingBack({
      atOnceMax: settings.limits.givingBackMax,
      send: (request) => this.#kept(this.#own(request)),
      onFailure: (error, { owner, grant }) => {
        // The end of the session has released everything, and has reported it.
        if (error instanceof TrancaError && this.#binding.end === undefined && !this.#requests.isClosing) {
          this.#tell('unreturned', error, { owner, grant })
        }
      },
    })
    this.#binding = new SessionBinding(
      settings,
      this.#holdings,
      { tell: (event, ...args) => this.#tell(event, ...args), onEnd: (error) => this.#onEnd(error) },
      before === undefined ? undefined : before.#binding.farewell,
    )
    this.#requests = this.#binding.requests
    this.#binding.search.start()
  }

  get status(): SessionStatus {
    return this.#binding.status
  }

  /** The session's number in the cluster; 0 before it is open. */
  get id(): number {
    return this.#binding.session
  }

  /** How often the session was bound to a connection. */
  get generation(): number {
    return this.#binding.generation
  }

  /** Node and address of the last known leader. */
  get leader(): LeaderHint | undefined {
    return this.#binding.search.leaderHint
  }

  /** How long the session is still guaranteed if the cluster sends nothing more. 0 after a sleep, until it has answered. */
  get remainingMs(): number {
    if (this.#binding.status === 'ended') return 0
    return this.#binding.deadline?.remainingMs ?? 0
  }

  /** For a {@link Caller} that wraps this session. */
  get holdings(): Holdings {
    return this.#holdings
  }

  /** Number of requests without an answer. */
  get outstandingCount(): number {
    return this.#requests.size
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
      await this.within(this.#binding.opened, 'session.open', options)
    } catch (error) {
      if (!(error instanceof DeadlineError) || error.detail.deadlineMs !== options.deadlineMs) throw error
      throw new DeadlineError(
        'session.open',
        options.deadlineMs ?? 0,
        this.#describe(),
        this.#binding.search.reports(),
      )
    }
    return this
  }

  /** A user or thread inside the session. */
  owner(name: string): Owner {
    return new Owner(this, name)
  }

  /** A lock that is held for a time, also beyond this session. The object alone takes nothing. */
  lockLease(names: string | readonly string[], options?: LockLeaseOptions): LockLease {
    const { clock, random } = this.#settings
    return new LockLease({ caller: this, clock, random }, names, options)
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
    if (this.#binding.deadline?.isOverAt(this.#settings.clock.now())) this.#binding.loseByDeadline()
    if (this.#binding.end !== undefined) return Promise.reject(needing(request.op, this.#binding.end))
    if (this.#requests.isClosing) return Promise.reject(new ClosedError('the session is being closed'))
    const trouble = callTrouble(request.op, options)
    if (trouble !== undefined) return Promise.reject(trouble)
    if (signal?.aborted) return Promise.reject(new AbortedError(request.op, signal.reason))
    if (this.#requests.size >= outstandingMax + this.confirmations.size) {
      return Promise.reject(new QueueFullError(request.op, outstandingMax))
    }
    const answer = new Promise((resolve, reject) => {
      const { tracer } = this.#settings
      const settle = traced(tracer && isBackground in options ? undefined : tracer, request.op, {
        resolve,
        reject,
      })
      const pending = this.#requests.add(withoutPastWait(request), settle, finish)
      if (pending === undefined) return
      if (signal !== undefined || options.deadlineMs !== undefined) {
        pending.watch(options, this.#settings.clock, this.#requests.giveUp, this.#describe)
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
    if (this.#binding.end !== undefined) return Promise.reject(this.#binding.end)
    if (this.#requests.isClosing) return Promise.reject(new ClosedError('the session is being closed'))
    return new Promise((resolve, reject) => {
      this.#requests.add(request as unknown as AnyRequest, { resolve: resolve as Settle['resolve'], reject })
    })
  }

  /**
   * Ends the session and releases everything that it holds. Requests without an answer fail with ClosedError. If the
   * cluster cannot be reached within `deadlineMs` (default 5 s), it ends the session itself when the TTL is over.
   */
  close(options: CallOptions = {}): Promise<void> {
    this.#closing ??= closeAfterTasks(this, options, () => this.#close(options))
    return this.#closing
  }

  async #close(options: CallOptions): Promise<void> {
    if (this.#binding.end !== undefined) return this.#binding.farewell?.stop()
    this.confirmations.flush()
    this.#requests.isClosing = true
    const error = new ClosedError('the session was closed')
    this.#holdings.end(error)
    const told = this.#binding.close(error)
    const deadlineMs = options.deadlineMs ?? this.#settings.closeTimeoutMs
    await this.within(told, 'session.close', { ...options, deadlineMs }).catch(() => undefined)
    this.#binding.finish(error)
    this.#binding.farewell?.stop()
  }

  readonly #describe = (): string =>
    this.#requests.link === undefined ? this.#binding.search.describe() : ''

  /** Listeners run at the end of the turn, so that their work or errors cannot come between two steps of ours. */
  #tell<K extends keyof SessionEvents>(event: K, ...args: SessionEvents[K]): void {
    const emit = this.emit as (event: K, ...args: SessionEvents[K]) => boolean
    this.#settings.clock.defer(() => {
      emit.call(this, event, ...args)
    })
  }

  #onEnd(error: Error): void {
    this.confirmations.flush()
    this.#abort.abort(error)
    this.#holdings.end(error)
    if (error instanceof ClosedError) this.#tell('closed')
  }

  /** For `await using`: as {@link close}. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.close()
  }
}
