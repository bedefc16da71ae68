import { createHash } from 'node:crypto'
import { limits } from '@tranca/protocol'
import { InvalidRequestError, RefusedError } from '../errors.ts'
import { isTrancaError } from '../known-errors.ts'
import { CALL, checkOptions, LOCK_LEASE, WAIT } from '../known-options.ts'
import {
  type AnyRequest,
  checkEncodable,
  detachedCall,
  type RequestOf,
  type ResultOf,
} from '../operations.ts'
import type { Clock } from '../runtime/clock.ts'
import type { Random } from '../runtime/random.ts'
import { checkCallOptions, withNormalizedWait } from '../session/call-options.ts'
import type { Caller, CallOptions } from '../session/caller.ts'
import { listOfNames } from './scoped-name.ts'

// The owner name under which every lock lease (a lock held for a fixed time) is acquired.
//
// Each lease has its own session, which has no connection. All clients derive the same session from the same key and
// lock names: see docs/scheduled-jobs.md. Until `lock.lease` sets the duration, this session expires two seconds after
// its last request. So a call that fails or crashes halfway needs no cleanup.

const HOLDER = 'lease'
const HEARTBEAT_MS = 500
/**
 * The limit on attempts to acquire a lock lease. It applies only once the call's `waitMs` is used up. Retries are
 * needed because the session that holds the lease may expire between two requests, for example during a change of
 * leader.
 */
const TRIES_MAX = 3

type Step = 'lock.acquire' | 'lock.lease' | 'session.renew' | 'session.close'

/** What sends a lease's requests. They belong to the lease's own session, so any connection can carry them. */
type Carrier = Pick<Caller, 'namespace' | 'call'>

interface LeaseSession {
  readonly session: number
  readonly key: Uint8Array
}

function randomKey(random: Random): string {
  return Buffer.from(random.bytes(limits.sessionKeySize)).toString('hex')
}

export interface LockLeaseOptions {
  /**
   * Any text that identifies the holder of the lease. `LockLease` objects with the same lock names and key are the same
   * holder, even in different processes. Default: each `acquire` is a new holder, with a random key.
   */
  readonly key?: string | undefined
}

export interface AcquireLeaseOptions extends CallOptions {
  /** How long to wait in the queue for the lock, at most 24 h. Default: 0, which does not wait. */
  readonly waitMs?: number
}

/**
 * An exclusive lock that is held for a fixed time, independently of the process. It survives `close()` and a crash.
 *
 * ```ts
 * if (await tranca.lockLease('nightly').tryAcquire(3_600_000)) await nightly()
 * ```
 */
export class LockLease {
  readonly names: readonly string[]
  readonly #caller: Carrier
  readonly #clock: Clock
  readonly #random: Random
  readonly #isKeyGiven: boolean
  #key: string
  /** True once an `acquire` has used `#key`. */
  #isKeyUsed = false
  #token = 0

  /** @throws InvalidRequestError if the options or the key are invalid */
  constructor(
    { caller, clock, random }: { readonly caller: Carrier; readonly clock: Clock; readonly random: Random },
    names: string | readonly string[],
    options: LockLeaseOptions = {},
  ) {
    checkOptions('lock.lease', options, LOCK_LEASE)
    const { key = randomKey(random) } = options
    if (typeof key !== 'string' || key === '') {
      const detail = { field: 'key', value: key === '' ? 'an empty text' : typeof key, expected: 'a text' }
      throw new InvalidRequestError('lock.lease', `key: ${detail.value} given, expected a text`, { detail })
    }
    this.#caller = caller
    this.#clock = clock
    this.#random = random
    this.names = [...new Set(listOfNames('lock.lease', names))]
    this.#key = key
    this.#isKeyGiven = options.key !== undefined
  }

  /**
   * The key that identifies the holder of the lease. With this key and the same lock names, another process can renew
   * or release the lease. If the cluster requires credentials, both processes must authenticate under the same name.
   * Without a given key, it changes with each later `acquire` that succeeds.
   */
  get key(): string {
    return this.#key
  }

  /** The fencing token from the last `acquire` or `renew` on this object, or 0 before the first of these calls. */
  get token(): number {
    return this.#token
  }

