import { EventEmitter, setMaxListeners } from 'node:events'
import type { HandleOf } from '../database/drivers.ts'
import { Numbers, type NumbersOptions } from '../database/numbers.ts'
import { AbortedError, ClosedError, DeadlineError, QueueFullError, TrancaError } from '../errors.ts'
import { Holdings } from '../holding/holdings.ts'
import { LicenseReleaseQueue } from '../licenses/giving-back.ts'
import { LockLease, type LockLeaseOptions } from '../locks/lock-lease.ts'
import { namesUser, UserLease, type UserLeaseOptions } from '../locks/user-lease.ts'
import { Confirmations } from '../numbers/confirmations.ts'
import {
  type AnyRequest,
  answeredAs,
  type OperationName,
  type RequestOf,
  type ResultOf,
} from '../operations.ts'
import { resolveSessionOptions, type SessionOptions, type SessionSettings } from '../options.ts'
import { Owner } from '../owner.ts'
import { KeepRunning, unrefClock, unrefTransport } from '../runtime/unref.ts'
import type { LeaderHint } from '../transport/link.ts'
import { closeAfterTasks } from './before-close.ts'
import { bounded } from './bounded.ts'
import { checkCallOptions, withNormalizedWait } from './call-options.ts'
import type { Caller, CallOptions } from './caller.ts'
import { needing } from './needing.ts'
import { mayFailFast, OutageDetector, unreachable } from './outage.ts'
import type { RequestTable } from './request-table.ts'
import type { Pending, Settle } from './requests.ts'
import { SessionBinding } from './session-binding.ts'
import type { SessionEvents, SessionStatus } from './session-events.ts'
import { isBackground, traced } from './tracing.ts'
import { givesBack } from './undo.ts'

/**
 * The session of one client process with the cluster. The session keeps itself alive and reconnects to each new leader.
 * It sends unanswered requests again after a broken connection, and no command is executed twice.
 */
export class Session extends EventEmitter<SessionEvents> implements Caller {
  readonly namespace: string
  /** @internal The queue that confirms committed document numbers in the background. */
  readonly confirmations: Confirmations
  /** @internal The detector of outages. Only the session of a connector with `failFast` has one. */
  outage: OutageDetector | undefined
  readonly #settings: SessionSettings
  readonly #binding: SessionBinding
  readonly #abort = new AbortController()
  readonly #holdings: Holdings
  readonly #keepRunning: KeepRunning | undefined
  readonly #requests: RequestTable
  readonly #givingBack: LicenseReleaseQueue
  #closing: Promise<void> | undefined

