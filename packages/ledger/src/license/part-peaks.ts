import type { ResultOf } from '@tranca/protocol'
import { HOUR_MS } from './hours.ts'
import type { PeakMeter } from './peak-meter.ts'

type UsageView = ResultOf<'license.usage'>['rows'][number]

/**
 * The hourly peaks of one part of the use. The ledger stores peaks for each pool and for all pools together, so a part
 * gets the smaller of two bounds: the peak of all, and the sum of the peaks of its own pools.
 */
export class PartPeaks {
  readonly #hasUnits: (product: number) => boolean
  readonly #hours = new Map<number, { units: number; connections: number }>()

  constructor(hasUnits: (product: number) => boolean) {
    this.#hasUnits = hasUnits
  }

  add(hour: number, product: number, units: number, connections: number): void {
    if (product === 0) return
    const sum = this.#hours.get(hour) ?? { units: 0, connections: 0 }
    if (this.#hasUnits(product)) sum.units += units
    sum.connections += connections
    this.#hours.set(hour, sum)
  }

  addUnchanged({ product, nowUnits, nowConnections }: PeakMeter, firstHour: number, lastHour: number): void {
    if (nowUnits === 0 && nowConnections === 0) return
    for (let hour = firstHour; hour <= lastHour; hour++) this.add(hour, product, nowUnits, nowConnections)
  }

  /** Takes rows that have the peaks of all pools. Hours in which only the other part was used are left out. */
  limit(rows: readonly UsageView[]): UsageView[] {
    return rows.flatMap((row) => {
      const sum = this.#hours.get(Date.parse(row.key) / HOUR_MS)
      if (sum === undefined && row.unitMs + row.checkouts + row.denied === 0) return []
      const peak = Math.min(row.peak, sum?.units ?? 0)
      return [{ ...row, peak, peakConnections: Math.min(row.peakConnections, sum?.connections ?? 0) }]
    })
  }
}
