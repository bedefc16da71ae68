import { QueueFullError, RefusedError } from '../errors.ts'
import type { Granted } from '../holding/holding.ts'
import { queueMicrotask } from '../runtime/real-time.ts'

/**
 * The way in which a lock call interacts with other tasks of the same owner.
 *
 * - `alone` (non-reentrant) waits for all other tasks of its owner, and they all wait for it.
 * - `reentrant` waits only for `alone`.
 * - `chain` (the lock for chained documents) waits like `alone`, but lets `reentrant` calls in, because the work inside
 *   a chain may take the chain's lock again.
 */
export type LockForm = 'reentrant' | 'alone' | 'chain'

/**
 * The number of checks, one per second, after which the client's local queue of lock calls counts as stuck if it has
 * not moved.
 */
const stillChecksMax = 3

type GrantOf = (owner: string, name: string) => Granted | undefined

/**
 * The entry of one lock call in the client's local queue, where it may have to wait for other tasks of its owner. The
 * entry stays in the queue until the call has the lock, or has given up.
 */
export interface LockQueueEntry {
  readonly owner: string
  readonly names: readonly string[]
  readonly form: LockForm
  /**
   * The fencing tokens of the locks inside whose callbacks (of a non-reentrant `withLock`, or of `chain`) this lock
   * call was made.
   */
  readonly within: readonly number[]
  isOverdue?: boolean
  /**
   * True if another task of the same owner has stopped holding or waiting for one of this call's locks since this
   * call's request was last sent. That task may explain why the cluster's answer shows the lock as already held. The
   * flag is updated only while no non-reentrant call is ahead of this call in the local queue.
   */
  hadRival?: boolean
  /**
   * The index in `names` of the lock name that last blocked this call. The next search for a blocking name starts
   * there, so names that become free one by one cost only one pass in total.
   */
  at: number
  /** The number of older lock calls of the same owner that `checkNested` found when it last checked this call. */
  olderCount?: number
  /**
   * The number of consecutive `checkNested` calls that found the same number of older lock calls of this owner. At
   * `stillChecksMax`, the queue counts as stuck, and this call may overtake the older ones.
   */
  stillChecks: number
  waiting?: { readonly resolve: () => void; readonly reject: (error: unknown) => void } | undefined
}

/**
 * The client's local queue for lock calls. The cluster treats all tasks of one owner as the same holder, so tasks of
 * one owner that must exclude each other wait in this queue.
 */
export class LockQueue {
  readonly #sizeMax: number
  readonly #grantOf: GrantOf
  /** The queued lock calls for each owner and lock name, in the order of the calls. */
  readonly #queues = new Map<string, Set<LockQueueEntry>>()
  readonly #places = new Set<LockQueueEntry>()
  /**
   * The number of queued lock calls that ask for several names. Only such a call can block the queue of a free name,
   * while it waits for another name. So if this number is 0, no call needs to overtake another.
   */
  #multiNameCallCount = 0
  readonly #changedOwners = new Set<string>()
  #end: { readonly error: unknown } | undefined

  constructor(sizeMax: number, grantOf: GrantOf) {
    this.#sizeMax = sizeMax
    this.#grantOf = grantOf
  }

