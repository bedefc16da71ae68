import type { Holder, LockMode } from '../contract.ts'
import { callKinds, type Owner, Resource, ResourceHold } from '../graph.ts'
import type { RowKey } from '../rows.ts'
import type { Timed } from '../timers.ts'
import { Claim, type Waiter } from '../waiter.ts'

/**
 * A lock that is held, waited for, or blocked by a lock-delay (the safety pause after a holder's session expires). Its
 * row is `l/<namespace>\0<name>`. A lock has either one exclusive hold, or any number of shared holds, one for each
 * call or re-entrant owner. A user's lease is an exclusive hold, and one call of that user may hold the lock under it.
 */
export class Lock extends Resource {
  declare firstHold: LockHold | undefined
  declare lastHold: LockHold | undefined
  delay: LockDelay | undefined = undefined
  readonly #table: LockTable

  constructor(key: string, table: LockTable) {
    super(key)
    this.#table = table
  }

  get kind(): 'lock' {
    return 'lock'
  }

  override holdOf(owner: Owner): LockHold | undefined {
    return super.holdOf(owner) as LockHold | undefined
  }

  /** Returns whether any call of this owner holds the lock. */
  hasHoldOfCall(owner: Owner | undefined): boolean {
    return this.someHold((hold) => hold.owner === owner && hold.call !== undefined)
  }

  someHold(test: (hold: LockHold) => boolean): boolean {
    for (let hold = this.firstHold; hold !== undefined; hold = hold.nextOfResource as LockHold | undefined) {
      if (test(hold)) return true
    }
    return false
  }

  /**
   * Returns whether the current holders and the lock-delay (the safety pause after a holder's session expires) allow a
   * new owner to take the lock in this mode. The queue is not considered.
   */
  admits(exclusive: boolean): boolean {
    if (this.delay !== undefined) return false
    return this.firstHold === undefined || !(exclusive || this.firstHold.exclusive)
  }

  vanishIfIdle(): void {
    if (this.firstHold !== undefined || this.firstClaim !== undefined || this.delay !== undefined) return
    this.#table.vanish(this)
  }

  rowKey(): RowKey<'l'> {
    return `l/${this.key}`
  }

  rowValue() {
    // Allocate the array with its exact size. An array that grows by `push` reserves space for 17 elements, and a
    // checkpoint keeps thousands of these arrays.
    const holds = new Array<readonly [number, string, boolean, number, number, number, number]>(
      this.holdCount,
    )
    let ofTasks: number[] | undefined
    let scoped: number[] | undefined
    let overlaps: (readonly [number, number, number, number])[] | undefined
    let calls: (readonly [number, number, number])[] | undefined
    let at = 0
    for (let hold = this.firstHold; hold !== undefined; hold = hold.nextOfResource as LockHold | undefined) {
      const { owner, exclusive, token, sinceMs, count, order } = hold
      holds[at++] = [owner.session.id, owner.name, exclusive, token, sinceMs, count, order]
      const { firstToken, upgradeToken, sharedCount } = hold
      if (firstToken !== token || upgradeToken > 0 || sharedCount > 0) {
        overlaps ??= []
        overlaps.push([order, firstToken, upgradeToken, sharedCount])
      }
      if (hold.call !== undefined) {
        calls ??= []
        calls.push([order, callKinds.indexOf(hold.call), hold.passes])
      }
      if (hold.isOfTask) {
        ofTasks ??= []
        ofTasks.push(order)
      }
      if (!hold.isScoped) continue
      scoped ??= []
      scoped.push(order)
    }
    const { delay } = this
    const lease = this.firstHold?.lease
    if ((calls ?? ofTasks ?? scoped ?? overlaps ?? delay ?? lease) === undefined) return { holds }
    return {
      holds,
      ...(ofTasks && { ofTasks }),
      ...(delay && { delay: [delay.deadlineMs, delay.order] as const }),
      ...(scoped && { scoped }),
      ...(overlaps && { overlaps }),
      ...(calls && { calls }),
      ...(lease && { lease: [lease.deadlineMs, lease.untilMs] as const }),
    }
  }
}

