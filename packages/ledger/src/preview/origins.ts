import type { LicenseRequest } from '../license/asked.ts'
import type { Catalog } from '../license/catalog.ts'
import { decidingRule, judge } from '../license/judge.ts'
import type { Pool } from '../license/pool.ts'
import type { Reason } from './effects.ts'

/**
 * Finds the product at which a shortage of license units begins. A refusal names one exhausted product of the requested
 * feature, but that product may be full only because holders of other products have moved to it.
 */
export class Origins {
  readonly #catalog: Catalog
  /** For each pool, the reasons why holders of other products have moved to it: one item for each holder. */
  readonly #arrivals = new Map<Pool, Reason[]>()

  constructor(catalog: Catalog) {
    this.#catalog = catalog
  }

  moved(asked: LicenseRequest, held: Pool, to: Pool): void {
    const reason = this.take(asked, held)
    if (reason === undefined) return
    if (!this.#arrivals.has(to)) this.#arrivals.set(to, [])
    this.#arrivals.get(to)!.push(reason)
  }

  /**
   * Returns the reason why a holder does not get its current product again, or undefined if that product has a unit for
   * it. If the product is exhausted by holders that moved in from other products, the reason of one of them is
   * returned, and is used only once.
   */
  take(asked: LicenseRequest, held: Pool): Reason | undefined {
    const { id: product, name } = held.spec
    const pool = this.#catalog.pools.get(held.id)
    if (pool === undefined) return { cause: 'notInContract', product, name }
    const cause = judge(pool, asked)
    if (cause === 'free' || cause === 'reused' || cause === 'shared') return undefined
    const rule = decidingRule(pool, asked, cause)
    const arrival = cause === 'exhausted' ? this.#arrivals.get(pool)?.pop() : undefined
    return arrival ?? { cause, product, name, ...(rule && { rule }) }
  }
}
