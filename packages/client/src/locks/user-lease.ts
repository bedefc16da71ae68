import { InvalidRequestError } from '../errors.ts'
import { isTrancaError } from '../known-errors.ts'
import { CALL, checkOptions, SAVE, TAKE_OVER, USER_LEASE } from '../known-options.ts'
import { checkEncodable, type RequestOf } from '../operations.ts'
import type { Caller, CallOptions } from '../session/caller.ts'
import { CallOwners } from './call-owners.ts'
import type { BlockOptions, TaskLock } from './lock.ts'
import { listOfNames } from './scoped-name.ts'
import { runBlock } from './take-lock.ts'

export interface UserLeaseOptions {
  /**
   * The name of the application, in at most 200 bytes. Give the same name on all of its servers. Users of different
   * applications are different holders, and cannot take over from each other.
   */
  readonly application: string
  /** The user who holds the lease, in at most 200 bytes. Other users see this text. */
  readonly user: string
}

/** The user who has a lease. The times are milliseconds since 1970. */
export interface LeaseHolder extends UserLeaseOptions {
  readonly sinceMs: number
  readonly untilMs: number
}

export interface TakeOverOptions extends CallOptions {
  /** A text for the cluster's history. */
  readonly reason?: string | undefined
}

export interface SaveOptions extends CallOptions, Pick<BlockOptions, 'guardsRows'> {}

const saveOwners = new CallOwners()

/** Returns whether the options of `lockLease` ask for a user's lease. A `user` that is undefined does so too, and is refused. */
export function namesUser(options: unknown): options is UserLeaseOptions {
  return typeof options === 'object' && options !== null && ('user' in options || 'application' in options)
}

/**
 * An edit lock: an exclusive lock that belongs to a user for a time, on every server of an application. Its calls never wait.
 *
 * ```ts
 * const lease = tranca.lockLease('order/42', { application: 'shop', user: 'maria' })
 * await lease.acquire(600_000) // put lease.token into the form
 * await lease.save(form.token, () => store(form)) // in a later request
 * ```
 */
export class UserLease {
  readonly names: readonly string[]
  readonly application: string
  readonly user: string
  readonly #caller: Caller
  #grant = { token: 0, sinceMs: 0, untilMs: 0 }

