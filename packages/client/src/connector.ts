import { EventEmitter } from 'node:events'
import type { CallOptions } from './caller.ts'
import type { Clock } from './clock.ts'
import { ConnectorCaller } from './connector-caller.ts'
import type { HandleOf } from './database/drivers.ts'
import { Numbers, type NumbersOptions } from './database/numbers.ts'
import type { SessionLostError } from './errors.ts'
import { delayMaxMs } from './limits.ts'
import type { OperationName, RequestOf, ResultOf } from './operations.ts'
import { resolveSessionOptions, type SessionOptions, within } from './options.ts'
import { Owner } from './owner.ts'
import type { Random } from './random.ts'
import type { Session } from './session.ts'
import { Sessions } from './sessions.ts'
import { unrefClock } from './unref.ts'

export interface ConnectorOptions extends SessionOptions {
  /** While no session is open, a call waits this long for one. Then it fails with `unreachable`. Default 30 s. */
  readonly patienceMs?: number | undefined
}

export interface ConnectorEvents {
  /** A session is open: the first one, or one after a loss. */
  connected: [session: Session]
  /** The session has ended, and everything that it held is lost. The connector opens a new one. */
  lost: [error: SessionLostError]
}

/**
 * The client of a server: it starts without the cluster, and opens a new session whenever one is lost. Its owners, sequences and
 * numbers stay valid. A lock or a license ends with the session that took it, and its `signal` says so.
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

  /** @throws RangeError for an option out of range */
  constructor(options: ConnectorOptions) {
    super()
    if ('emergency' in options) throw new RangeError('emergency: given, expected it as an option of connect')
    const { namespace, clock, random, limits } = resolveSessionOptions(options)
    const patienceMs = within('patienceMs', options.patienceMs ?? 30_000, 0, delayMaxMs)
    const sessions = new Sessions(options, (session) => {
      session.once('leader', () => this.emit('connected', session))
      session.once('lost', (error) => this.emit('lost', error))
    })
    this.namespace = namespace
    this.#clock = options.unref ? unrefClock(clock) : clock
    this.#random = random
    const waitingMax = limits.outstandingMax
    this.#caller = new ConnectorCaller(sessions, { namespace, clock, patienceMs, waitingMax })
  }

  /** A session is open. */
  get isConnected(): boolean {
    return this.#caller.isConnected
  }

  /** A user or thread. Each of its calls uses the session of that moment. */
  owner(name: string): Owner {
    return new Owner(this.#caller, name)
  }

  /** As {@link Session.numbers}. It needs no cluster to open, and settles numbers until the connector is closed. */
  numbers<Pool extends object>(
    pool: NumbersOptions | Pool,
    options?: Pick<NumbersOptions, 'onError'>,
  ): Promise<Numbers<HandleOf<Pool>>> {
    return Numbers.open({ caller: this.#caller, clock: this.#clock, random: this.#random }, pool, options)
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
  close(options: CallOptions = {}): Promise<void> {
    return this.#caller.close(options)
  }
}
