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
   * Returns the reason why a license holder would not get its current product again in the preview, or undefined if it
   * would. The product may be full because other holders have switched to it from their own products. The result is
   * then the reason why one of them switched, and each such reason is returned only once.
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