  /**
   * Adds a lock call to the local queue of each of its names, and returns its entry.
   *
   * @throws QueueFullError, or the error with which the session has ended
   */
  enter(owner: string, names: readonly string[], form: LockForm, within: readonly number[]): LockQueueEntry {
    if (this.#end !== undefined) throw this.#end.error
    if (this.#places.size >= this.#sizeMax) throw new QueueFullError('lock.acquire', this.#sizeMax)
    const place: LockQueueEntry = { owner, names, form, within, at: 0, stillChecks: 0 }
    if (names.length > 1) this.#multiNameCallCount++
    this.#places.add(place)
    for (const name of names) {
      const key = keyOf(owner, name)
      this.#queues.set(key, (this.#queues.get(key) ?? new Set<LockQueueEntry>()).add(place))
    }
    return place
  }

  /**
   * Returns a lock name for which the queued call must wait, and how many other local calls want that name. Returns
   * undefined if the call can proceed.
   */
  obstacle(place: LockQueueEntry): { readonly name: string; readonly queued: number } | undefined {
    const { names } = place
    for (let tried = 0; tried < names.length; tried++, place.at = (place.at + 1) % names.length) {
      const name = names[place.at]!
      const queue = this.#queues.get(keyOf(place.owner, name))!
      const mustWait =
        place.form === 'reentrant'
          ? this.barsReentry(place.owner, name, place)
          : firstOf(queue) !== place || this.#grantOf(place.owner, name) !== undefined
      if (mustWait) return { name, queued: queue.size - 1 }
    }
    return undefined
  }

  isHeldAlone(owner: string, name: string): boolean {
    return this.#grantOf(owner, name)?.isAlone === true
  }

  /**
   * Returns true if a re-entrant lock call must wait, because a non-reentrant call of the same owner holds the name or
   * is ahead in the queue. If the owner holds the name re-entrantly, the call never waits: it may come from the task
   * that holds the lock, and would then wait for itself.
   */
  barsReentry(owner: string, name: string, place?: LockQueueEntry): boolean {
    const grant = this.#grantOf(owner, name)
    if (grant !== undefined || this.#places.size === 0) return grant?.isAlone === true
    for (const earlier of this.#queues.get(keyOf(owner, name)) ?? []) {
      if (earlier === place) break
      if (earlier.form === 'alone') return true
    }
    return false
  }

  /**
   * Resolves when no other task of the same owner blocks the queued lock call, or when the call may overtake the calls
   * ahead of it.
   */
  wait(place: LockQueueEntry): Promise<void> {
    return new Promise((resolve, reject) => {
      place.waiting = { resolve, reject }
      this.#changed(place.owner)
    })
  }

  /**
   * Marks a queued lock call as having waited so long that a deadlock is suspected. The client cannot tell which async
   * task holds a non-reentrant lock from `lock()`. It now assumes that this call's task may hold such a lock, which can
   * let the call overtake others in the queue.
   */
  markOverdue(place: LockQueueEntry): void {
    place.isOverdue = true
    this.#changed(place.owner)
  }

  /**
   * Lets a lock call overtake the calls ahead of it in the client's local queue, if it may. Call this once a second for
   * each waiting call whose task already holds a lock.
   *
   * Overtaking prevents a deadlock that the client cannot see: the calls ahead may be waiting in the cluster for the
   * lock that this task holds. It is unfair only to an older, unsent call that asks for several locks. Such a call is
   * overtaken only if no older call of the same owner has ended for `stillChecksMax` checks.
   */
  checkNested(place: LockQueueEntry): void {
    const older: LockQueueEntry[] = []
    for (const other of this.#places) {
      if (other === place) break
      if (other.owner === place.owner) older.push(other)
    }
    place.stillChecks = older.length === place.olderCount ? place.stillChecks + 1 : 0
    place.olderCount = older.length
    if (place.names.some((name) => this.#holder(place, name) !== undefined)) return
    const names = new Set(place.names)
    const isBehindList = older.some(
      (other) =>
        other.waiting !== undefined && other.names.length > 1 && other.names.some((name) => names.has(name)),
    )
    if (!isBehindList || place.stillChecks >= stillChecksMax) wake(place)
  }

  leave(place: LockQueueEntry): void {
    this.#places.delete(place)
    if (place.names.length > 1) this.#multiNameCallCount--
    for (const name of place.names) {
      const key = keyOf(place.owner, name)
      const queue = this.#queues.get(key)!
      queue.delete(place)
      if (queue.size === 0) this.#queues.delete(key)
    }
    for (const name of place.names) this.freed(place.owner, name)
  }

  /**
   * Wakes the queued lock calls that can proceed after the owner has stopped holding, or waiting for, the given lock
   * name.
   */
  freed(owner: string, name: string): void {
    if (this.#places.size === 0) return
    this.#changed(owner)
    for (const place of this.#queues.get(keyOf(owner, name)) ?? []) {
      place.hadRival = true
      if (place.waiting !== undefined && this.obstacle(place) === undefined) wake(place)
      if (place.form !== 'reentrant') return
    }
  }

  /** Wakes the re-entrant calls that wait behind other calls for a name which their owner now holds re-entrantly. */
  heldReentrantly(owner: string, name: string): void {
    if (this.#places.size === 0) return
    for (const place of this.#queues.get(keyOf(owner, name)) ?? []) {
      if (place.form === 'reentrant' && place.waiting !== undefined && this.obstacle(place) === undefined)
        wake(place)
    }
  }

  /**
   * Rejects the owner's lock calls that wait in the local queue, when the owner is released. They get the same
   * `canceled` error as calls that wait in the cluster.
   */
  cancel(owner: string): void {
    for (const place of this.#places) {
      if (place.owner === owner) place.waiting?.reject(new RefusedError('lock.acquire', 'canceled', {}))
    }
  }

  end(error: unknown): void {
    this.#end = { error }
    for (const place of this.#places) place.waiting?.reject(error)
  }

  /**
   * Schedules a search for the owner's queued lock calls that may overtake others. The search runs in a microtask, so
   * that the release of many names causes only one search.
   */
  #changed(owner: string): void {
    if (this.#multiNameCallCount === 0 || this.#changedOwners.has(owner)) return
    this.#changedOwners.add(owner)
    queueMicrotask(() => {
      this.#changedOwners.delete(owner)
      this.#wakeOvertakers(owner)
    })
  }

  /**
   * Lets a queued lock call overtake the calls ahead of it, if all its names are free and its task holds a lock that a
   * queued call is waiting for. Keeping the order in that case could cause a deadlock.
   */
  #wakeOvertakers(owner: string): void {
    const own = [...this.#places].filter((place) => place.owner === owner)
    const waiting = own.filter((place) => place.waiting !== undefined)
    const sent = new Set(own.flatMap((place) => (place.waiting === undefined ? place.names : [])))
    const isFree = (place: LockQueueEntry) =>
      place.names.every((name) => !sent.has(name) && this.#holder(place, name) === undefined)
    let awaited: Granted[] | undefined
    for (const place of waiting) {
      if (!isFree(place)) continue
      awaited ??= [
        ...new Set(waiting.flatMap((one) => one.names.flatMap((name) => this.#holder(one, name) ?? []))),
      ]
      if (!awaited.some((grant) => mayHold(place, grant))) continue
      for (const name of place.names) sent.add(name)
      wake(place)
    }
  }

  #holder({ owner, form }: LockQueueEntry, name: string): Granted | undefined {
    const grant = this.#grantOf(owner, name)
    return form !== 'reentrant' || grant?.isAlone ? grant : undefined
  }
}

/**
 * Returns true if the granted lock may be held by the task that made the queued call. A re-entrant lock counts as held
 * by all tasks of its owner. A lock whose task is unknown (`isPlain`) counts only after the call has waited for a long
 * time.
 */
function mayHold(
  { within, isOverdue = false }: LockQueueEntry,
  { isAlone, isPlain, lockToken }: Granted,
): boolean {
  return isPlain ? isOverdue : !isAlone || within.some((one) => one === lockToken)
}

function wake(place: LockQueueEntry): void {
  place.waiting?.resolve()
  place.waiting = undefined
}

/**
 * Builds the map key for an owner and a lock name. The NUL separator is unambiguous, because names contain no control
 * characters.
 */
function keyOf(owner: string, name: string): string {
  return `${owner}\0${name}`
}

function firstOf(queue: Set<LockQueueEntry> | undefined): LockQueueEntry | undefined {
  return queue?.values().next().value
}
