import type { DenialView } from '../contract.ts'
import type { Licenses } from './licenses.ts'
import type { Pool } from './pool.ts'
import { subjectIn } from './rules.ts'

// This file runs on a site (a cluster that leases license units from a central cluster). It finds the users who got no
// unit, so that the site can fetch more units for them.

/** The causes of refusal that more license units from the central cluster would fix. */
const SHORTAGE_CAUSES: readonly string[] = ['exhausted', 'reservedForOthers', 'notDistributed', 'timeout']
/**
 * The time for which a refusal counts as demand for more units. A user who still wants to sign in is assumed to retry
 * within this time.
 */
const RECENT_MS = 60_000
const DENIALS_SEEN_MAX = 2_000

/**
 * Emits the event `site.short` if this cluster leases units from a central cluster and has too few. The event wakes the
 * program that fetches more units.
 */
export function noteShortage({ core, validity }: Licenses, pool: Pool | undefined, cause: string): void {
  if (validity.key?.delegation === undefined) return
  if (pool?.installation === 'production' && SHORTAGE_CAUSES.includes(cause))
    core.emit('site.short', '', pool.label, 0, '')
}

interface UnmetDemand {
  /** The missing units, by the product that the refusal names. */
  readonly refused: { product: number; units: number }[]
  /**
   * The missing units, by the set of products that could serve the refused users. The program that fetches units from
   * the central cluster chooses a product of which it can get more.
   */
  readonly demand: { products: number[]; units: number }[]
}

/**
 * Returns the license units that recently refused users still need. Each user counts once, however often they retry,
 * and only until they get a unit of any product of the requested feature.
 */
export function unmetDemand(licenses: Licenses, wallMs: number): UnmetDemand {
  const refused = new Map<number, UnmetDemand['refused'][number]>()
  const demand = new Map<string, UnmetDemand['demand'][number]>()
  const signIns = new Map<Pool, ReadonlyMap<string, number>>()
  const counted = new Set<string>()
  for (const denial of recentShortages(licenses, wallMs)) {
    const { product, atMs } = denial
    const who = denial.user || denial.host || denial.owner
    const pools = poolsFor(licenses, denial)
    if (pools.length === 0 || counted.has(`${product} ${who}`)) continue
    counted.add(`${product} ${who}`)
    for (const pool of pools) if (!signIns.has(pool)) signIns.set(pool, lastSignIns(pool))
    if (pools.some((pool) => (signIns.get(pool)!.get(who) ?? -1) >= atMs)) continue
    const units = pools.some(({ hasUnits }) => hasUnits) ? denial.units : 1
    const products = pools.map((pool) => pool.product)
    refused.set(product, { product, units: units + (refused.get(product)?.units ?? 0) })
    demand.set(`${products}`, { products, units: units + (demand.get(`${products}`)?.units ?? 0) })
  }
  return { refused: [...refused.values()], demand: [...demand.values()] }
}

/**
 * Returns the recent production check-outs that were refused for lack of units, newest first. The list is empty unless
 * this cluster leases units from a central cluster.
 */
function recentShortages({ denials, validity }: Licenses, wallMs: number): DenialView[] {
  if (validity.key?.delegation === undefined) return []
  return denials
    .list(undefined, DENIALS_SEEN_MAX)
    .denials.filter(({ atMs, cause }) => atMs >= wallMs - RECENT_MS && SHORTAGE_CAUSES.includes(cause))
    .filter(({ installation }) => installation === 'production')
}

/**
 * Returns the production pools that could serve a refused request, without those from which a rule excludes its user.
 */
function poolsFor(licenses: Licenses, denial: DenialView): readonly Pool[] {
  const { catalog } = licenses
  const pools =
    catalog.poolsOf('production', denial.feature, 0) ??
    catalog.poolsOf('production', '', denial.product) ??
    []
  const subject = licenses.subjectOf(subjectIn(denial))
  return pools.filter(({ rules }) => rules?.exclusion(rules.match(subject)) === undefined)
}

function lastSignIns(pool: Pool): ReadonlyMap<string, number> {
  const times = new Map<string, number>()
  for (let seat = pool.firstSeat; seat !== undefined; seat = seat.next) {
    for (let grant = seat.firstGrant; grant !== undefined; grant = grant.nextOfSeat) {
      const who = grant.subject.user || grant.subject.host || grant.owner.name
      times.set(who, Math.max(grant.sinceMs, times.get(who) ?? 0))
    }
  }
  return times
}