  /** @throws InvalidRequestError if the names or the options are invalid */
  constructor(caller: Caller, names: string | readonly string[], options: UserLeaseOptions) {
    checkOptions('lock.leaseAcquire', options, USER_LEASE)
    this.#caller = caller
    this.names = [...new Set(listOfNames('lock.leaseAcquire', names))]
    this.application = options.application
    this.user = options.user
    checkEncodable({ op: 'lock.leaseAcquire', ...this.#terms(1) })
  }

  /** The fencing token from the last `acquire`, `renew` or `takeOver` on this object, or 0. Pass it to {@link save}. */
  get token(): number {
    return this.#grant.token
  }

  /** Since when the user has the lease, in milliseconds since 1970, as of the call that set {@link token}. */
  get sinceMs(): number {
    return this.#grant.sinceMs
  }

  /** When the lease ends, in milliseconds since 1970, as of the call that set {@link token}. */
  get untilMs(): number {
    return this.#grant.untilMs
  }

  /**
   * Takes all names or none, and renews those that the user has already. The lease ends `durationMs` from now: at least
   * 2 s, and at most 24 h. After an error other than a refusal, the lease may be held.
   *
   * @throws RefusedError `held`, whose `detail` is a {@link LeaseHolder} if a user has the name; `lockDelay`
   */
  async acquire(durationMs: number, options: CallOptions = {}): Promise<void> {
    await this.#take({ op: 'lock.leaseAcquire', ...this.#terms(durationMs) }, options)
  }

  /** Acquires the lease like {@link acquire} and returns true. Returns false if another holder has one of the names. */
  async tryAcquire(durationMs: number, options: CallOptions = {}): Promise<boolean> {
    try {
      await this.acquire(durationMs, options)
      return true
    } catch (error) {
      if (isTrancaError(error, 'held', 'lockDelay')) return false
      throw error
    }
  }

  /**
   * Sets the lease to end `durationMs` from now. Any duration below 2 s, including 0 and negative values, counts as 2 s.
   *
   * @throws RefusedError `notHolder` if the user does not have every name
   */
  async renew(durationMs: number, options: CallOptions = {}): Promise<void> {
    const terms = this.#terms(typeof durationMs === 'number' ? Math.max(1, durationMs) : durationMs)
    await this.#take({ op: 'lock.leaseAcquire', ...terms, renewOnly: true }, options)
  }

  /**
   * Acquires the lease like {@link acquire}, even if another user of the application has it. The application decides who
   * may do that. The cluster's history names both users.
   *
   * @throws RefusedError `held` while a save runs (`detail.isSaving`), or if anything else holds a name; `lockDelay`
   */
  async takeOver(durationMs: number, options: TakeOverOptions = {}): Promise<void> {
    checkOptions('lock.leaseTakeOver', options, TAKE_OVER)
    const { reason = '', ...rest } = options
    await this.#take({ op: 'lock.leaseTakeOver', ...this.#terms(durationMs), reason }, rest)
  }

  /** Ends the user's lease. Returns false if the user did not have every name. Other holders keep their names. */
  async release(options: CallOptions = {}): Promise<boolean> {
    checkOptions('lock.leaseRelease', options, CALL)
    const { names, application, user } = this
    return (await this.#caller.call({ op: 'lock.leaseRelease', names, application, user }, options)).wasHeld
  }

  /** Returns the user who has a lease of one of the names, whoever that is, or undefined if there is none. */
  async holder(options: CallOptions = {}): Promise<LeaseHolder | undefined> {
    checkOptions('lock.get', options, CALL)
    const { namespace } = this.#caller
    const locks = await Promise.all(
      this.names.map((name) => this.#caller.call({ op: 'lock.get', namespace, name }, options)),
    )
    for (const { owner, client, sinceMs, untilMs } of locks.flatMap(({ holders }) => holders))
      if (untilMs !== undefined) return { user: owner, application: client, sinceMs, untilMs }
    return undefined
  }

  /**
   * Runs `work` under the user's lease, like `withLock`. Nobody else gets the names until `work` has ended, even if the lease
   * ends first. Call `numbers.transaction` inside `work`.
   *
   * @param token the lease's {@link token} from the time at which the page read the record, as a number or as digits
   * @throws RefusedError, without running `work`: `notHolder` if the user has lost the lease since then; `held` while another
   *   save of the lease runs
   */
  async save<T>(
    token: number | string,
    work: (lock: TaskLock) => T | Promise<T>,
    options: SaveOptions = {},
  ): Promise<T> {
    checkOptions('lock.acquire', options, SAVE)
    const { application, user } = this
    const lease = { application, user, token: tokenOf(token) }
    const asker = { caller: this.#caller, owner: saveOwners.next(user), isSingleUse: true, lease }
    return runBlock(asker, this.names, work, { ...options, waitMs: 0 })
  }

  #terms(durationMs: number) {
    const { names, application, user } = this
    return {
      names,
      application,
      user,
      durationMs: typeof durationMs === 'number' ? Math.ceil(durationMs) : durationMs,
    }
  }

  async #take(
    request: RequestOf<'lock.leaseAcquire' | 'lock.leaseTakeOver'>,
    options: CallOptions,
  ): Promise<void> {
    checkOptions(request.op, options, CALL)
    this.#grant = await this.#caller.call(request, options)
  }
}

function tokenOf(given: unknown): number {
  if ((typeof given === 'number' || typeof given === 'string') && /^\d{1,15}$/.test(String(given)))
    return Number(given)
  const value = typeof given === 'string' ? 'another text' : String(given)
  const detail = { field: 'token', value, expected: 'the token that the lease had when the page was shown' }
  throw new InvalidRequestError('lock.acquire', `token: ${value} given, expected ${detail.expected}`, {
    detail,
  })
}
