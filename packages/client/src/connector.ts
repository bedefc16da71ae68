import { EventEmitter } from 'node:events'
import { closeAfterTasks } from './before-close.ts'
import type { CallOptions } from './caller.ts'
import type { Clock } from './clock.ts'
import { ConnectorCaller } from './connector-caller.ts'
import type { HandleOf } from './database/drivers.ts'
import { Numbers, type NumbersOptions } from './database/numbers.ts'
import type { NumberTable } from './database/table.ts'
import { emergencyDraws } from './emergency/draws.ts'
import {
  Emergency,
  type EmergencyOptions,
  emergencyAfterMs,
  type SteadyEvents,
} from './emergency/emergency.ts'
import { EmergencyOwner } from './emergency/emergency-owner.ts'
import { type SessionLostError, TrancaError } from './errors.ts'
import type { Grant } from './license.ts'
import { delayMaxMs } from './limits.ts'
import { LockLease, type LockLeaseOptions } from './lock-lease.ts'
import type { OperationName, RequestOf, ResultOf } from './operations.ts'
import { resolveSessionOptions, type SessionOptions, within } from './options.ts'
import { Owner } from './owner.ts'
import type { Random } from './random.ts'
import type { Session } from './session.ts'
import type { SessionEvents } from './session-events.ts'
import { Sessions } from './sessions.ts'
import { unrefClock } from './unref.ts'

export interface ConnectorOptions extends SessionOptions {
  /** While no session is open, a call waits this long for one. Then it fails with `unreachable`. Default 30 s, plus `emergency.afterMs`. */
  readonly patienceMs?: number | undefined
  /** With the vendor's key of the day, licenses and draws go on without the cluster. Other calls then fail with `emergencyOnly`. */
  readonly emergency?: Omit<EmergencyOptions, 'fallback'> | undefined
}

export interface ConnectorEvents
  extends Omit<SteadyEvents, 'notRegranted'>,
    Pick<SessionEvents, 'unreturned'> {
  /** The cluster is back, and has refused to take this license over. Its signal has fired. */
  notRegranted: [grant: Grant, error: Error]
  /** A session is open: the first one, or one after a loss. */
  connected: [session: Session]
  /** The session has ended, and everything that it held is lost. The connector opens a new one. */
  lost: [error: SessionLostError]
}

/**
 * The client of a server: it starts without the cluster, and opens a new session whenever one is lost. Its owners, sequences and
 * numbers stay valid. A lock ends with the session that took it, and its `signal` says so. Without `emergency`, so does a license.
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
  readonly #emergency: Emergency | undefined

  /** @throws RangeError for an option out of range */
  constructor(options: ConnectorOptions) {
    super()
    const { emergency } = options
    // Its locks have no fencing token, and its numbers are no reservations.
    if ((emergency as EmergencyOptions | undefined)?.fallback !== undefined)
      throw new RangeError(
        'emergency.fallback: given, expected emergency.database, or a fallback for connect',
      )
    const { namespace, clock, random, limits } = resolveSessionOptions(options)
    const defaultMs = Math.min(delayMaxMs, 30_000 + (emergency ? emergencyAfterMs(options, emergency) : 0))
    const patienceMs = within('patienceMs', options.patienceMs ?? defaultMs, 0, delayMaxMs)
    const onSession = (session: Session): void => {
      session.once('leader', () => this.emit('connected', session))
      session.on('unreturned', (...told) => this.emit('unreturned', ...told))
      session.once('lost', (error) => this.emit('lost', error))
    }
    this.#emergency =
      emergency &&
      new Emergency(options, emergency, {
        events: this,
        onSession,
        onBegan: () => this.#caller.endWaits(),
        onNotRegranted: ({ view }, error) => this.emit('notRegranted', view!, error),
        wait: async (what, over, signal, waitedMs) => {
          const session = await this.#caller.withSession(what, { signal }, (one) => one.opened(), waitedMs)
          await session.within(over, what, { deadlineMs: defaultMs })
        },
      })
    const { sessions = new Sessions(options, onSession), mode } = this.#emergency ?? {}
    this.namespace = namespace
    this.#clock = options.unref ? unrefClock(clock) : clock
    this.#random = random
    const waitingMax = limits.outstandingMax
    this.#caller = new ConnectorCaller(sessions, { namespace, clock, patienceMs, waitingMax, mode })
  }

  /** A session is open. */
  get isConnected(): boolean {
    return this.#caller.isConnected
  }

  /** The program works without the cluster now. */
  get isEmergency(): boolean {
    return this.#emergency?.status === 'emergency'
  }

  /** A user or thread. Each of its calls uses the session of that moment. */
  owner(name: string): Owner {
    if (this.#emergency !== undefined) return new EmergencyOwner(this.#caller, name, this.#emergency)
    return new Owner(this.#caller, name)
  }

  /** As {@link Session.lockLease}. */
  lockLease(names: string | readonly string[], options?: LockLeaseOptions): LockLease {
    return new LockLease({ caller: this.#caller, clock: this.#clock, random: this.#random }, names, options)
  }

  /** As {@link Session.numbers}. It needs no cluster to open, and settles numbers until the connector is closed. */
  numbers<Pool extends object>(
    pool: NumbersOptions | Pool,
    options?: Pick<NumbersOptions, 'onError'>,
  ): Promise<Numbers<HandleOf<Pool>>> {
    const emergencyOf = (table: NumberTable) => this.#emergency && emergencyDraws(this.#emergency, table)
    const ports = { caller: this.#caller, clock: this.#clock, random: this.#random, emergencyOf }
    return Numbers.open(ports, pool, options)
  }

  /**
   * Lets programs draw from a sequence outside of the database again, and ends its emergency numbers. First take it out of
   * `database.sequences` in all programs, because they would bind it again.
   */
  async unbind(name: string, options: CallOptions = {}): Promise<void> {
    if (this.#emergency !== undefined) return this.#emergency.unbind(name, options)
    throw new TrancaError('invalid', 'emergency: undefined: expected { database }')
  }

  /** As {@link Session.request}. */
  request<N extends OperationName>(request: RequestOf<N>, options: CallOptions = {}): Promise<ResultOf<N>> {
    return this.#caller.withSession(request.op, options, (session, rest) => session.request(request, rest))
  }

  /**
   * The session of the moment, for example for `reconcile`. Do not keep it, and do not close it.
   *
   * @throws TrancaError `unreachable` after `patienceMs`; RefusedError if the cluster refuses this program
   */
  session(options: CallOptions = {}): Promise<Session> {
    return this.#caller.withSession('session.open', options, (session) => session.opened())
  }

  /** Ends the session, and opens no other. */
  async close(options: CallOptions = {}): Promise<void> {
    await closeAfterTasks(this.#caller, options, () =>
      Promise.all([this.#emergency?.close(options), this.#caller.close(options)]),
    )
  }

  /** For `await using`: as {@link close}. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.close()
  }
}
