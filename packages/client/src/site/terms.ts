import {
  type Admin,
  RefusedError,
  type RequestOf,
  type ResultOf,
  type Session,
  wireLimits,
} from '../index.ts'

export type Terms = Omit<RequestOf<'site.terms'>, 'op'>
export type Issued = NonNullable<RequestOf<'site.report'>['issued']>
type Numbers = ResultOf<'site.report'>['numbers']

/** The result of the last contact with the center, as the cluster of the site stores it for `tranca doctor`. */
export class StoredTerms {
  readonly #site: Pick<Admin, 'request'>
  readonly #local: () => Promise<Session>
  #terms: Terms | undefined
  /** What the site has issued of the sequences that it has a range of. */
  counters: Issued['counters'] = []

  private constructor(site: Pick<Admin, 'request'>, local: () => Promise<Session>) {
    this.#site = site
    this.#local = local
  }

  /** @returns undefined while the cluster is below feature level 7 */
  static async read(
    site: Pick<Admin, 'request'>,
    local: () => Promise<Session>,
  ): Promise<StoredTerms | undefined> {
    const stored = new StoredTerms(site, local)
    try {
      await stored.#read()
      return stored
    } catch (error) {
      if (error instanceof RefusedError && TOO_OLD.includes(error.code)) return undefined
      throw error
    }
  }

  /** The stored ranges and these new ones. A center that was restored from a backup may have forgotten some. */
  rangesWith(numbers: Numbers): Terms['ranges'] {
    const given = numbers.map(({ namespace, name, scope: { company, branch }, from, to }) => {
      return { namespace, name, company, branch, from, to }
    })
    const all = new Map(
      [...(this.#terms?.ranges ?? []), ...given].map((one) => [Object.values(one).join('\0'), one]),
    )
    return [...all.values()].slice(-wireLimits.siteRangesMax)
  }

  /** It writes only if something has changed, so an idle site stays idle. */
  async change(changes: Partial<Terms>): Promise<void> {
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

const TOO_OLD: readonly string[] = ['levelTooLow', 'unknownOperation']
