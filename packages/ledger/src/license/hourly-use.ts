import { isShortage } from '@tranca/license-key'
import { HOUR_MS } from './hours.ts'
import type { Licenses } from './licenses.ts'

const HOURS = 24

/** A product in the hours of one day: the most units in use, and the users who lacked one. Each list has 24 numbers. */
export interface HourlyUse {
  readonly peaks: number[]
  readonly denied: number[]
}

/** By product, in the 24 hours from `fromMs` on. An hour in which nothing changed has the units that were in use. */
export function hourlyUse({ usage, catalog, core }: Licenses, fromMs: number): Map<number, HourlyUse> {
  const first = Math.floor(fromMs / HOUR_MS)
  const products = new Map<number, HourlyUse>()
  const of = (product: number): HourlyUse => {
    let use = products.get(product)
    if (use === undefined) {
      use = { peaks: Array(HOURS).fill(0), denied: Array(HOURS).fill(0) }
      products.set(product, use)
    }
    return use
  }
  const raise = (product: number, at: number, units: number): void => {
    const { peaks } = of(product)
    peaks[at] = Math.max(peaks[at]!, units)
  }
  for (const [hour, rows] of usage.hours()) {
    const at = hour - first
    if (at < 0 || at >= HOURS) continue
    // A user has a row for each company and installation type.
    const counted = new Set<string>()
    for (const row of rows) {
      // Product 0 has the peaks of all together.
      if (row.product === 0) continue
      if (row.isPeak) raise(row.product, at, row.peak)
      if (row.denials === undefined) continue
      const { denied } = of(row.product)
      const user = `${row.product} ${row.user}`
      if (counted.has(user) || !Object.keys(row.denials).some(isShortage)) continue
      counted.add(user)
      denied[at]! += 1
    }
  }
  const now = Math.floor(core.wallMs / HOUR_MS)
  for (const { product, peaks } of catalog.poolList) {
    if (peaks.nowUnits === 0) continue
    for (let hour = Math.max(peaks.hour + 1, first); hour <= now && hour < first + HOURS; hour++) {
      raise(product, hour - first, peaks.nowUnits)
    }
  }
  return products
}
