import type { Connector } from '../connector.ts'
import type { HandleOf } from '../database/drivers.ts'
import type { NumbersLike } from '../doubles.ts'
import { AbortedError, ClosedError } from '../errors.ts'
import { CALL, checkConnectOptions, checkOptions, MEMORY, SEATS, WITH_LOCK } from '../known-options.ts'
import { Seat } from '../licenses/seat.ts'
import { CallOwners } from '../locks/call-owners.ts'
import { LockLease, type LockLeaseOptions } from '../locks/lock-lease.ts'
import { runBlock } from '../locks/take-lock.ts'
import { namesUser, UserLease, type UserLeaseOptions } from '../locks/user-lease.ts'
import { type AnyRequest, checkEncodable, commandIn } from '../operations.ts'
import { systemClock } from '../runtime/clock.ts'
import { systemRandom } from '../runtime/random.ts'
import { bounded } from '../session/bounded.ts'
import { checkCallOptions, withNormalizedWait } from '../session/call-options.ts'
import type { Caller, CallOptions } from '../session/caller.ts'
import { MemoryLeases } from './memory-leases.ts'
import { MemoryLocks } from './memory-locks.ts'
import { MemoryNumbers, sourceOf } from './memory-numbers.ts'
import { MemorySeats } from './memory-seats.ts'
import { notModeled } from './not-modeled.ts'

/** The calls that a {@link Connector} and a {@link MemoryConnector} both have. Let the code under test take this type. */
export interface EverydayConnector
  extends Pick<Connector, 'seat' | 'seats' | 'freeUnits' | 'withLock' | 'lockLease' | 'close'> {
  numbers<Pool extends object>(pool: Pool): Promise<EverydayNumbers<HandleOf<Pool>>>
}

/** The result of {@link EverydayConnector.numbers}. */
export type EverydayNumbers<Handle = unknown> = Pick<NumbersLike<Handle>, 'transaction' | 'close'>

export interface MemoryConnectorOptions {
  /** The number of units of each product. Default: 100 of the product 4000, as in the sample license key. */
  readonly products?: Readonly<Record<number, number>> | undefined
}

/**
 * A connector for unit tests, which keeps its seats, locks, leases and counters in memory. It needs no member and no
 * network, and shares nothing with other connectors.
 *
 * ```ts
 * const tranca = new MemoryConnector({ products: { 4000: 1 } })
 * await tranca.seat(4000, { user: 'maria' }).acquire(60_000)
 * tranca.advance(60_000) // Maria's seat has ended
 * ```
 */
