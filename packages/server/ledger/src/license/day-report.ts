import { dayOf } from '@tranca/license-key'
import type { ResultOf } from '@tranca/protocol'
import { byCodeUnits } from '../names.ts'
import type { Read } from '../operation.ts'
import { DAY_MS, DAYS_KEPT } from './day-log.ts'
import { poolsOfPart } from './usage-part.ts'

type Report = ResultOf<'license.days'>

const dayText = (day: number): string => dayOf(day * DAY_MS, 0)

/**
 * `license.days` reports the daily use of each product against the contract. The report helps to decide whether to buy
 * more units. So it omits products that the current license key lacks, and homologation (test) pools unless the whole
 * cluster is for homologation.
 */
export const licenseDays: Read<'license.days'> = ({ licenses }, request) => {
  const { today } = licenses.days
  const first = today - DAYS_KEPT + 1
  const isCounted = poolsOfPart(licenses, 'counted')
  const summaries = new Map<string, Report['products'][number]>()
  const days: Report['days'][number][] = []
  for (const { facts, pool } of licenses.days.all()) {
    const { day, product, installation, total, peak, needed, missing, refused, isFull, isCut } = facts
    if (day < first || day > today || !isCounted(pool) || !licenses.catalog.pools.get(pool)?.listed) continue
    const before = summaries.get(pool)
    summaries.set(pool, {
      product,
      installation,
      peak: Math.max(before?.peak ?? 0, peak),
      needed: Math.max(before?.needed ?? 0, needed),
      missing: Math.max(before?.missing ?? 0, missing),
      knownDays: (before?.knownDays ?? 0) + 1,
      fullDays: (before?.fullDays ?? 0) + Number(isFull),
      isCut: isCut || before?.isCut === true,
    })
    if (product === request.product && installation === (request.installation ?? 'production'))
      days.push({ day: dayText(day), total, peak, needed, missing, refused })
  }
  days.sort((a, b) => byCodeUnits(a.day, b.day))
  const products = licenses.catalog.poolList.flatMap(({ id }) => summaries.get(id) ?? [])
  return { ok: true, value: { from: dayText(first), to: dayText(today), products, days } }
}
