import { InvalidRequestError, RefusedError } from '../errors.ts'
import { Ending } from '../holding/ending.ts'
import { Held } from '../holding/held.ts'
import type { Holding } from '../holding/holding.ts'
import { type Holdings, holdingsOf } from '../holding/holdings.ts'
import { CALL, checkOptions } from '../known-options.ts'
import { anySignal } from '../runtime/any-signal.ts'
import { releaseAtEnd } from '../runtime/disposal.ts'
import type { Caller, CallOptions } from '../session/caller.ts'
import { modeField } from './lock-mode.ts'
import type { NameScope } from './scoped-name.ts'

/** What the cluster has granted to one request. */
interface LockGrant extends Pick<Lock, 'owner' | 'names' | 'token' | 'counts'> {
  readonly exclusive?: readonly string[]
  /** False for a re-entrant lock, which the owner itself holds. */
  readonly isOfCall?: boolean
}

/** The place of a lock inside the lock that its call has passed as `within`. */
interface Nesting {
  /** All names of the call: those from the cluster, and those of `borrowed`. */
  readonly names: readonly string[]
  readonly within: Lock | undefined
  /** The enclosing locks whose names the call uses without asking the cluster. */
  readonly borrowed: readonly Lock[]
}

/**
 * A lock on one name, or on several names that were acquired in one step. If any one of the names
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
   * this grant. It is 1 unless the lock is re-entrant.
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

  readonly #grant: LockGrant
  readonly #within: Lock | undefined
  readonly #borrowed: readonly Lock[]
  /** The number of locks that use this lock's grant: this one, and those that have borrowed it. The last one releases it. */
  #users = 1
  #isOpen = true
  #joined: ReturnType<typeof anySignal> | undefined

  constructor(
    caller: Caller,
    grant: LockGrant,
    { names, within, borrowed }: Nesting = { names: grant.names, within: undefined, borrowed: [] },
  ) {
    const { owner, names: keys, counts, isOfCall = false } = grant
    const holdings = holdingsOf(caller)
    const isFirst = (at: number) => !isOfCall && counts[at] === 1
    const holding = holdings.add({ kind: 'lock', owner, keys, isOfCall, lockToken: grant.token, isFirst })
    super(holding)
    this.#holding = holding
    this.#holdings = holdings
    this.#caller = caller
    this.#grant = grant
    this.#within = within
    this.#borrowed = borrowed
    this.owner = owner
    this.names = names
    this.token = borrowed.reduce((token, lock) => Math.max(token, lock.ownToken), grant.token)
    this.counts = borrowed.length === 0 ? counts : names.map(() => 1)
    this.#exclusive = grant.exclusive ?? keys
  }

  override get isHeld(): boolean {
    return this.#isOpen && this.#holding.isHeld && this.#borrowed.every((lock) => lock.#holding.isHeld)
  }

  override get signal(): AbortSignal {
    if (this.#borrowed.length === 0 || (!this.#isOpen && this.#joined === undefined)) return super.signal
    this.#joined ??= anySignal(this.usedLocks().map((lock) => lock.#holding.signal))
    return this.#joined.signal
  }

  override get lossReason(): Held['lossReason'] {
    return super.lossReason ?? this.#borrowed.find((lock) => lock.lossReason !== undefined)?.lossReason
  }

  /** @internal True until the program releases this lock, even if it is lost. */
  get isOpen(): boolean {
    return this.#isOpen
  }

  /** @internal The token of this lock's own request, or 0 if it has made none. */
  get ownToken(): number {
    return this.#grant.token
  }

  /** @internal A lock without a request of its own belongs to every session. */
  isOfSession(session: Caller): boolean {
    return this.ownToken === 0 || this.#holdings === holdingsOf(session)
  }

  /** @internal Returns the locks that this one has borrowed, and then this one. */
  usedLocks(): Lock[] {
    return [...this.#borrowed, this]
  }

  /** @internal Returns the locks that stay held while a call runs `within` this one, with the innermost last. */
  provenLocks(): Lock[] {
    const found: Lock[] = []
    for (let lock: Lock | undefined = this; lock?.isOpen; lock = lock.#within)
      found.unshift(...lock.usedLocks())
    return found
  }

  /**
   * @internal Splits the names of a call into those that a proven lock has, and those that the cluster must grant. The
   * borrowed locks stay held until the new lock is released, or until `giveBack`.
   * @throws RefusedError `upgrade` for an exclusive call inside a shared lock; the error of a proven lock that is lost
   */
  static borrow(
    proven: readonly Lock[],
    names: readonly string[],
    mode: LockOptions['mode'],
  ): { borrowed: Lock[]; fresh: readonly string[] } {
    if (proven.length === 0) return { borrowed: [], fresh: names }
    for (const lock of proven) if (lock.#holding.error !== undefined) throw lock.#holding.error
    const borrowed = new Set<Lock>()
    const fresh = names.filter((name) => {
      const lender = proven.findLast((lock) => lock.#grant.names.includes(name))
      if (lender === undefined) return true
      if (mode !== 'shared' && (lender.#downgrading !== undefined || !lender.#exclusive.includes(name))) {
        const hint = ': the enclosing lock has this name in shared mode: take that lock in exclusive mode'
        throw new RefusedError('lock.acquire', 'upgrade', { name, holders: [] }, hint)
      }
      borrowed.add(lender)
      return false
    })
    for (const lock of borrowed) lock.#users++
    return { borrowed: [...borrowed], fresh }
  }

  /** @internal Ends one use of each of these locks. */
  static async giveBack(locks: readonly Lock[], uses = 1): Promise<void> {
    await Promise.all(locks.map((lock) => lock.#leave(uses)))
  }

  /**
   * Changes an exclusive lock to shared mode. No other owner can get the lock exclusively in between. Use this to
   * change some data, and then continue to read it together with other readers. The fencing token stays the same. A
   * lock that is already shared does not change. A re-entrant name stays exclusive while its owner has another exclusive
   * lock on it. Names of the enclosing lock (`within`) do not change.
   *
   * @throws RefusedError `notHolder`, SessionLostError
   */
  async downgrade(options: CallOptions = {}): Promise<void> {
    checkOptions('lock.downgrade', options, CALL)
    const { owner, token, names: own } = this.#grant
    if (own.length === 0) return Promise.resolve()
    // Refuse to downgrade a lock that was already released. If the owner has acquired the same lock more than once
    // (re-entrantly), all these grants have one token, so the cluster would downgrade another of them.
    if (!this.#isOpen)
      return Promise.reject(
        new RefusedError('lock.downgrade', 'notHolder', { name: this.names[0], holders: [] }),
      )
    if (this.#downgrading !== undefined) return this.#downgrading
    if (this.#users > 1) {
      const problem = 'a call `within` this lock still uses its names: wait for that call first'
      return Promise.reject(new InvalidRequestError('lock.downgrade', problem))
    }
    this.#holdings.hasShared = true
    const mode = this.#exclusive.length > 0 ? 'exclusive' : 'shared'
    const names = mode === 'exclusive' ? this.#exclusive : own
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
  async release(options: CallOptions = {}): Promise<void> {
    checkOptions('lock.release', options, CALL)
    const released = this.#ending.once(() => {
      // A release that is repeated after an error has already ended its uses.
      const uses = this.#isOpen ? 1 : 0
      this.#isOpen = false
      this.#joined?.release()
      return this.#borrowed.length === 0 ? this.#leave(uses) : Lock.giveBack(this.usedLocks(), uses)
    })
    return this.names.length === 0 ? released : this.#caller.within(released, 'lock.release', options)
  }

  /** Ends one use of this lock's grant, and releases the grant if no other lock uses it. Rejects if the grant was lost. */
  #leave(uses: number): Promise<void> {
    const { error } = this.#holding
    this.#users -= uses
    if (this.#users > 0) return error === undefined ? Promise.resolve() : Promise.reject(error)
    const { names } = this.#grant
    const answer = names.length === 0 ? Promise.resolve() : this.#send(names)
    this.#holding.giveBack()
    return names.length <= 1 ? answer : answer.catch((refusal: unknown) => this.#releaseRest(refusal))
  }

  #send(names: readonly string[]): Promise<void> {
    const mode =
      this.#holdings.hasShared &&
      this.#downgrading === undefined &&
      modeField(this.#grant.names.length, this.#exclusive.length)
    return this.#caller.call(
      { op: 'lock.release', owner: this.owner, names, token: this.ownToken, ...mode },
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
      await Promise.allSettled(this.#grant.names.map((name) => this.#send([name])))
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
   * The enclosing lock, for a call inside its work. The call gets the names of that lock again without waiting, and a
   * deadlock through them is found at once. Parallel calls that pass the same lock do not exclude each other on its names.
   *
   * `null` says that the call has nothing to do with the locks inside which it has begun, nor with the
   * other locks of its owner. Pass it in a job that a lock's work starts, and does not wait for.
   */
  readonly within?: TaskLock | null | undefined
  /**
   * If true, the owner is the holder instead of this call. It then gets a name again at once if it has taken that name with
   * `reentrant: true`, from any of its tasks. Use it only for an owner that does one thing at a time. Default: false.
   */
  readonly reentrant?: boolean
}

export interface BlockOptions extends LockOptions {
  /**
   * `false` permits the call inside `numbers.transaction`. The lock then ends before the COMMIT, so it must guard something
   * other than the rows of that transaction, such as a file.
   */
  readonly guardsRows?: boolean
}

/** The options of `Connector.withLock`. */
export interface WithLockOptions extends Omit<BlockOptions, 'reentrant'> {
  /**
   * The user whom the monitor shows as the holder of the lock, in at most 200 bytes. The name does not affect which calls
   * exclude each other.
   */
  readonly user?: string | undefined
}

/** The lock that `Connector.withLock` passes to its work. Only `withLock` itself releases the lock. */
export type TaskLock = Pick<Lock, 'names' | 'token' | 'signal' | 'isHeld'>
