import type { RequestOf } from '@tranca/protocol'
import { SITE_CONFLICTS_MAX } from '../limits.ts'
import type { SessionCommand } from '../operation.ts'
import { type Found, type Refusal, refuse } from '../result.ts'
import { handOver } from '../sequence/hand-over.ts'
import { endBorrow } from './lend.ts'
import type { Licenses } from './licenses.ts'
import { knownSite } from './site-admin.ts'
import { compareNumbers, dividedSequences, openConflicts } from './site-numbers.ts'
import type { Site } from './sites.ts'

// `site.report` runs on the central cluster, and handles the periodic report of a site (a cluster that leases license
// units). A unit that the site returns is free at once. This is safe because the site's ledger has already given the
// unit up, and does not accept the old token for it again.

interface Known extends Found {
  readonly site: Site
}

export const siteReport: SessionCommand<'site.report', Known> = {
  look({ licenses: { sites, validity } }, _session, { site: name, cluster, returns }): Known | Refusal {
    const known = knownSite(sites, name)
    if (!known.ok) return known
    const { site } = known
    if (site.cluster === '') return known
    if (site.cluster !== cluster) return refuse('siteTaken', { site: site.name, contactMs: site.contactMs })
    if (returns >= site.returns) return known
    return refuse('siteOlder', { site: site.name, returns: site.returns, calendarMs: validity.nowMs() })
  },

  take(
    { licenses, sequences, core, history },
    session,
    { cluster, returns, returned, used, leaseMs, issued },
    { site },
  ) {
    if (site.cluster === '')
      history.write('site.joined', { name: site.name, by: session.who, value: cluster })
    site.cluster = cluster
    site.namespace = session.rights && session.namespace
    site.returns = returns
    site.contactMs = core.wallMs
    site.used.clear()
    for (const { product, units } of used) site.used.set(product, units)
    core.rows.mark(site)
    for (const one of returned) free(licenses, site, one)
    dropRenewed(licenses, site)
    const value = { shares: sharesOf(licenses, site), numbers: handOver(sequences, site.name, cluster) }
    site.leaseMs = leaseMs
    if (issued === undefined) return { ok: true, value: { ...value, sequences: dividedSequences(sequences) } }
    compareNumbers(sequences, licenses.sites, site, issued)
    return {
      ok: true,
      value: { ...value, conflicts: openConflicts(sequences, site).slice(0, SITE_CONFLICTS_MAX) },
    }
  },
}

/**
 * Ends the loans of a license unit that a site (a remote cluster) has returned. A loan that began after `issuedMs`
 * stays, because its token may still be on its way to the site.
 */
function free(
  licenses: Licenses,
  site: Site,
  { product, unit, issuedMs }: RequestOf<'site.report'>['returned'][number],
): void {
  for (const { entry } of ownUnits(licenses, site).filter((one) => one.unit === unit)) {
    if (entry.seat.pool.product === product && entry.sinceMs <= issuedMs)
      endBorrow(licenses, entry, 'returned')
  }
}

/**
 * Ends the loans of a site (a remote cluster) that a renewal has superseded. Each renewal creates a new loan of the
 * same unit, so an earlier loan that does not end later is no longer needed.
 */
function dropRenewed(licenses: Licenses, site: Site): void {
  const units = ownUnits(licenses, site).map(({ entry }) => entry)
  for (const entry of units) {
    const isRenewed = units.some(
      (later) =>
        later.seat === entry.seat && later.order > entry.order && later.untilWallMs >= entry.untilWallMs,
    )
    if (isRenewed) endBorrow(licenses, entry, 'renewed')
  }
}

function sharesOf(licenses: Licenses, site: Site) {
  const units = new Map<number, Set<number>>([...site.shares.keys()].map((product) => [product, new Set()]))
  for (const { entry, unit } of ownUnits(licenses, site)) {
    const { product } = entry.seat.pool
    units.set(product, (units.get(product) ?? new Set()).add(unit))
  }
  return [...units].map(([product, found]) => ({
    product,
    ...(site.shares.get(product) ?? { min: 0, max: 0 }),
    units: [...found].sort((a, b) => a - b),
  }))
}

/**
 * Returns the license units that are lent to the cluster currently registered as this site. Units of an earlier cluster
 * with the same site name are left out.
 */
function ownUnits({ sites }: Licenses, site: Site) {
  return sites.unitsOf(site.name).filter(({ cluster }) => cluster === site.cluster)
}