  /**
   * Locks all names of the lease, or none. The lease lasts `durationMs` from the grant: at least 2 s, and at most 24 h.
   * If a given key already holds the lease, the duration starts again. Without a given key, the call is a new holder,
   * which also waits for an earlier one of this object: prolong a lease with {@link renew}. After an error other than a refusal, the lease
   * may be held; call {@link release} to end it.
   *
   * @throws RefusedError `held`, `timeout`, `lockDelay`
   */
  async acquire(durationMs: number, given: AcquireLeaseOptions = {}): Promise<void> {
    checkOptions('lock.acquire', given, WAIT)
    const { waitMs = 0, ...options } = given
    const lease = this.#leaseOf(durationMs)
    const optionsLeft = this.#countDown('lock.acquire', options)
    const locks = this.names.map((name) => ({ name, mode: 'exclusive' }) as const)
    const beganMs = this.#clock.now()
    const waitLeft = () => (waitMs > 0 ? Math.max(1, beganMs + waitMs - this.#clock.now()) : waitMs)
    const key = this.#isKeyUsed && !this.#isKeyGiven ? randomKey(this.#random) : this.#key
    this.#isKeyUsed = true
    for (let tries = 1; ; tries++) {
      const wanted = {
        op: 'lock.acquire',
        owner: HOLDER,
        locks,
        waitMs: Math.min(waitMs, waitLeft()),
      } as const
      const request = withNormalizedWait(wanted) as RequestOf<'lock.acquire'>
      checkEncodable(request)
      const session = await this.#begin(optionsLeft(), key)
      try {
        await this.#awaitWithHeartbeat(session, this.#call(session, request, optionsLeft()))
        this.#key = key
        // Send the request that sets the lease's duration without the caller's signal and deadline. An abort at this
        // point would report an error while the lease might be held for hours.
        this.#token = (await this.#call(session, lease, {})).token
        return
      } catch (error) {
        const mayWait = waitMs === -1 || waitLeft() > 1
        if (!isTrancaError(error, 'sessionUnknown') || (tries >= TRIES_MAX && !mayWait)) throw error
      }
    }
  }

  /**
   * Acquires the lease like {@link acquire} and returns true. Returns false instead of throwing if another holder has
   * one of the lock names.
   */
  async tryAcquire(durationMs: number, options: AcquireLeaseOptions = {}): Promise<boolean> {
    try {
      await this.acquire(durationMs, options)
      return true
    } catch (error) {
      if (isTrancaError(error, 'held', 'timeout', 'lockDelay')) return false
      throw error
    }
  }

  /**
   * Sets the lease to end `durationMs` from now, which may shorten or extend it. Any duration below 2 s, including 0
   * and negative values, is treated as 2 s.
   *
   * @throws RefusedError `notHolder` if the lease has ended: another holder may have had the locks since then
   */
  async renew(durationMs: number, options: CallOptions = {}): Promise<void> {
    const request = this.#leaseOf(typeof durationMs === 'number' ? Math.max(1, durationMs) : durationMs)
    const optionsLeft = this.#countDown(request.op, options)
    const session = await this.#begin(optionsLeft())
    try {
      this.#token = (await this.#call(session, request, optionsLeft())).token
    } catch (error) {
      if (!isTrancaError(error, 'sessionUnknown')) throw error
      throw new RefusedError(request.op, 'notHolder', { name: this.names[0], holders: [] })
    }
  }

  /**
   * Releases the locks that this lease's key still holds. Returns false if the key no longer held all of the names. A
   * lease with a different key is not affected.
   */
  async release(options: CallOptions = {}): Promise<boolean> {
    const request = this.#leaseOf(1)
    const optionsLeft = this.#countDown(request.op, options)
    const session = await this.#begin(optionsLeft())
    let wasHeld = true
    try {
      // First shorten the lease to its minimum, which also checks that it is still held. If the release is interrupted
      // after this step, the lease still ends within two seconds.
      await this.#call(session, request, optionsLeft())
    } catch (error) {
      if (!isTrancaError(error, 'notHolder', 'sessionUnknown')) throw error
      wasHeld = false
    }
    await this.#call(session, { op: 'session.close' }, {}).catch((error: unknown) => {
      if (!isTrancaError(error, 'sessionUnknown')) throw error
    })
    return wasHeld
  }

  #leaseOf(durationMs: number): RequestOf<'lock.lease'> {
    const whole = typeof durationMs === 'number' ? Math.ceil(durationMs) : durationMs
    const request = { op: 'lock.lease', owner: HOLDER, names: this.names, durationMs: whole } as const
    checkEncodable(request)
    return request
  }

  /**
   * Returns the connectionless session that holds the lease's lock, and opens that session if it does not
   * exist.
   */
  async #begin(options: CallOptions, leaseKey = this.#key): Promise<LeaseSession> {
    const { namespace } = this.#caller
    const identity = [namespace, leaseKey, ...this.names.toSorted()].join('\0')
    const key = createHash('sha256').update(identity).digest().subarray(0, limits.sessionKeySize)
    const terms = { namespace, client: HOLDER, installation: 'production', ttlMs: limits.ttlMinMs } as const
    const { session } = await this.#caller.call({ op: 'session.begin', key, ...terms }, options)
    return { session, key }
  }

  #call<N extends Step>(
    session: LeaseSession,
    command: RequestOf<N>,
    options: CallOptions,
  ): Promise<ResultOf<N>> {
    const to = { ...session, request: this.#random.bytes(limits.sessionKeySize) }
    const answer: Promise<unknown> = this.#caller.call(detachedCall(to, command as AnyRequest), options)
    return answer as Promise<ResultOf<N>>
  }

  /**
   * Waits for the response to a lock request, and meanwhile sends heartbeats for the lease's session. The request keeps
   * its place in the queue only while that session is alive.
   */
  async #awaitWithHeartbeat(session: LeaseSession, answer: Promise<unknown>): Promise<void> {
    let isWaiting = true
    const next = (): void => {
      if (isWaiting) timer = this.#clock.setTimer(beat, HEARTBEAT_MS)
    }
    // Errors of the heartbeat are ignored, because the waiting lock request fails with the same error.
    const beat = (): void => void this.#call(session, { op: 'session.renew' }, {}).then(next, next)
    let timer = this.#clock.setTimer(beat, HEARTBEAT_MS)
    try {
      await answer
    } finally {
      isWaiting = false
      this.#clock.clearTimer(timer)
    }
  }

  /**
   * Validates the options of a call that has several steps. Returns a function that gives the options for the next
   * step, with the time that remains of the call's deadline.
   */
  #countDown(operation: string, options: CallOptions): () => CallOptions {
    checkOptions(operation, options, CALL)
    const trouble = checkCallOptions(operation, options)
    if (trouble !== undefined) throw trouble
    const { signal, deadlineMs } = options
    const endMs = this.#clock.now() + (deadlineMs ?? 0)
    return () => ({ signal, deadlineMs: deadlineMs && Math.max(1, Math.ceil(endMs - this.#clock.now())) })
  }
}
