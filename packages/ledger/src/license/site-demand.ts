import type { DenialView } from '../contract.ts'
import { SITE_CHECK_LEVEL } from '../levels.ts'
import type { Licenses } from './licenses.ts'
import type { Pool } from './pool.ts'
import { subjectIn } from './rules.ts'

// At a site: users who got no unit, so that the site can fetch units for them.

/** More units from the center help against these causes. */
const SHORT: readonly string[] = ['exhausted', 'reservedForOthers', 'notDistributed', 'timeout']
/** Somebody who still wants to get in tries again within this time. */
const RECENT_MS = 60_000
const DENIALS_SEEN_MAX = 2_000

/** Wakes the program that fetches units. */
export function noteShortage({ core, validity }: Licenses, pool: Pool | undefined, cause: string): void {
  if (validity.key?.delegation === undefined || core.level < SITE_CHECK_LEVEL) return
  if (pool?.installation === 'production' && SHORT.includes(cause))
    core.emit('site.short', '', pool.label, 0, '')
}

interface UnmetDemand {
  /** By the product that the refusal names. Agents of release 0.4.0 know only this list. */
  readonly refused: { product: number; units: number }[]
  /** By the products that would serve the users. The agent knows which of them can grow. */
  readonly demand: { products: number[]; units: number }[]
}

/** Each user counts once, however often they try, and only until they get in with any product of their feature. */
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

/** The latest first. */
function recentShortages({ denials, validity }: Licenses, wallMs: number): DenialView[] {
  if (validity.key?.delegation === undefined) return []
  return denials
    .list(undefined, DENIALS_SEEN_MAX)
    .denials.filter(({ atMs, cause }) => atMs >= wallMs - RECENT_MS && SHORT.includes(cause))
    .filter(({ installation }) => installation === 'production')
}

/** The pools of the request, without those from which a rule excludes its user. */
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
