import type { Holder, LockMode } from '../contract.ts'
import { Claim, type Owner, Resource, ResourceHold, type Waiter } from '../graph.ts'
import type { RowKey } from '../rows.ts'
import type { Timed } from '../timers.ts'

/**
 * A mutex that is held, waited for, or resting. Row `l/<namespace>\0<name>`.
 * Invariant: one exclusive hold alone, or any number of shared ones, one for each owner.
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

  /** May someone who holds nothing here take it, as far as holders and delay go? */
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
    // An array that grows by `push` has room for 17, and a checkpoint keeps thousands of them.
    const holds = new Array<readonly [number, string, boolean, number, number, number, number]>(
      this.holdCount,
    )
    let ofTasks: number[] | undefined
    let scoped: number[] | undefined
    let overlaps: (readonly [number, number, number, number])[] | undefined
    let at = 0
    for (let hold = this.firstHold; hold !== undefined; hold = hold.nextOfResource as LockHold | undefined) {
      const { owner, exclusive, token, sinceMs, count, order } = hold
      holds[at++] = [owner.session.id, owner.name, exclusive, token, sinceMs, count, order]
      const { firstToken, upgradeToken, sharedCount } = hold
      if (firstToken !== token || upgradeToken > 0 || sharedCount > 0) {
        overlaps ??= []
        overlaps.push([order, firstToken, upgradeToken, sharedCount])
      }
      if (!hold.isOfTask) continue
      ofTasks ??= []
      ofTasks.push(order)
      if (!hold.isScoped) continue
      scoped ??= []
      scoped.push(order)
    }
    const { delay } = this
    if (ofTasks === undefined && overlaps === undefined && delay === undefined) return { holds }
    return {
      holds,
      ...(ofTasks && { ofTasks }),
      ...(delay && { delay: [delay.deadlineMs, delay.order] as const }),
      ...(scoped && { scoped }),
      ...(overlaps && { overlaps }),
    }
  }
}

interface LockTable {
  vanish(lock: Lock): void
}

/** An owner's hold on a lock. It stands for all grants that the owner has of it, and is exclusive while any of them may be. */
export class LockHold extends ResourceHold {
  declare readonly resource: Lock
  exclusive: boolean
  /** Re-entrance. */
  count = 1
  /** Of an exclusive hold: at least so many of its grants are shared. It is less than `count`. */
  sharedCount = 0
  /** Of a hold that was upgraded: grants with older tokens are shared. */
  upgradeToken = 0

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
    }
  }
}

/** The rest of a lock whose holder's session has expired: the process may still be acting on it. */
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

/** A place in a lock's queue. */
export class LockClaim extends Claim {
  declare readonly resource: Lock
  readonly exclusive: boolean

  constructor(waiter: Waiter, lock: Lock, exclusive: boolean) {
    super(waiter, lock)
    this.exclusive = exclusive
  }

  get mode(): LockMode {
    return this.exclusive ? 'exclusive' : 'shared'
  }

  /** A name that the owner holds already is judged by the other holders alone; any other also by its place. */
  isFree(): boolean {
    const lock = this.resource
    const hold = lock.holdOf(this.waiter.owner)
    if (hold === undefined)
      return (lock.firstClaim === this || this.waiter.isPassing) && lock.admits(this.exclusive)
    if (hold.exclusive || !this.exclusive) return true
    return lock.holdCount === 1 && lock.delay === undefined
  }

  queues(): boolean {
    return !this.waiter.isPassing && this.resource.holdOf(this.waiter.owner) === undefined
  }

  isBlockedBy(hold: LockHold): boolean {
    return hold.owner !== this.waiter.owner && (this.exclusive || hold.exclusive)
  }
}
