import type { LicenseRule } from '../contract.ts'
import type { Catalog } from '../license/catalog.ts'
import type { Grant } from '../license/grant.ts'
import { roomFor } from '../license/judge.ts'
import type { Pool } from '../license/pool.ts'
import type { Affected } from './effects.ts'
import { signInOfGrant } from './holders.ts'
import type { Reserves } from './reserves.ts'
import type { Steps } from './types.ts'

/**
 * The limit that a refused check-out has reached: the total of a pool, a `max` rule in that pool, or the per-host limit
 * of the host with this name.
 */
type ReachedLimit = Pool | LicenseRule | string

/**
 * Finds the license holders that got a unit in the preview's simulation, but would be refused with another order of
 * sign-ins.
 */
export class Rivals {
  readonly #reached = new Map<Pool, Map<ReachedLimit, Set<Affected>>>()
  readonly #served: (readonly [real: Grant, scratch: Grant])[] = []
  readonly #reserves: Reserves

  constructor(reserves: Reserves) {
    this.#reserves = reserves
  }

  served(real: Grant, scratch: Grant): void {
    this.#served.push([real, scratch])
  }

  /**
   * Records that a group of license holders was refused at a limit of a pool.
   *
   * @returns true if this was not recorded before
   */
  refusedAt(pool: Pool, limit: ReachedLimit, group: Affected): boolean {
    const limits = this.#reached.get(pool) ?? new Map<ReachedLimit, Set<Affected>>()
    const groups = limits.get(limit) ?? new Set<Affected>()
    if (groups.has(group)) return false
    this.#reached.set(pool, limits.set(limit, groups.add(group)))
    return true
  }

  /**
   * Marks as possibly refused each holder that got a license unit in the simulation, but competes with a refused holder
   * for the same limit. If such a holder were refused, it would try the other products of its feature. So the holders
   * of those products may be marked too.
   */
  *name(catalog: Catalog): Steps {
    for (let hasSpread = this.#reached.size > 0; hasSpread;) {
      hasSpread = false
      const moving = new Map<Pool, number>()
      for (const [real, grant] of this.#served) {
        yield
        const groups = this.#refusedBecauseOf(real, grant)
        if (groups.length === 0) continue
        for (const group of groups) group.mayHit(signInOfGrant(real))
        const missing = groups.reduce((sum, { units }) => sum + units, 0)
        for (const other of catalog.poolsOf(grant.pool.installation, grant.feature, 0) ?? []) {
          if (other === grant.pool) continue
          const units = (moving.get(other) ?? 0) + grant.units
          moving.set(other, units)
          if (Math.min(units, missing) <= roomFor(other, grant)) continue
          for (const group of groups) hasSpread = this.refusedAt(other, other, group) || hasSpread
        }
      }
    }
  }

  /**
   * Returns the groups of holders that were refused at a limit (pool, host or rule) towards which this grant counts.
   */
  #refusedBecauseOf(real: Grant, grant: Grant): Affected[] {
    const { pool, subject } = grant
    const reached = this.#reached.get(pool)
    if (reached === undefined) return []
    const rules = pool.rules?.match(subject).map(({ rule }) => rule) ?? []
    const shared = this.#reserves.protects(real, grant) ? [] : [pool]
    return [...shared, subject.host, ...rules].flatMap((limit) => [...(reached.get(limit) ?? [])])
  }
}