interface LockTable {
  vanish(lock: Lock): void
}

/**
 * The hold of one call on a lock, or that of an owner itself. An owner's hold represents all re-entrant grants of that
 * lock that the owner has, and is exclusive while any of these grants may be exclusive.
 */
export class LockHold extends ResourceHold {
  declare readonly resource: Lock
  exclusive: boolean
  /** The number of times that the owner has taken this lock and not yet released it (the re-entrance count). */
  count = 1
  /**
   * For an owner that holds the lock exclusively and has taken it several times: a lower bound on how many of these
   * grants are in shared mode. It is less than `count`.
   */
  sharedCount = 0
  /**
   * The fencing token with which this hold was upgraded from shared to exclusive, or 0. Grants with older tokens are
   * shared.
   */
  upgradeToken = 0
  /** The end of this hold, if it is a user's lease. Such a hold is always the first of its lock. */
  lease: UserLease | undefined = undefined

  constructor(owner: Owner, order: number, lock: Lock, token: number, sinceMs: number, exclusive: boolean) {
    super(owner, order, lock, token, sinceMs)
    this.exclusive = exclusive
  }

  get kind(): 'lock' {
    return 'lock'
  }

  view(): Holder {
    return {
      session: this.owner.session.id,
      client: this.owner.session.client,
      owner: this.owner.name,
      mode: this.exclusive ? 'exclusive' : 'shared',
      token: this.token,
      sinceMs: this.sinceMs,
      count: this.count,
      ...(this.firstToken !== this.token && { firstToken: this.firstToken }),
      ...(this.lease && { untilMs: this.lease.untilMs }),
    }
  }
}

/** The timer that ends a user's lease of one lock. */
export class UserLease implements Timed {
  readonly timer = 'userLease'
  readonly hold: LockHold
  readonly deadlineMs: number
  /** The wall clock time that people are told as the end. A time without a leader makes the real end later. */
  readonly untilMs: number
  heapAt = -1

  constructor(hold: LockHold, deadlineMs: number, untilMs: number) {
    this.hold = hold
    this.deadlineMs = deadlineMs
    this.untilMs = untilMs
  }

  get order(): number {
    return this.hold.order
  }
}

/**
 * The period in which a lock cannot be taken after its holder's session has expired. The holder's process may still be
 * working as if it had the lock.
 */
export class LockDelay implements Timed {
  readonly timer = 'delay'
  readonly lock: Lock
  readonly deadlineMs: number
  readonly order: number
  heapAt = -1

  constructor(lock: Lock, deadlineMs: number, order: number) {
    this.lock = lock
    this.deadlineMs = deadlineMs
    this.order = order
  }
}

/** A waiting request's place in the queue of one lock. */
export class LockClaim extends Claim {
  declare readonly resource: Lock
  readonly exclusive: boolean

  constructor(waiter: Waiter, lock: Lock, exclusive: boolean) {
    super(waiter, lock)
    this.exclusive = exclusive
  }

  /** The hold of its owner that this request takes again. A call never has one. */
  get reentered(): LockHold | undefined {
    return this.waiter.call === undefined ? this.resource.holdOf(this.waiter.owner) : undefined
  }

  get mode(): LockMode {
    return this.exclusive ? 'exclusive' : 'shared'
  }

  /**
   * Returns whether this waiting request can get the lock now. If it re-enters a hold of its owner, the position in the
   * queue is ignored. Otherwise the request must also be first in the queue, or be allowed to overtake it.
   */
  isFree(): boolean {
    const lock = this.resource
    const hold = this.reentered
    if (hold === undefined) return lock.firstClaim!.waiter.order >= this.place && lock.admits(this.exclusive)
    if (hold.exclusive || !this.exclusive) return true
    return lock.holdCount === 1 && lock.delay === undefined
  }

  queues(): boolean {
    return !this.waiter.isPassing && this.reentered === undefined
  }

  isBlockedBy(hold: LockHold): boolean {
    const isOwn = hold.owner === this.waiter.owner && (hold.call ?? this.waiter.call) === undefined
    return !isOwn && (this.exclusive || hold.exclusive)
  }
}
