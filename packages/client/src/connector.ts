import { EventEmitter } from 'node:events'
import type { HandleOf } from './database/drivers.ts'
import { Numbers, type NumbersOptions } from './database/numbers.ts'
import type { NumberTable } from './database/table.ts'
import { emergencyDraws } from './emergency/draws.ts'
import {
  Emergency,
  type EmergencyEvents,
  type EmergencyOptions,
  emergencyAfterMs,
} from './emergency/emergency.ts'
import { EmergencyOwner } from './emergency/emergency-owner.ts'
import { type SessionLostError, TrancaError } from './errors.ts'
import { CALL, CONNECTOR, checkConnectOptions, checkOptions, WITH_LOCK } from './known-options.ts'
import type { Wanted } from './licenses/license.ts'
import { Seat, type SeatOptions } from './licenses/seat.ts'
import { freeUnits, type SeatInUse, type SeatsOptions, seatsInUse } from './licenses/seats-in-use.ts'
import { delayMaxMs } from './limits.ts'
import { CallOwners } from './locks/call-owners.ts'
import type { TaskLock, WithLockOptions } from './locks/lock.ts'
import { LockLease, type LockLeaseOptions } from './locks/lock-lease.ts'
import { runBlock } from './locks/take-lock.ts'
import { namesUser, UserLease, type UserLeaseOptions } from './locks/user-lease.ts'
import type { OperationName, RequestOf, ResultOf } from './operations.ts'
import { resolveSessionOptions, type SessionOptions, within } from './options.ts'
import { Owner } from './owner.ts'
import type { Clock } from './runtime/clock.ts'
import type { Random } from './runtime/random.ts'
import { unrefClock } from './runtime/unref.ts'
import { closeAfterTasks } from './session/before-close.ts'
import type { CallOptions } from './session/caller.ts'
import { ConnectorCaller } from './session/connector-caller.ts'
import type { OutageDetector } from './session/outage.ts'
import type { Session } from './session/session.ts'
import type { SessionEvents } from './session/session-events.ts'
import { SessionSeries } from './session/sessions.ts'

export interface ConnectorOptions extends SessionOptions {
  /**
   * How long a call waits for a session while none is open. After this time, the call fails with `unreachable`.
   * Default: 30 s, plus `emergency.afterMs` if emergency mode is configured.
   */
  readonly patienceMs?: number | undefined
  /**
   * If true, calls fail at once with `unreachable` after one call has waited for `patienceMs` without reaching a leader,
   * until the cluster answers again. An outage then does not fill the application's workers and database pool. A failover,
   * a wait for a busy lock and a stall of this process are no outage. With false, each call waits for `patienceMs`, which
   * suits a batch job. Default: true.
   */
  readonly failFast?: boolean | undefined
  /**
   * Enables emergency mode. With the vendor's emergency key for the current day, the program still gets licenses and
   * document numbers while the cluster is unreachable. Other calls then fail with `emergencyOnly`.
   */
  readonly emergency?: EmergencyOptions | undefined
}

export interface ConnectorEvents extends EmergencyEvents, Pick<SessionEvents, 'unreturned'> {
  /** Emitted when a session has opened: the first session, or a new session after a loss. */
  connected: [session: Session]
  /**
   * Emitted when the session is lost, together with everything that it held. The connector then opens a new session.
   */
  lost: [error: SessionLostError]
}

/**
 * The client for a long-running server. It can start while the cluster is unreachable, and opens a new session whenever
 * one is lost. Its `Owner`, `Sequence` and `Numbers` objects stay valid across sessions. A lock ends with the session
 * that acquired it, and the lock's `signal` then fires. The same applies to a license, unless the option `emergency` is
 * set.
 *
 * ```ts
 * const tranca = new Connector({ addresses: ['10.0.0.10:5555'], namespace: 'production' })
 * const numbers = await tranca.numbers(pool)
 * ```
 */
