import { SITE_CHECK_LEVEL } from '../levels.ts'
import type { Licenses } from './licenses.ts'
import type { Pool } from './pool.ts'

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

/** Each user counts once, however often they try, and only until they get in. */
export function refusedUnits({ catalog, denials, validity }: Licenses, wallMs: number) {
  if (validity.key?.delegation === undefined) return []
  const recent = denials
    .list(undefined, DENIALS_SEEN_MAX)
    .denials.filter(({ atMs, cause }) => atMs >= wallMs - RECENT_MS && SHORT.includes(cause))
    .reverse()
  return catalog.poolList.flatMap((pool) => {
    const own = recent.filter(
      ({ product, installation }) => product === pool.product && installation === pool.installation,
    )
    if (own.length === 0 || pool.installation !== 'production') return []
    const users = new Map(own.map((one) => [one.user || one.host || one.owner, one]))
    for (let seat = pool.firstSeat; seat !== undefined; seat = seat.next) {
      for (let grant = seat.firstGrant; grant !== undefined; grant = grant.nextOfSeat) {
        const who = grant.subject.user || grant.subject.host || grant.owner.name
        if (grant.sinceMs >= (users.get(who)?.atMs ?? 0)) users.delete(who)
      }
    }
    const units = [...users.values()].reduce((sum, one) => sum + (pool.hasUnits ? one.units : 1), 0)
    return units === 0 ? [] : [{ product: pool.product, units }]
  })
}
