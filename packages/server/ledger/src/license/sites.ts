import type { Core } from '../core.ts'
import type { Row, RowKey } from '../rows.ts'
import type { Borrow } from './borrowed.ts'
import type { SiteRow } from './row-shapes.ts'

/**
 * The minimum and maximum number of units of one product that a site (another cluster of the customer) leases from this
 * cluster.
 */
export interface Share {
  readonly min: number
  readonly max: number
}

/**
 * A site: another cluster of the customer, which leases license units from this cluster's contract. Stored as row
 * `S/<name in lower case>`.
 */
export class Site implements Row<'S', SiteRow> {
  readonly name: string
  /**
   * The id of the cluster that is registered as this site, or '' if none has reported yet. Another cluster that uses
   * the same site name gets no units.
   */
  cluster = ''
  /**
   * The number of times that the site (a remote cluster) has returned units. A report with a smaller number shows that
   * the site runs from an old copy of its data.
   */
  returns = 0
  contactMs = 0
  readonly shares = new Map<number, Share>()
  /**
   * The units in use at the site (a remote cluster), by product. The map has an entry for each product of which the
   * site had units at its last contact.
   */
  readonly used = new Map<number, number>()
  /**
   * The lease duration that the site (a remote cluster) requests for its units. Undefined if the site's release does
   * not report it.
   */
  leaseMs: number | undefined
  /**
   * The namespace in which the site (a remote cluster) sends its reports. It is set only if the site's credential is
   * limited to namespaces.
   */
  namespace: string | undefined
  /**
   * The numbers that the site (a remote cluster) has issued, for each counter of the sequences that it shares with this
   * cluster.
   */
  counters: NonNullable<SiteRow['counters']> = []
  conflicts: NonNullable<SiteRow['conflicts']> = []
  dirtyAt = -1
  stored = false
  gone = false

  constructor(name: string) {
    this.name = name
  }

  rowKey(): RowKey<'S'> {
    return `S/${keyOf(this.name)}`
  }

  rowValue(): SiteRow {
    const { name, cluster, returns, contactMs, leaseMs, counters, conflicts } = this
    return {
      name,
      cluster,
      returns,
      contactMs,
      shares: [...this.shares].map(([product, { min, max }]) => [product, min, max] as const),
      used: [...this.used],
      ...(leaseMs !== undefined && { leaseMs }),
      ...(this.namespace !== undefined && { namespace: this.namespace }),
      ...(counters.length > 0 && { counters }),
      ...(conflicts.length > 0 && { conflicts }),
    }
  }
}

/**
 * Identifies one license unit that is lent to a site (a remote cluster). The unit is stored as a loan whose user name
 * has the form `site:<site>/<cluster>/<unit number>`.
 */
interface SiteUnit {
  readonly site: string
  readonly cluster: string
  readonly unit: number
}

const SITE_USER = /^site:([^/]+)\/([^/]+)\/([1-9]\d{0,5})$/i

/**
 * The registry of sites: the other clusters that lease license units from this cluster. Their units are stored as
 * ordinary loans, whose user name has the site, the cluster and the unit number.
 */
export class Sites {
  readonly core: Core
  readonly #borrows: ReadonlyMap<string, Borrow>
  readonly #table = new Map<string, Site>()

  constructor(core: Core, borrows: ReadonlyMap<string, Borrow>) {
    this.core = core
    this.#borrows = borrows
  }

  get size(): number {
    return this.#table.size
  }

  find(name: string): Site | undefined {
    return this.#table.get(keyOf(name))
  }

  /** Returns all sites (clusters that lease units from this one), sorted by name. */
  list(): readonly Site[] {
    return [...this.#table].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, site]) => site)
  }

  set(site: Site): void {
    this.#table.set(keyOf(site.name), site)
  }

  remove(site: Site): void {
    this.#table.delete(keyOf(site.name))
    this.core.rows.remove(site)
  }

  /**
   * Marks the current conflicts of document numbers in a sequence as dismissed, for all sites (remote clusters). An
   * administrator does this after resolving them.
   */
  dismissConflicts(namespace: string, name: string): void {
    for (const site of this.list()) {
      site.conflicts = site.conflicts.map((one) =>
        one.namespace === namespace && one.name === name ? { ...one, isDismissed: true } : one,
      )
      this.core.rows.mark(site)
    }
  }

  /**
   * Checks whether a borrower's user name stands for a unit of a site (a remote cluster). If so, it returns the site
   * and its maximum for the product; `max` is 0 if the site may not have this unit. Returns undefined if the borrower
   * is a person.
   */
  share(
    user: string,
    product: number,
  ): { readonly site: Site | undefined; readonly max: number } | undefined {
    const one = siteUnitOf(user)
    if (one === undefined) return undefined
    const site = this.find(one.site)
    const isMember = site !== undefined && site.cluster === one.cluster
    const max = isMember ? (site.shares.get(product)?.max ?? 0) : 0
    return { site, max: one.unit <= max ? max : 0 }
  }

  /**
   * Returns the license units that are lent to a site (a remote cluster), including those of an earlier cluster with
   * the same site name.
   */
  unitsOf(
    name: string,
  ): readonly { readonly entry: Borrow; readonly cluster: string; readonly unit: number }[] {
    const key = keyOf(name)
    return [...this.#borrows.values()].flatMap((entry) => {
      const one = siteUnitOf(entry.seat.subject.user)
      return one !== undefined && keyOf(one.site) === key ? [{ entry, ...one }] : []
    })
  }
}

function siteUnitOf(user: string): SiteUnit | undefined {
  const [, site, cluster, unit] = SITE_USER.exec(user) ?? []
  return site === undefined ? undefined : { site, cluster: cluster!, unit: Number(unit) }
}

function keyOf(name: string): string {
  return name.toLowerCase()
}
