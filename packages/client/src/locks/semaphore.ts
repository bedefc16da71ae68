import { Ending } from '../holding/ending.ts'
import { Held } from '../holding/held.ts'
import type { Holding } from '../holding/holding.ts'
import { holdingsOf } from '../holding/holdings.ts'
import { refusalOfLost } from '../holding/loss.ts'
import { CALL, checkOptions, WAIT } from '../known-options.ts'
import { releaseAtEnd } from '../runtime/disposal.ts'
import { type Caller, type CallOptions, hold } from '../session/caller.ts'

/** The permits of a semaphore that an owner has acquired with one call. */
export class Permits extends Held {
  readonly owner: string
  readonly name: string
  readonly count: number
  readonly token: number
  readonly #caller: Caller
  readonly #holding: Holding
  readonly #ending = new Ending<void>()

  constructor(caller: Caller, grant: Pick<Permits, 'owner' | 'name' | 'count' | 'token'> & { held: number }) {
    const { owner, name, count, held } = grant
    const holding = holdingsOf(caller).add({
      kind: 'semaphore',
      owner,
      keys: [name],
      isFirst: () => held === count,
    })
    super(holding)
    this.#holding = holding
    this.#caller = caller
    this.owner = grant.owner
    this.name = grant.name
    this.count = grant.count
    this.token = grant.token
  }

  /**
   * Releases the semaphore permits. A second call releases nothing more.
   *
   * @throws RefusedError `notHolder` if the permits were lost, SessionLostError
   */
  async release(options: CallOptions = {}): Promise<void> {
    checkOptions('semaphore.release', options, CALL)
    const released = this.#ending.once(() => {
      const { error } = this.#holding
      if (error !== undefined) return Promise.reject(refusalOfLost('semaphore.release', error))
      this.#holding.giveBack()
      return this.#caller.call(
        { op: 'semaphore.release', owner: this.owner, name: this.name, permits: this.count },
        {},
        () => undefined,
      )
    })
    return this.#caller.within(released, 'semaphore.release', options)
  }

  /** Calls {@link release} at the end of an `await using` block. */
  async [Symbol.asyncDispose](): Promise<void> {
    await releaseAtEnd(() => this.release(), this.#ending)
  }
}

export interface AcquireOptions extends CallOptions {
  /**
   * How long to wait in the queue for the permits, as in {@link LockOptions}: at most 24 h, and 0 does not wait. By
   * default, the call waits until the permits are granted or `signal` fires.
   */
  readonly waitMs?: number
}

/** A handle through which one owner uses a named semaphore. */
export class Semaphore {
  readonly owner: string
  readonly name: string
  readonly #caller: Caller
  readonly #total: number | undefined

  /** @param total the semaphore's total number of permits; used only if `acquire` has to create the semaphore */
  constructor(caller: Caller, owner: string, name: string, total: number | undefined) {
    this.#caller = caller
    this.owner = owner
    this.name = name
    this.#total = total
  }

  /**
   * Acquires `count` permits of the semaphore.
   *
   * @throws RefusedError `noPermits`, `timeout`, `unknownSemaphore`, `permitsExceedTotal`, `deadlock`
   */
  async acquire(count = 1, options: AcquireOptions = {}): Promise<Permits> {
    checkOptions('semaphore.acquire', options, WAIT)
    const total = this.#total
    return hold(
      this.#caller,
      {
        op: 'semaphore.acquire',
        owner: this.owner,
        name: this.name,
        permits: count,
        ...(total === undefined ? {} : { total }),
        waitMs: options.waitMs ?? -1,
      },
      options,
      (result, session) => new Permits(session, { owner: this.owner, name: this.name, count, ...result }),
    )
  }

  /**
   * Sets the semaphore's total number of permits, and makes the semaphore permanent. If more permits than the new total
   * are in use, no permits are granted until enough have been released.
   */
  async set(total: number, options: CallOptions = {}): Promise<{ total: number; used: number }> {
    checkOptions('semaphore.set', options, CALL)
    return this.#caller.call({ op: 'semaphore.set', name: this.name, total }, options)
  }

  /**
   * Deletes a permanent semaphore as soon as it has no holder and no waiting request. Returns false if the semaphore
   * does not exist or was not permanent.
   */
  async delete(options: CallOptions = {}): Promise<boolean> {
    checkOptions('semaphore.delete', options, CALL)
    return this.#caller.call({ op: 'semaphore.delete', name: this.name }, options, (result) => result.deleted)
  }
}