export class MemoryConnector implements EverydayConnector {
  #originMs = systemClock.wallNow!() - systemClock.now()
  readonly #now = () => Math.floor(this.#originMs + systemClock.now())
  readonly #closed = new AbortController()
  readonly #caller: Caller = {
    namespace: 'memory',
    signal: this.#closed.signal,
    call: (request: AnyRequest, options: CallOptions, finish = (result: never): unknown => result) =>
      this.#call(withNormalizedWait(request), options).then(finish as never) as Promise<never>,
    within: (promise, what, options) => bounded(promise, what, options, systemClock, () => ''),
    giveBack: ({ op }) => Promise.reject(notModeled(op, 'this call')),
  }
  readonly #callOwners = new CallOwners()
  readonly #locks = new MemoryLocks(this.#now)
  readonly #leases = new MemoryLeases(this.#locks)
  readonly #numbers = new MemoryNumbers(this.#caller, this.#now)
  readonly #seats: MemorySeats

  /** @throws RangeError for an option that is unknown or out of range */
  constructor(options: MemoryConnectorOptions = {}) {
    checkConnectOptions(options, MEMORY)
    const { products = { 4000: 100 } } = options
    if (
      !Object.entries(products).every(
        ([id, units]) => Number(id) > 0 && Number.isInteger(units) && units >= 0,
      )
    )
      throw new RangeError('products: expected the units of each product, such as { 4000: 2 }')
    this.#seats = new MemorySeats(products, this.#now)
  }

  /** Moves this connector's clock forward, so that seats, leases and waits end, and a new year begins, at once. */
  advance(ms: number): void {
    if (!Number.isFinite(ms) || ms < 0) throw new RangeError(`ms: ${ms} given, expected 0 or more`)
    this.#originMs += ms
    this.#locks.serve()
  }

  readonly seat: Connector['seat'] = (wanted, options) => new Seat(this.#caller, undefined, wanted, options)

  readonly seats: Connector['seats'] = async (options = {}) => {
    checkOptions('seat.list', options, SEATS)
    this.#closed.signal.throwIfAborted()
    return this.#seats.list(options.product)
  }

  readonly freeUnits: Connector['freeUnits'] = async (product, options = {}) => {
    checkOptions('seat.free', options, CALL)
    checkEncodable({ op: 'seat.free', session: 1, product })
    this.#closed.signal.throwIfAborted()
    return this.#seats.free(product)
  }

  readonly withLock: Connector['withLock'] = async (names, work, options = {}) => {
    checkOptions('lock.acquire', options, WITH_LOCK)
    const asker = { caller: this.#caller, owner: this.#callOwners.next(options.user), isSingleUse: true }
    return runBlock(asker, names, work, options)
  }

  lockLease(names: string | readonly string[], options: UserLeaseOptions): UserLease
  lockLease(names: string | readonly string[], options?: LockLeaseOptions): LockLease
  lockLease(names: string | readonly string[], options?: LockLeaseOptions | UserLeaseOptions) {
    if (namesUser(options)) return new UserLease(this.#caller, names, options)
    return new LockLease({ caller: this.#caller, clock: systemClock, random: systemRandom }, names, options)
  }

  /**
   * With a pool or a framework, `transaction` begins a real transaction. Any other object is your double of the database:
   * your work gets it as its connection, and a rollback returns the numbers but does not undo your writes.
   */
  async numbers<Pool extends object>(pool: Pool): Promise<EverydayNumbers<HandleOf<Pool>>> {
    const source = sourceOf(pool)
    return {
      transaction: (work, options = {}) => this.#numbers.transaction(source, work, options),
      close: () => undefined,
    }
  }

  async close(): Promise<void> {
    this.#closed.abort(new ClosedError('the connector was closed'))
    this.#locks.cancelWaits()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close()
  }

  async #call(request: AnyRequest, options: CallOptions): Promise<unknown> {
    const command = commandIn(request)
    this.#closed.signal.throwIfAborted()
    checkEncodable(request)
    const trouble = checkCallOptions(command.op, options)
    if (trouble !== undefined) throw trouble
    if (options.signal?.aborted) throw new AbortedError(command.op, options.signal.reason)
    this.#locks.serve()
    try {
      const answer = this.#answer(command, request.op === 'session.call' ? request.session : 0)
      return await this.#caller.within(Promise.resolve(answer), command.op, options)
    } catch (error) {
      if (command.op === 'lock.acquire') this.#locks.cancel(command)
      throw error
    } finally {
      this.#locks.serve()
    }
  }

  /** @param session the session of a lease with a key, or 0 for any other request */
  #answer(request: AnyRequest, session: number): unknown {
    switch (request.op) {
      case 'seat.acquire':
        return this.#seats.acquire(request)
      case 'seat.release':
        return this.#seats.release(request)
      case 'lock.acquire':
        this.#leases.checkSave(request)
        return this.#locks.acquire(request, session)
      case 'lock.release':
        return this.#locks.drop(({ token }) => token === request.token)
      case 'lock.get':
        return { holders: this.#locks.holdersOf(request.name) }
      case 'lock.leaseAcquire':
      case 'lock.leaseTakeOver':
        return this.#leases.acquire(request)
      case 'lock.leaseRelease':
        return this.#leases.release(request)
      case 'session.begin':
        return { session: this.#leases.sessionOf(request.key) }
      case 'lock.lease':
        return this.#leases.renew(session, request)
      case 'session.renew':
        return {}
      case 'session.close':
        return this.#locks.drop((hold) => hold.session === session)
      default:
        throw notModeled(request.op, 'this call')
    }
  }
}
