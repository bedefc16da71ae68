import type { Core } from '../core.ts'
import type { Row, RowKey } from '../rows.ts'
import type { Borrow } from './borrowed.ts'
import type { SiteRow } from './row-shapes.ts'

/** How many units of a product a site may have. */
export interface Share {
  readonly min: number
  readonly max: number
}

/** Another cluster of the customer, which gets units of this contract. Row `S/<name in lower case>`. */
export class Site implements Row<'S', SiteRow> {
  readonly name: string
  /** Which cluster it is; '': none has reported yet. Another one with the same name gets nothing. */
  cluster = ''
  /** How often it has given units back. A smaller number comes from an old copy of the site. */
  returns = 0
  contactMs = 0
  readonly shares = new Map<number, Share>()
  /** Has each product of which the site had units at its last contact. */
  readonly used = new Map<number, number>()
  /** For how long it asks for units. Undefined: its release does not say that. */
  leaseMs: number | undefined
  /** Where it reports, if its credential is limited to namespaces. */
  namespace: string | undefined
  /** What it has issued of the sequences that it shares with the center. */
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

/** One unit of a site, as the user of a borrowed unit: `site:NAME/CLUSTER/1`. */
interface SiteUnit {
  readonly site: string
  readonly cluster: string
  readonly unit: number
}

const SITE_USER = /^site:([^/]+)\/([^/]+)\/([1-9]\d{0,5})$/i

/** The sites of a center. What they have are borrowed units, whose users name site, cluster and unit. */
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

  /** In the order of their names. */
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

  /** An administrator has dealt with the present conflicts of a sequence. */
  dismissConflicts(namespace: string, name: string): void {
    for (const site of this.list()) {
      site.conflicts = site.conflicts.map((one) =>
        one.namespace === namespace && one.name === name ? { ...one, isDismissed: true } : one,
      )
      this.core.rows.mark(site)
    }
  }

  /** Whether a user of borrowed units is a site, and may have this one. Undefined: it is a person. */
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

  /** The borrowed units of a site, also those of a cluster that it was before. */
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
