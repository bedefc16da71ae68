import { isShortage } from '@tranca/license-key'
import { HOUR_MS } from './hours.ts'
import type { Licenses } from './licenses.ts'
import { poolId } from './pool.ts'
import { poolsOfPart } from './usage-part.ts'

const HOURS = 24

/**
 * The use of one product in each hour of a day. `peaks` has the most units in use, and `denied` has the units that
 * refused users lacked. Each list has 24 numbers.
 */
export interface HourlyUse {
  readonly peaks: number[]
  readonly denied: number[]
}

/**
 * Returns the hourly license use of each product for the 24 hours from `fromMs` on. Production and development are
 * added together, as in the contract. An hour without any change reports the units that stayed in use.
 */
export function hourlyUse(licenses: Licenses, fromMs: number): Map<number, HourlyUse> {
  const { usage, catalog, core } = licenses
  const first = Math.floor(fromMs / HOUR_MS)
  const isCounted = poolsOfPart(licenses, 'counted')
  const logged = unitsAskedFor(licenses, first, isCounted)
  const products = new Map<number, HourlyUse>()
  const of = (product: number): HourlyUse => {
    let use = products.get(product)
    if (use === undefined) {
      use = { peaks: Array(HOURS).fill(0), denied: Array(HOURS).fill(0) }
      products.set(product, use)
    }
    return use
  }
  const poolPeaks = new Map<string, number>()
  const raise = (pool: string, product: number, at: number, units: number): void => {
    const before = poolPeaks.get(`${pool} ${at}`) ?? 0
    poolPeaks.set(`${pool} ${at}`, Math.max(before, units))
    of(product).peaks[at]! += Math.max(0, units - before)
  }
  for (const [hour, rows] of usage.hours()) {
    const at = hour - first
    if (at < 0 || at >= HOURS) continue
    // The units that refused users lacked in this hour, by product, user and machine. A user has a usage row for each
    // company and installation type, but must count only once.
    const lacking = new Map<string, { readonly product: number; readonly units: number }>()
    for (const row of rows) {
      // Skip the rows of product 0, which hold the peaks over all products, and the pools that the contract does not
      // count.
      if (row.product === 0 || !isCounted(row.pool)) continue
      if (row.isPeak) raise(row.pool, row.product, at, row.peak)
      if (row.denials === undefined) continue
      const { product, user, denials, lacked } = row
      of(product)
      if (!Object.keys(denials).some(isShortage)) continue
      const old = lacked === undefined ? (logged.get(`${at} ${product} ${user}`) ?? 1) : 0
      for (const [machine, units] of lacked ?? [['', old] as const]) {
        const key = JSON.stringify([product, user, machine])
        lacking.set(key, { product, units: Math.max(units, lacking.get(key)?.units ?? 0) })
      }
    }
    for (const { product, units } of lacking.values()) of(product).denied[at]! += units
  }
  const now = Math.floor(core.wallMs / HOUR_MS)
  for (const { id, product, peaks } of catalog.poolList) {
    if (peaks.nowUnits === 0 || !isCounted(id)) continue
    for (let hour = Math.max(peaks.hour + 1, first); hour <= now && hour < first + HOURS; hour++) {
      raise(id, product, hour - first, peaks.nowUnits)
    }
  }
  return products
}

/**
 * Returns the units that refused requests asked for, with the key `HOUR PRODUCT USER`. Usage rows that earlier releases
 * wrote have only the users that were refused, so their units come from the log of recent refusals. Repeated attempts
 * count once, but each machine that lacks processor licenses counts separately.
 */
function unitsAskedFor(
  { denials, catalog }: Licenses,
  firstHour: number,
  isCounted: (poolId: string) => boolean,
): ReadonlyMap<string, number> {
  const asked = new Map<string, Map<string, number>>()
  for (const { view } of denials.all()) {
    const { atMs, cause, product, installation, user, host, units } = view
    const at = Math.floor(atMs / HOUR_MS) - firstHour
    if (at < 0 || at >= HOURS || !isShortage(cause) || !isCounted(poolId(product, installation))) continue
    const key = `${at} ${product} ${user}`
    const machines = asked.get(key) ?? new Map<string, number>()
    const machine = catalog.pool(product, installation)?.spec.nature === 'processing' ? host : ''
    asked.set(key, machines.set(machine, Math.max(units, machines.get(machine) ?? 0)))
  }
  return new Map([...asked].map(([key, machines]) => [key, [...machines.values()].reduce((a, b) => a + b)]))
}
