import type { Admin, RequestOf, ResultOf, Session } from '@tranca/client'
import { limits as wireLimits } from '@tranca/protocol'

export type SiteTerms = Omit<RequestOf<'site.terms'>, 'op'>
export type Issued = NonNullable<RequestOf<'site.report'>['issued']>
type Numbers = ResultOf<'site.report'>['numbers']

/**
 * The lease terms, number ranges and conflicts from a site's last contact with the center.
 * The site's cluster stores them for `tranca doctor`.
 */
export class StoredTerms {
  readonly #site: Pick<Admin, 'request'>
  readonly #local: () => Promise<Session>
  #terms: SiteTerms | undefined
  /**
   * The numbers that the site has issued, by counter, for the sequences in which the center has assigned it a range.
   */
  counters: Issued['counters'] = []

  private constructor(site: Pick<Admin, 'request'>, local: () => Promise<Session>) {
    this.#site = site
    this.#local = local
  }

  /** Reads the stored result of the last contact with the center from the site's cluster. */
  static async read(site: Pick<Admin, 'request'>, local: () => Promise<Session>): Promise<StoredTerms> {
    const stored = new StoredTerms(site, local)
    await stored.#read()
    return stored
  }

  /**
   * Returns the site's stored number ranges, merged with the ranges that the center has just reported. The stored
   * ranges are kept because a center that was restored from a backup may have lost some of them.
   */
  rangesWith(numbers: Numbers): SiteTerms['ranges'] {
    const given = numbers.map(({ namespace, name, scope: { company, branch }, from, to }) => {
      return { namespace, name, company, branch, from, to }
    })
    const all = new Map(
      [...(this.#terms?.ranges ?? []), ...given].map((one) => [Object.values(one).join('\0'), one]),
    )
    return [...all.values()].slice(-wireLimits.siteRangesMax)
  }

  /**
   * Updates the lease terms and number ranges that the site's cluster stores from its last contact with the center.
   * Sends no write if nothing has changed, so that an idle cluster stays idle.
   */
  async change(changes: Partial<SiteTerms>): Promise<void> {
    const before = this.#terms
    const terms = {
      leaseMs: 0,
      products: [],
      ranges: [],
      sequences: [],
      conflicts: [],
      ...before,
      ...changes,
    }
    if (JSON.stringify(terms) === JSON.stringify(before)) return
    const local = await this.#local()
    try {
      await local.request({ op: 'site.terms', ...terms })
    } finally {
      await local.close()
    }
    await this.#read()
  }

  async #read(): Promise<void> {
    const { terms, counters = [] } = await this.#site.request({ op: 'site.check', own: true })
    this.#terms = terms
    this.counters = counters
  }
}