  /**
   * Starts to open a session. Requests may be made immediately, and wait until the session is open.
   *
   * @param before the client's previous session; if the cluster may still have that session, it is closed first
   */
  constructor(options: SessionOptions, before?: Session) {
    super()
    // Remove the limit on listeners of the session's abort signal. Every `Numbers` object, and any work of the program,
    // may listen for the end of the session.
    setMaxListeners(Number.POSITIVE_INFINITY, this.#abort.signal)
    const given = resolveSessionOptions(options)
    const settings = options.unref
      ? { ...given, clock: unrefClock(given.clock), transport: unrefTransport(given.transport) }
      : given
    this.#keepRunning = options.unref ? new KeepRunning(given.clock) : undefined
    this.#holdings = new Holdings({
      clock: settings.clock,
      signal: this.#abort.signal,
      isGuaranteed: () => this.remainingMs > 0,
      ask: (held) => this.#sendInternal({ op: 'session.get', session: this.#binding.session, held }),
    })
    this.confirmations = new Confirmations({
      clock: settings.clock,
      call: (request, options, finish) => this.#call(request, options, finish),
      within: (promise, what, options) => this.within(this.#unlessDown(promise, what), what, options),
      keep: (work) => void this.#keepProcessRunning(work),
    })
    this.#settings = settings
    this.namespace = settings.namespace
    this.#givingBack = new LicenseReleaseQueue({
      atOnceMax: settings.limits.givingBackMax,
      send: (request) => this.#keepProcessRunning(this.#sendInternal(request)),
      onFailure: (error, { owner, grant }) => {
        // Report a failed license release only while the session is open. The end of the session releases all licenses,
        // and has its own event.
        if (error instanceof TrancaError && this.#binding.end === undefined && !this.#requests.isClosing) {
          this.#tell('unreturned', error, { owner, grant })
        }
      },
    })
    this.#binding = new SessionBinding(
      settings,
      this.#holdings,
      { tell: (event, ...args) => this.#tell(event, ...args), onEnd: (error) => this.#onEnd(error) },
      before === undefined ? undefined : before.#binding.lostSessionCloser,
    )
    this.#requests = this.#binding.requests
    this.#binding.search.start()
  }

  get status(): SessionStatus {
    return this.#binding.status
  }

  /** The id of the session in the cluster, or 0 until the session is open. */
  get id(): number {
    return this.#binding.session
  }

  /** The number of times that the session has been bound to a connection, by opening or resuming it. */
  get generation(): number {
    return this.#binding.generation
  }

  /** The node id and address of the last known leader. */
  get leader(): LeaderHint | undefined {
    return this.#binding.search.leaderHint
  }

  /**
   * How long the session is still guaranteed to live if no further response arrives from the cluster. After the machine
   * has slept, the value is 0 until the cluster responds.
   */
  get remainingMs(): number {
    if (this.#binding.status === 'ended') return 0
    return this.#binding.deadline?.remainingMs ?? 0
  }

  /**
   * The record of the locks, licenses and other resources that this session holds. A {@link Caller} that wraps this
   * session should forward it.
   */
  get holdings(): Holdings {
    return this.#holdings
  }

  /** The number of requests that are waiting for a response. */
  get outstandingCount(): number {
    return this.#requests.size
  }

  /**
   * A signal that fires when the session is lost or closed. The signal's reason is the error that ended the session.
   */
  get signal(): AbortSignal {
    return this.#abort.signal
  }

  /** @internal A sentence that names the credential's limit of sessions, while it keeps this session from opening. */
  get reachedLimit(): string | undefined {
    return this.#binding.reachedLimit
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

  /**
   * @internal Makes this session's calls fail at once while the cluster is known to be down. `before` is the outage
   *   detector of the previous session.
   */
  failFast(patienceMs: number, before: OutageDetector | undefined): OutageDetector {
    const probe = () => this.#sendInternal({ op: 'session.get', session: this.#binding.session })
    const { clock } = this.#settings
    this.outage = new OutageDetector({ clock, patienceMs, opened: this.#binding.opened, probe }, before)
    return this.outage
  }

  /** Returns the owner (a user or thread inside the session) with this name. */
  owner(name: string): Owner {
    return new Owner(this, name)
  }

  /** Creates a handle for an edit lock: a lease that belongs to a user. Creating the handle acquires nothing. */
  lockLease(names: string | readonly string[], options: UserLeaseOptions): UserLease
  /**
   * Creates a handle for a lock that is held for a fixed time, even after this session has ended. Creating the handle
   * acquires nothing.
   */
  lockLease(names: string | readonly string[], options?: LockLeaseOptions): LockLease
  lockLease(
    names: string | readonly string[],
    options?: LockLeaseOptions | UserLeaseOptions,
  ): LockLease | UserLease {
    if (namesUser(options)) return new UserLease(this, names, options)
    const { clock, random } = this.#settings
    return new LockLease({ caller: this, clock, random }, names, options)
  }

  /**
   * Sets up gapless document numbers that commit together with the rows of the application's database. Call this once
   * for each database. It creates the table `tranca_numbers` in that database. While this session lives, it also
   * confirms or rolls back the numbers that crashed or disconnected processes have left open.
   *
   * @param pool a pool of pg, mysql2, mssql or oracledb, or a Knex or Sequelize instance. For any other driver, pass
   *   `{ query, onError }`.
   */
  numbers<Pool extends object>(
    pool: NumbersOptions | Pool,
    options?: Pick<NumbersOptions, 'onError'>,
  ): Promise<Numbers<HandleOf<Pool>>> {
    const { clock, random } = this.#settings
    return Numbers.open({ caller: this, clock, random }, pool, options)
  }

  /**
   * Sends any operation of the protocol. Do not modify the request object until the response arrives, because the
   * session may send it again.
   *
   * @throws RefusedError with the cause as `code`
   * @throws InvalidRequestError, QueueFullError: nothing was sent
   * @throws AbortedError, DeadlineError: a resource that the request acquires is released again; any other command may
   *   have been executed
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
    // Check the session's deadline before each call. After a long pause of the process, the deadline may have passed
    // before its timer could run.
    if (this.#binding.deadline?.isOverAt(this.#settings.clock.now())) this.#binding.loseByDeadline()
    if (this.#binding.end !== undefined) return Promise.reject(needing(request.op, this.#binding.end))
    if (this.#requests.isClosing) return Promise.reject(new ClosedError('the session is being closed'))
    const trouble = checkCallOptions(request.op, options)
    if (trouble !== undefined) return Promise.reject(trouble)
    if (signal?.aborted) return Promise.reject(new AbortedError(request.op, signal.reason))
    if (this.#requests.size >= outstandingMax + this.confirmations.size) {
      return Promise.reject(new QueueFullError(request.op, outstandingMax))
    }
    const outage =
      this.outage && this.status !== 'opening' && mayFailFast(answeredAs(request)) ? this.outage : undefined
    if (outage?.isDown) {
      // Reject from a timer. A program that retries at once would otherwise keep the event loop from reconnecting.
      const error = this.unreachable(answeredAs(request), outage.patienceMs)
      return new Promise((_, reject) => this.#settings.clock.setTimer(() => reject(error), 0))
    }
    let pending: Pending | undefined
    const answer = new Promise((resolve, reject) => {
      const { tracer } = this.#settings
      const settle = traced(tracer && isBackground in options ? undefined : tracer, request.op, {
        resolve,
        reject,
      })
      pending = this.#requests.add(withNormalizedWait(request), settle, finish)
      if (pending === undefined) return
      if (signal !== undefined || options.deadlineMs !== undefined) {
        pending.watch(options, this.#settings.clock, this.#requests.giveUp, this.#describe)
      }
    })
    outage?.watch(
      answer,
      () =>
        pending && this.#requests.giveUp(pending, this.unreachable(answeredAs(request), outage.patienceMs)),
    )
    return this.#keepProcessRunning(answer)
  }

  /**
   * Returns a promise that settles like `wait`. If the session has the option `failFast`, the promise is rejected
   * earlier when the cluster turns out to be down.
   */
  #unlessDown<T>(wait: Promise<T>, what: string): Promise<T> {
    const { outage } = this
    if (outage === undefined) return wait
    return new Promise((resolve, reject) => {
      const fail = (): void => reject(this.unreachable(what, outage.patienceMs))
      wait.then(resolve, reject)
      if (outage.isDown) fail()
      else outage.watch(wait, fail)
    })
  }

  /** @internal Returns the error for a call that has found no leader within `patienceMs`. */
  unreachable(what: string, patienceMs: number, emergencyProblem?: string): TrancaError {
    const detail = { addresses: this.#binding.search.reports() }
    return unreachable(what, detail, patienceMs, this.reachedLimit, emergencyProblem)
  }

  /**
   * Waits for a promise until the signal or the deadline in the options ends the wait. `what` is the operation name for
   * the error message.
   */
  within<T>(promise: Promise<T>, what: string, options: CallOptions): Promise<T> {
    return this.#keepProcessRunning(bounded(promise, what, options, this.#settings.clock, this.#describe))
  }

  /**
   * Keeps the Node.js process running until the promise settles. This has an effect only for a session with the option
   * `unref`.
   */
  #keepProcessRunning<T>(promise: Promise<T>): Promise<T> {
    return this.#keepRunning?.during(promise) ?? promise
  }

  giveBack(request: RequestOf<'license.checkin'>): Promise<ResultOf<'license.checkin'>> {
    return this.#givingBack.add(request)
  }

  /**
   * Sends an internal request of the client library. The limit on pending requests is not checked for such a request.
   */
  #sendInternal<N extends OperationName>(request: RequestOf<N>): Promise<ResultOf<N>> {
    if (this.#binding.end !== undefined) return Promise.reject(this.#binding.end)
    if (this.#requests.isClosing) return Promise.reject(new ClosedError('the session is being closed'))
    return new Promise((resolve, reject) => {
      this.#requests.add(request as unknown as AnyRequest, { resolve: resolve as Settle['resolve'], reject })
    })
  }

  /**
   * Closes the session and releases everything that it holds. Pending requests fail with ClosedError. If the cluster
   * cannot be reached within `deadlineMs` (default 5 s), the call resolves anyway, and the cluster ends the session
   * when its TTL expires.
   */
  close(options: CallOptions = {}): Promise<void> {
    this.#closing ??= closeAfterTasks(this, options, () => this.#close(options))
    return this.#closing
  }

  async #close(options: CallOptions): Promise<void> {
    if (this.#binding.end !== undefined) return this.#binding.lostSessionCloser?.stop()
    this.confirmations.flush()
    this.#requests.isClosing = true
    const error = new ClosedError('the session was closed')
    this.#holdings.end(error)
    const closeSent = this.#binding.close(error)
    const deadlineMs = options.deadlineMs ?? this.#settings.closeTimeoutMs
    await this.within(closeSent, 'session.close', { ...options, deadlineMs }).catch(() => undefined)
    this.#binding.finish(error)
    this.#binding.lostSessionCloser?.stop()
  }

  readonly #describe = (): string =>
    this.reachedLimit ?? (this.#requests.link === undefined ? this.#binding.search.describe() : '')

  /**
   * Emits a session event in a deferred callback, so that the code and the errors of listeners cannot interrupt an
   * internal state change.
   */
  #tell<K extends keyof SessionEvents>(event: K, ...args: SessionEvents[K]): void {
    const emit = this.emit as (event: K, ...args: SessionEvents[K]) => boolean
    this.#settings.clock.defer(() => {
      emit.call(this, event, ...args)
    })
  }

  #onEnd(error: Error): void {
    this.confirmations.flush()
    this.outage?.stop()
    this.#abort.abort(error)
    this.#holdings.end(error)
    if (error instanceof ClosedError) this.#tell('closed')
  }

  /** Calls {@link close} at the end of an `await using` block. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.close()
  }
}
