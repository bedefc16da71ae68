import { RefusedError } from '../errors.ts'
import { Ending } from '../holding/ending.ts'
import { Held } from '../holding/held.ts'
import type { Granted, Holding } from '../holding/holding.ts'
import { type Holdings, holdingsOf } from '../holding/holdings.ts'
import { releaseAtEnd } from '../runtime/disposal.ts'
import type { Caller, CallOptions } from '../session/caller.ts'
import { modeField } from './lock-mode.ts'
import type { NameScope } from './scoped-name.ts'

/**
 * A lock that an owner holds on one name, or on several names that were acquired in one step. If any one of the names
 * is lost, the whole lock is reported as lost.
 */
export class Lock extends Held {
  readonly owner: string
  readonly names: readonly string[]
  /**
   * The fencing token of the lock. Each new holder gets a larger token. Pass the token to the resource that the lock
   * protects, and let the resource refuse smaller tokens. This is the only protection against a holder that was paused
   * until after its session expired.
   */
  readonly token: number
  /**
   * The re-entrance count of each lock name, in the order of `names`: how many times the owner held the name just after
   * this grant.
   */
  readonly counts: readonly number[]
  readonly #caller: Caller
  readonly #holding: Holding
  readonly #holdings: Holdings
  readonly #ending = new Ending<void>()
  /** The lock names that this grant holds in exclusive mode. */
  #exclusive: readonly string[]
  /** The pending request that downgrades this lock from exclusive to shared, if there is one. */
  #downgrading: Promise<void> | undefined

  constructor(
    caller: Caller,
    grant: Pick<Lock, 'owner' | 'names' | 'token' | 'counts'> &
      Pick<Granted, 'isAlone' | 'isPlain'> & { readonly exclusive?: readonly string[] },
  ) {
    const { owner, names: keys, counts, isAlone = false, isPlain = false } = grant
    const holdings = holdingsOf(caller)
    const holding = holdings.add({
      kind: 'lock',
      owner,
      keys,
      isAlone,
      isPlain,
      lockToken: grant.token,
      isFirst: (at) => counts[at] === 1,
    })
    super(holding)
    this.#holding = holding
    this.#holdings = holdings
    this.#caller = caller
    this.owner = grant.owner
    this.names = grant.names
    this.token = grant.token
    this.counts = grant.counts
    this.#exclusive = grant.exclusive ?? keys
  }

  /**
   * Changes an exclusive lock to shared mode. No other owner can get the lock exclusively in between. Use this to
   * change some data, and then continue to read it together with other readers. The fencing token stays the same. A
   * lock that is already shared does not change. A name stays exclusive while the same owner has another exclusive lock
   * on it.
   *
   * @throws RefusedError `notHolder`, SessionLostError
   */
  downgrade(options: CallOptions = {}): Promise<void> {
    const { owner, token } = this
    if (this.names.length === 0) return Promise.resolve()
    // Refuse to downgrade a lock that was already released. If the owner has acquired the same lock more than once
    // (re-entrantly), all these grants have one token, so the cluster would downgrade another of them.
    if (this.#ending.isSent)
      return Promise.reject(
        new RefusedError('lock.downgrade', 'notHolder', { name: this.names[0], holders: [] }),
      )
    if (this.#downgrading !== undefined) return this.#downgrading
    this.#holdings.hasShared = true
    const mode = this.#exclusive.length > 0 ? 'exclusive' : 'shared'
    const names = mode === 'exclusive' ? this.#exclusive : this.names
    this.#downgrading = this.#caller
      .call({ op: 'lock.downgrade', owner, names, token, mode }, options, () => {
        this.#exclusive = []
      })
      .finally(() => {
        this.#downgrading = undefined
      })
    return this.#downgrading
  }

  /**
   * Releases the lock. A second call waits for the response to the first call, and releases nothing more. The options
   * limit only the wait: the release itself continues.
   *
   * @throws RefusedError `notHolder`, SessionLostError
   */
  release(options: CallOptions = {}): Promise<void> {
    if (this.names.length === 0) return Promise.resolve(this.#holding.giveBack())
    const released = this.#ending.once(() => {
      const answer = this.#send(this.names)
      this.#holding.giveBack()
      return this.names.length === 1 ? answer : answer.catch((error: unknown) => this.#releaseRest(error))
    })
    return this.#caller.within(released, 'lock.release', options)
  }

  #send(names: readonly string[]): Promise<void> {
    const mode =
      this.#holdings.hasShared &&
      this.#downgrading === undefined &&
      modeField(this.names.length, this.#exclusive.length)
    return this.#caller.call(
      { op: 'lock.release', owner: this.owner, names, token: this.token, ...mode },
      {},
      () => undefined,
    )
  }

  /**
   * Releases the lock's names one by one after their joint release was refused with `notHolder`, and then rethrows the
   * error. The cluster releases all names of a request or none, so one lost name would leave the other names held.
   */
  async #releaseRest(error: unknown): Promise<never> {
    if (error instanceof RefusedError && error.code === 'notHolder') {
      await Promise.allSettled(this.names.map((name) => this.#send([name])))
    }
    throw error
  }

  /** Calls {@link release} at the end of an `await using` block. */
  async [Symbol.asyncDispose](): Promise<void> {
    await releaseAtEnd(() => this.release(), this.#ending)
  }
}

export interface LockOptions extends CallOptions, NameScope {
  /** The mode of the lock. Default: `exclusive`. */
  readonly mode?: 'exclusive' | 'shared'
  /**
   * How long to wait in the queue for the lock, at most 24 h. With 0, the call does not wait. By default, the call
   * waits until the lock is granted or `signal` fires.
   */
  readonly waitMs?: number
  /**
   * The priority of the request in a deadlock. The cluster breaks a deadlock by refusing the request with the lowest
   * priority. Default: 0.
   */
  readonly priority?: number
  /**
   * If true (the default), an owner that already has the lock gets it again immediately, with the same token.
   *
   * If false, the call also waits for other tasks of the same owner, such as a second request of one user. The lock
   * calls of those tasks, re-entrant or not, wait for this lock too. So a task that holds a non-reentrant lock and
   * requests the same name again waits for itself, and gets no `deadlock` error.
   *
   * The cluster detects a deadlock between owners that involves such a lock if the lock was taken with `withLock`. If
   * it was taken with `lock`, the deadlocked wait ends after `waitMs`, or fails with `deadlock` after 10 s if there is
   * no `waitMs`.
   */
  readonly reentrant?: boolean
}
