import type { ResultOf } from '@tranca/protocol'
import type { Licenses } from './licenses.ts'
import { uncoveredLoans } from './loan-end.ts'
import type { Pool } from './pool.ts'
import type { Site } from './sites.ts'

// This file detects problems with the license units that a site (a remote cluster) leases from the central cluster.
// Each of the two clusters detects them from its own data. These functions do not change the ledger.

type Lease = ResultOf<'site.check'>['leases'][number]

/**
 * The time for which a site (a remote cluster) may fail to contact the central cluster before a problem is reported. A
 * site tries every 30 seconds, and a change of leader or a restart takes less than this time.
 */
export const CONTACT_GRACE_MS = 10 * 60_000

/**
 * Returns true if the renewal of a leased license unit is overdue. A unit is normally renewed when a third of its lease
 * has passed, and some delay is tolerated.
 */
function isLate(leftMs: number, leaseMs: number): boolean {
  return leftMs < (leaseMs * 2) / 3 - Math.min(CONTACT_GRACE_MS, leaseMs / 6)
}

export function hasLeaseEnded({ delegated, validity }: Licenses, pool: Pool | undefined): boolean {
  if (validity.key?.delegation === undefined || pool?.installation !== 'production') return false
  return pool.listed && delegated.hasEnded(pool.product)
}

/**
 * Returns the problems with license units leased between clusters, such as a late renewal or an expired lease.
 *
 * @param wallMs the current wall-clock time. It is a parameter because the ledger's own time does not advance between
 *   log entries.
 */
export function leaseTroubles(licenses: Licenses, wallMs: number, sites = licenses.sites.list()): Lease[] {
  const own = licenses.validity.key?.delegation?.site
  return licenses.catalog.poolList
    .filter(({ installation, listed }) => installation === 'production' && listed)
    .flatMap((pool) => {
      const about = { product: pool.product, name: pool.spec.name }
      return [
        ...(own === undefined
          ? []
          : atSite(licenses, pool, wallMs).map((one) => ({ ...one, ...about, site: own, isOwn: true }))),
        ...sites.flatMap((site) =>
          atCenter(licenses, site, pool, wallMs).map((one) => ({
            ...one,
            ...about,
            site: site.name,
            isOwn: false,
          })),
        ),
      ]
    })
}

type Trouble = Pick<Lease, 'kind' | 'endMs' | 'count'>

function atSite(licenses: Licenses, pool: Pool, wallMs: number): Trouble[] {
  const { core, delegated } = licenses
  if (!delegated.exists || !pool.isCounted) return []
  const wanted = delegated.wantedOf(pool.product) ?? 0
  const alive = delegated.aliveOf(pool.product)
  const endOf = (units: typeof alive) =>
    units.length === 0 ? 0 : Math.floor(core.wallMs + Math.min(...units.map((one) => delegated.leftMs(one))))
  const renewedEndMs = endOf(alive.filter(({ unit }) => unit <= wanted))
  const loans = pool.borrowed === 0 ? 0 : uncoveredLoans(licenses, pool)
  // The number by which the assigned named users exceed the pool's units. It is 0 for a pool without any units, because
  // such a pool refuses its named users too.
  const named = pool.distributed ? pool.assigned - pool.inForce : 0
  return [
    ...(hasLeaseEnded(licenses, pool) ? [{ kind: 'ended', endMs: 0, count: 0 }] : []),
    ...(renewedEndMs > 0 && isLate(renewedEndMs - wallMs, delegated.terms!.leaseMs)
      ? [{ kind: 'late', endMs: renewedEndMs, count: 0 }]
      : []),
    ...(loans > 0 ? [{ kind: 'loans', endMs: endOf(alive), count: loans }] : []),
    ...(named > 0 ? [{ kind: 'named', endMs: endOf(alive), count: named }] : []),
  ]
}

function atCenter({ core, sites, validity }: Licenses, site: Site, pool: Pool, wallMs: number): Trouble[] {
  const share = site.shares.get(pool.product)
  const used = site.used.get(pool.product)
  if (site.cluster === '' || share === undefined || used === undefined) return []
  // The number of units that the site (a remote cluster) is expected to keep renewing. The site may let its other units
  // expire.
  const wanted = Math.min(share.max, Math.max(1, share.min, used))
  const units = sites
    .unitsOf(site.name)
    .filter(
      ({ entry, cluster, unit }) => entry.seat.pool === pool && cluster === site.cluster && unit <= wanted,
    )
    .sort((a, b) => a.entry.untilWallMs - b.entry.untilWallMs)
  if (units.length === 0)
    return wallMs - site.contactMs > CONTACT_GRACE_MS ? [{ kind: 'ended', endMs: 0, count: 0 }] : []
  const nowMs = validity.nowMs() + (wallMs - core.wallMs)
  const late = [...new Map(units.map(({ unit, entry }) => [unit, entry])).values()].find(
    ({ sinceMs, untilWallMs }) =>
      // A lease that lasts until the end of the license is never late, because it cannot be renewed beyond that end.
      untilWallMs < validity.endMs &&
      isLate(untilWallMs - nowMs, Math.min(untilWallMs - sinceMs, site.leaseMs ?? untilWallMs)),
  )
  return late === undefined
    ? []
    : [{ kind: 'late', endMs: Math.floor(wallMs + late.untilWallMs - nowMs), count: 0 }]
}
