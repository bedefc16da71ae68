import { isShortage, type UsageDay } from '@tranca/license-key'
import type { Demand, Shortage } from '../api/index.ts'

/** The use of one product on one day, over all installations of a contract. */
export interface DayUse {
  readonly day: string
  readonly peak: number
  /** Units that refused users and machines lacked. */
  readonly denied: number
}

/** The use of one product in one hour of the contract's time zone. Without `hour`, only the whole day is known. */
export interface HourUse extends DayUse {
  readonly hour?: number
}

const DAY_MS = 86_400_000
const HORIZON_DAYS = 366

/**
 * Counts the users of a day who were refused for lack of a unit. If the cluster sent no causes, all refused users
 * count.
 */
export function lackingOf({ denied, causes = {} }: Pick<UsageDay, 'denied' | 'causes'>): number {
  const all = Object.entries(causes)
  const lacking = all.reduce((sum, [cause, count]) => (isShortage(cause) ? sum + count : sum), 0)
  return all.length === 0 ? denied : Math.min(denied, lacking)
}

/**
 * Estimates the units that a product needs. Refused users are demand too, so an hour needed at least its peak, and at
 * most its peak plus their units. Hours without any use are ignored.
 */
export function demandOf(
  product: Pick<Demand, 'product' | 'name' | 'contracted' | 'causes'>,
  days: readonly DayUse[],
  hours: readonly HourUse[],
): Demand {
  const needs = needsOf(hours)
  const shortage = shortageOf(hours)
  const fullOn = fullDay(days, product.contracted)
  return {
    ...product,
    peak: Math.max(0, ...days.map(({ peak }) => peak)),
    denied: days.reduce((sum, { denied }) => sum + denied, 0),
    neededFor99: enoughFor(0.99, needs),
    needs,
    days,
    ...(shortage !== undefined && { shortage }),
    ...(fullOn !== undefined && { fullOn }),
  }
}

function needsOf(hours: readonly HourUse[]): Demand['needs'] {
  const counts = new Map<number, number>()
  for (const { peak, denied } of hours) {
    const units = peak + denied
    if (units > 0) counts.set(units, (counts.get(units) ?? 0) + 1)
  }
  return [...counts].sort(([a], [b]) => a - b).map(([units, count]) => ({ units, hours: count }))
}

/** Returns the number of units that is enough in the given fraction of the hours. */
function enoughFor(part: number, needs: Demand['needs']): number {
  let left = part * needs.reduce((sum, { hours }) => sum + hours, 0)
  for (const { units, hours } of needs) {
    left -= hours
    if (left <= 1e-6) return units
  }
  return 0
}

/** The hour of the week with most refusals, if it had some in more than one week. */
function shortageOf(hours: readonly HourUse[]): Shortage | undefined {
  const cells = new Map<string, { sum: number; count: number; shortage: Shortage }>()
  for (const { day, hour, denied } of hours) {
    if (denied === 0) continue
    const weekday = new Date(`${day}T00:00:00Z`).getUTCDay()
    const key = `${weekday} ${hour}`
    const { sum = 0, count = 0, shortage } = cells.get(key) ?? {}
    cells.set(key, {
      sum: sum + denied,
      count: count + 1,
      shortage: {
        weekday,
        ...(hour !== undefined && { hour }),
        units: Math.max(denied, shortage?.units ?? 0),
        since: shortage !== undefined && shortage.since < day ? shortage.since : day,
      },
    })
  }
  const repeated = [...cells.values()].filter(({ count }) => count > 1)
  return repeated.sort((a, b) => b.sum - a.sum)[0]?.shortage
}

/** Returns the day on which the trend line of the weekly peaks passes the contracted units. */
function fullDay(days: readonly DayUse[], contracted: number): string | undefined {
  if (days.length < 14) return undefined
  const firstMs = Date.parse(days[0]!.day)
  const weeks = new Map<number, number>()
  for (const { day, peak } of days) {
    const week = Math.floor((Date.parse(day) - firstMs) / (7 * DAY_MS))
    weeks.set(week, Math.max(weeks.get(week) ?? 0, peak))
  }
  const points = [...weeks]
  const count = points.length
  const meanX = points.reduce((sum, [x]) => sum + x, 0) / count
  const meanY = points.reduce((sum, [, y]) => sum + y, 0) / count
  const spread = points.reduce((sum, [x]) => sum + (x - meanX) ** 2, 0)
  const slope = spread === 0 ? 0 : points.reduce((sum, [x, y]) => sum + (x - meanX) * (y - meanY), 0) / spread
  if (slope <= 0) return undefined
  const fullMs = firstMs + ((contracted - meanY) / slope + meanX) * 7 * DAY_MS
  const lastMs = Date.parse(days.at(-1)!.day)
  if (fullMs > lastMs + HORIZON_DAYS * DAY_MS) return undefined
  return new Date(Math.max(fullMs, lastMs)).toISOString().slice(0, 10)
}
