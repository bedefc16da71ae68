import type { Holder, LockMode } from '../contract.ts'
import { type Owner, Resource, ResourceHold } from '../graph.ts'
import type { RowKey } from '../rows.ts'
import { Claim, type Waiter } from '../waiter.ts'

/**
 * A semaphore, stored as the row `m/<namespace>\0<name>`. Unless `semaphore.set` has defined it, it exists only while
 * it is held or waited for. `used` is always the sum of the held permits, and exceeds `total` only after the total was
 * lowered.
 */
export class Semaphore extends Resource {
  declare firstHold: PermitHold | undefined
  declare lastHold: PermitHold | undefined
  declare firstClaim: PermitClaim | undefined
  total: number
  used = 0
  explicit = false
  readonly #table: SemaphoreTable

  constructor(key: string, total: number, table: SemaphoreTable) {
    super(key)
    this.total = total
    this.#table = table
  }

  get kind(): 'semaphore' {
    return 'semaphore'
  }

  override holdOf(owner: Owner): PermitHold | undefined {
    return super.holdOf(owner) as PermitHold | undefined
  }

  vanishIfIdle(): void {
    if (this.explicit || this.firstHold !== undefined || this.firstClaim !== undefined) return
    this.#table.vanish(this)
  }

  rowKey(): RowKey<'m'> {
    return `m/${this.key}`
  }

  rowValue() {
    const holds: (readonly [number, string, number, number, number, number])[] = []
    for (
      let hold = this.firstHold;
      hold !== undefined;
      hold = hold.nextOfResource as PermitHold | undefined
    ) {
      holds.push([hold.owner.session.id, hold.owner.name, hold.permits, hold.token, hold.sinceMs, hold.order])
    }
    return { total: this.total, explicit: this.explicit, holds }
  }
}

interface SemaphoreTable {
  vanish(semaphore: Semaphore): void
}

/** All permits that one owner holds of one semaphore. */
export class PermitHold extends ResourceHold {
  declare readonly resource: Semaphore
  permits: number

  constructor(
    owner: Owner,
    order: number,
    semaphore: Semaphore,
    token: number,
    sinceMs: number,
    permits: number,
  ) {
    super(owner, order, semaphore, token, sinceMs)
    this.permits = permits
  }

  get kind(): 'permits' {
    return 'permits'
  }

  view(): Holder {
    return {
      session: this.owner.session.id,
      client: this.owner.session.client,
      owner: this.owner.name,
      mode: 'shared',
      token: this.token,
      sinceMs: this.sinceMs,
      count: this.permits,
    }
  }
}

/** A waiting request's place in the queue of one semaphore. */
export class PermitClaim extends Claim {
  declare readonly resource: Semaphore
  readonly permits: number

  constructor(waiter: Waiter, semaphore: Semaphore, permits: number) {
    super(waiter, semaphore)
    this.permits = permits
  }

  get mode(): LockMode {
    return 'shared'
  }

  isFree(): boolean {
    const semaphore = this.resource
    return semaphore.firstClaim === this && semaphore.used + this.permits <= semaphore.total
  }

  queues(): boolean {
    return true
  }

  /**
   * Returns whether this waiting request needs permits of the given hold: it could not be granted even if all other
   * holders released theirs.
   */
  isBlockedBy(hold: PermitHold): boolean {
    const { owner } = this.waiter
    if (hold.owner === owner) return false
    const own = this.resource.holdOf(owner)?.permits ?? 0
    return this.resource.total - own - hold.permits < this.permits
  }
}
