import type { UsageDay } from '@tranca/license-key'
import type { Catalog } from '@tranca/vendor'
import type { Demand } from '../api/index.ts'

const HOUR_MS = 3_600_000

type ByFeature = NonNullable<UsageDay['features']>

/** The use of one product by feature, over days and installations; the most used first. */
export function featureUses(days: readonly ByFeature[], catalog: Catalog): NonNullable<Demand['features']> {
  const sums = new Map<string, ByFeature[string]>()
  for (const [feature, use] of days.flatMap((day) => Object.entries(day))) {
    const { unitMs = 0, checkouts = 0, peak = 0, denied = 0 } = sums.get(feature) ?? {}
    sums.set(feature, {
      unitMs: unitMs + use.unitMs,
      checkouts: checkouts + use.checkouts,
      peak: Math.max(peak, use.peak),
      denied: denied + use.denied,
    })
  }
  return [...sums]
    .sort(([, a], [, b]) => b.unitMs - a.unitMs)
    .map(([feature, { unitMs, ...counts }]) => ({
      feature,
      name: catalog.features.find(({ id }) => id === feature)?.name ?? feature,
      unitHours: Math.round((unitMs / HOUR_MS) * 10) / 10,
      ...counts,
    }))
}
