import type { ResultOf } from '@tranca/protocol'
import { HOUR_MS } from './hours.ts'
import type { PeakMeter } from './peak-meter.ts'

type UsageView = ResultOf<'license.usage'>['rows'][number]

/**
 * Estimates the hourly peaks of license use for a subset of the pools, such as the homologation (test) pools. The
 * ledger stores peaks only for each pool and for all pools together. So the estimate is the smaller of two upper
 * bounds: the peak of all pools, and the sum of the peaks of the subset's pools.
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

  /**
   * Takes hourly report rows that have the peaks of all pools, and caps each peak at the sum for the selected pools.
   * Hours in which only other pools were used are left out.
   */
  limit(rows: readonly UsageView[]): UsageView[] {
    return rows.flatMap((row) => {
      const sum = this.#hours.get(Date.parse(row.key) / HOUR_MS)
      if (sum === undefined && row.unitMs + row.checkouts + row.denied === 0) return []
      const peak = Math.min(row.peak, sum?.units ?? 0)
      return [{ ...row, peak, peakConnections: Math.min(row.peakConnections, sum?.connections ?? 0) }]
    })
  }
}
