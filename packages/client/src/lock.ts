import type { Caller, CallOptions } from './caller.ts'
import { releaseAtEnd } from './disposal.ts'
import { Ending } from './ending.ts'
import { RefusedError } from './errors.ts'
import { Held } from './holding/held.ts'
import type { Granted, Holding } from './holding/holding.ts'
import { type Holdings, holdingsOf } from './holding/holdings.ts'
import { modeField } from './holding/lock-mode.ts'
import type { NameScope } from './scoped-name.ts'

/** A lock that is held: on one name or, taken in one step, on several. It is lost with any of them. */
export class Lock extends Held {
  readonly owner: string
  readonly names: readonly string[]
  /**
   * The fencing token; each grant has a larger one. Pass it to the resource that the lock protects, and let the
   * resource refuse smaller tokens. This is the only protection against a holder that was paused for longer than its
   * session lived.
   */
  readonly token: number
  /** How often this owner now holds each name (re-entrance), in the order of `names`. */
  readonly counts: readonly number[]
  readonly #caller: Caller
  readonly #holding: Holding
  readonly #holdings: Holdings
  readonly #ending = new Ending<void>()
  /** The names that this grant has exclusively. */
  #exclusive: readonly string[]
  /** A downgrade that has no answer yet. */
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
   * An exclusive lock becomes shared, and no other owner holds it alone in between. Use it to change something and then
   * continue to read together with others. The token stays the same. If the lock is already shared, nothing changes.
   * The name stays exclusive while the owner has another exclusive lock on it.
   *
   * @throws RefusedError `notHolder`, SessionLostError
   */
  downgrade(options: CallOptions = {}): Promise<void> {
    const { owner, token } = this
    // The cluster would take it for another grant with the same token.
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
   * Releases the lock. A second call waits for the first one's answer and releases nothing more. The options limit only
   * the wait: the release itself continues.
   *
   * @throws RefusedError `notHolder`, SessionLostError
   */
  release(options: CallOptions = {}): Promise<void> {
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

  /** The cluster releases all names or none. If one was taken away, the others would stay held. */
  async #releaseRest(error: unknown): Promise<never> {
    if (error instanceof RefusedError && error.code === 'notHolder') {
      await Promise.allSettled(this.names.map((name) => this.#send([name])))
    }
    throw error
  }

  /** For `await using`: as {@link release}. */
  async [Symbol.asyncDispose](): Promise<void> {
    await releaseAtEnd(() => this.release(), this.#ending)
  }
}

export interface LockOptions extends CallOptions, NameScope {
  /** Default `exclusive`. */
  readonly mode?: 'exclusive' | 'shared'
  /**
   * How long to wait in the queue. 0: do not wait. At most 24 h. Default: until it is granted or `signal` fires.
   */
  readonly waitMs?: number
  /** Selects the victim of a deadlock: the lowest value is refused first. Default 0. */
  readonly priority?: number
  /**
   * Default true: an owner that has the lock gets it again at once, with the same token. False: the call also waits for other
   * tasks of the same owner, such as a second request of one user, and their calls of either form wait for it. So a task that asks
   * again for a name that it has in this way waits for itself. A deadlock through such a lock is found if the lock was taken
   * with `withLock`; with `lock`, it ends by `waitMs`, or as `deadlock` after 10 s if there is none.
   */
  readonly reentrant?: boolean
}