export class Connector extends EventEmitter<ConnectorEvents> {
  readonly namespace: string
  readonly #caller: ConnectorCaller
  readonly #clock: Clock
  readonly #random: Random
  readonly #callOwners = new CallOwners()
  readonly #emergency: Emergency | undefined

  /** @throws RangeError for an option that is unknown or out of range */
  constructor(options: ConnectorOptions) {
    super()
    const { emergency } = options
    if (emergency !== undefined && 'fallback' in emergency && emergency.fallback !== undefined)
      throw new RangeError('emergency.fallback: given, expected emergency.database: { pool, sequences }')
    checkConnectOptions(options, CONNECTOR)
    const { namespace, clock, random, limits } = resolveSessionOptions(options)
    const defaultMs = Math.min(delayMaxMs, 30_000 + (emergency ? emergencyAfterMs(options, emergency) : 0))
    const patienceMs = within('patienceMs', options.patienceMs ?? defaultMs, 0, delayMaxMs)
    const { failFast = true } = options
    if (typeof failFast !== 'boolean')
      throw new RangeError(`failFast: ${typeof failFast} given, expected true or false`)
    let outage: OutageDetector | undefined
    const onSession = (session: Session): void => {
      if (failFast) outage = session.failFast(patienceMs, outage)
      session.once('leader', () => this.emit('connected', session))
      session.on('unreturned', (...args) => this.emit('unreturned', ...args))
      session.once('lost', (error) => this.emit('lost', error))
    }
    this.#emergency =
      emergency &&
      new Emergency(options, emergency, {
        events: this,
        onSession,
        onBegan: () => this.#caller.endWaits(),
        wait: async (what, over, signal, waitedMs) => {
          const session = await this.#caller.withSession(what, { signal }, (one) => one.opened(), waitedMs)
          await session.within(over, what, { deadlineMs: defaultMs })
        },
      })
    const { sessions = new SessionSeries(options, onSession), mode } = this.#emergency ?? {}
    this.namespace = namespace
    this.#clock = options.unref ? unrefClock(clock) : clock
    this.#random = random
    const waitingMax = limits.outstandingMax
    this.#caller = new ConnectorCaller(sessions, { namespace, clock, patienceMs, waitingMax, mode })
  }

  /** True while the connector has an open session. */
  get isConnected(): boolean {
    return this.#caller.isConnected
  }

  /** True while the connector is in emergency mode, in which the program works without the cluster. */
  get isEmergency(): boolean {
    return this.#emergency?.status === 'emergency'
  }

