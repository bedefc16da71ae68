import type { LicenseWaiter, Pool } from './pool.ts'
import type { CountedRule, PoolRules } from './rules.ts'

/**
 * The cached reason why a license rule blocks a waiting request, regardless of free units: a `max` rule, or a
 * reservation for others.
 */
export interface RuleBlock {
  readonly rules: PoolRules
  /**
   * The `max` rule that blocks the request. Undefined if the request is blocked because the remaining units are
   * reserved for others and it has no reservation itself.
   */
  readonly bound: CountedRule | undefined
  /** The number of units that the request needs in addition to those that its consumer already has. */
  readonly need: number
}

/** The entry of a waiting check-out in the queue of one pool. */
export class PoolQueueEntry {
  readonly caller: LicenseWaiter
  readonly pool: Pool
  readonly key: string | undefined
  /**
   * The rule that blocked this waiting request when it was last evaluated, or undefined. The cached value is cleared
   * when the units of the request's consumer change.
   */
  hold: RuleBlock | undefined = undefined
  previous: PoolQueueEntry | undefined = undefined
  next: PoolQueueEntry | undefined = undefined

  constructor(caller: LicenseWaiter, pool: Pool) {
    this.caller = caller
    this.pool = pool
    this.key = caller.asked.keyIn(pool)
  }
}
