import type { Grant } from '../license/grant.ts'
import type { Pool } from '../license/pool.ts'
import { type CountedRule, type Subject, unfilledOf } from '../license/rules.ts'

interface Reserved {
  readonly units: number
  /** The number of units that `reserve` rules set aside and that may stay unused in some order of sign-ins. */
  readonly unfilled: number
}

/** Finds the license holders for whom a `reserve` rule guarantees a unit, in whatever order the users sign in. */
export class Reserves {
  readonly #contested = new Set<CountedRule>()
  readonly #totals = new Map<Pool, Reserved>()

  /**
   * Records that a user who has no unit of this pool may request one. That user competes for the units of the `reserve`
   * rules that match it, so these rules no longer guarantee a unit to their current holders.
   */
  contest(pool: Pool, subject: Subject): void {
    for (const bound of pool.rules?.match(subject) ?? []) this.#contested.add(bound)
  }

  /**
   * Returns true if a `reserve` rule guarantees the holder of this grant a unit in every order of sign-ins. Call this
   * method after all sign-ins were simulated.
   */
  protects(real: Grant, { pool, subject }: Grant): boolean {
    const own = pool.rules?.match(subject).filter(isReserve) ?? []
    const bound = own.find((each) => each.used <= each.rule.amount! && !this.#contested.has(each))
    if (bound === undefined) return false
    const all = this.#totals.getOrInsertComputed(pool, () => this.#sum(pool.rules!.bounds.filter(isReserve)))
    const { units, unfilled } = this.#sum(own)
    const ifAllSignOut = bound.used + all.units - units
    const ifOthersStay = real.pool.used + all.unfilled - unfilled
    return Math.max(ifAllSignOut, ifOthersStay) <= pool.inForce
  }

  #sum(bounds: readonly CountedRule[]): Reserved {
    const sum = { units: 0, unfilled: 0 }
    for (const bound of bounds) {
      sum.units += bound.rule.amount!
      sum.unfilled += this.#contested.has(bound) ? bound.rule.amount! : unfilledOf(bound)
    }
    return sum
  }
}

function isReserve({ rule }: CountedRule): boolean {
  return rule.kind === 'reserve'
}