  /**
   * Returns the owner (a user or thread) with this name. Each call of the owner uses the session that is current at the
   * time of that call.
   */
  owner(name: string): Owner {
    if (this.#emergency !== undefined) return new EmergencyOwner(this.#caller, name, this.#emergency)
    return new Owner(this.#caller, name)
  }

  /**
   * Creates a handle for a seat: a license that belongs to a user's name for a time, and to no process. Creating the
   * handle acquires nothing.
   */
  seat(wanted: Wanted, options: SeatOptions): Seat {
    return new Seat(this.#caller, this.#emergency, wanted, options)
  }

  /** Returns the seats that users have now in this namespace, oldest first, each with the time at which it ends. */
  seats(options: SeatsOptions = {}): Promise<readonly SeatInUse[]> {
    return seatsInUse(this.#caller, options)
  }

  /**
   * Returns how many units of a product further users could take now, or `Infinity` if the product counts no units.
   * Units that rules reserve are not free, and none is while the license key grants nothing.
   *
   * @throws RefusedError `unknownProduct`; `notLicensed` if the cluster has no key
   */
  freeUnits(product: number, options: CallOptions = {}): Promise<number> {
    return freeUnits(this.#caller, product, options)
  }

  /**
   * Runs `work` while holding a lock on one name or on several, and always releases the lock afterwards. The lock excludes
   * every other call, also in this process. A call inside `work` gets the same names again only if it passes the lock as
   * `within`. An empty list of names locks nothing.
   *
   * Call `numbers.transaction` inside `work`, so that the lock is released after the COMMIT. If the lock is lost before the
   * COMMIT, the transaction rolls back.
   *
   * @example
   * await tranca.withLock(`order/${id}`, () => invoiceOnce(id), { user: 'ana' })
   * @throws TrancaError `lockInTransaction` inside `numbers.transaction`
   * @throws the errors of {@link Owner.lock}; RefusedError `emergencyOnly` in emergency mode, without running `work`
   */
  async withLock<T>(
    names: string | readonly string[],
    work: (lock: TaskLock) => T | Promise<T>,
    options: WithLockOptions = {},
  ): Promise<T> {
    checkOptions('lock.acquire', options, WITH_LOCK)
    const asker = { caller: this.#caller, owner: this.#callOwners.next(options.user), isSingleUse: true }
    return runBlock(asker, names, work, options)
  }

  /** Creates a handle for an edit lock: a lease that belongs to a user. Creating the handle acquires nothing. */
  lockLease(names: string | readonly string[], options: UserLeaseOptions): UserLease
  /**
   * Creates a handle for a lock that is held for a fixed time, even after this process has ended. Creating the handle
   * acquires nothing. See {@link Session.lockLease}.
   */
  lockLease(names: string | readonly string[], options?: LockLeaseOptions): LockLease
  lockLease(
    names: string | readonly string[],
    options?: LockLeaseOptions | UserLeaseOptions,
  ): LockLease | UserLease {
    if (namesUser(options)) return new UserLease(this.#caller, names, options)
    return new LockLease({ caller: this.#caller, clock: this.#clock, random: this.#random }, names, options)
  }

  /**
   * Sets up gapless document numbers that commit together with the rows of the application's database: see
   * {@link Session.numbers}. This call succeeds even while the cluster or the database is unreachable. Unresolved numbers
   * are confirmed or rolled back in the background until the connector is closed.
   */
  numbers<Pool extends object>(
    pool: NumbersOptions | Pool,
    options?: Pick<NumbersOptions, 'onError'>,
  ): Promise<Numbers<HandleOf<Pool>>> {
    const emergencyOf = (table: NumberTable) => this.#emergency && emergencyDraws(this.#emergency, table)
    const ports = { caller: this.#caller, clock: this.#clock, random: this.#random, emergencyOf }
    return Numbers.open(ports, pool, options)
  }

  /**
   * Unbinds a sequence from the database that issues its numbers in emergency mode. Programs can then reserve its
   * numbers outside that database again, and the sequence gets no more emergency numbers. First remove the sequence
   * from the option `database.sequences` in all programs, because they would bind it again.
   */
  async unbind(name: string, options: CallOptions = {}): Promise<void> {
    checkOptions('unbind', options, CALL)
    if (this.#emergency !== undefined) return this.#emergency.unbind(name, options)
    throw new TrancaError('invalid', 'emergency: undefined: expected { database }')
  }

  /** Sends any operation of the protocol through the current session. See {@link Session.request}. */
  request<N extends OperationName>(request: RequestOf<N>, options: CallOptions = {}): Promise<ResultOf<N>> {
    return this.#caller.withSession(request.op, options, (session, rest) => session.request(request, rest))
  }

  /**
   * Returns the current session once it is open, for example to pass it to `reconcile`. Do not store the session, and
   * do not close it.
   *
   * @throws TrancaError `unreachable` if no session opens within `patienceMs`; RefusedError if the cluster refuses this
   *   program
   */
  async session(options: CallOptions = {}): Promise<Session> {
    checkOptions('session.open', options, CALL)
    return this.#caller.withSession('session.open', options, (session) => session.opened())
  }

  /** Closes the current session, and stops the connector from opening new sessions. */
  async close(options: CallOptions = {}): Promise<void> {
    await closeAfterTasks(this.#caller, options, () =>
      Promise.all([this.#emergency?.close(options), this.#caller.close(options)]),
    )
  }

  /** Calls {@link close} at the end of an `await using` block. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.close()
  }
}
