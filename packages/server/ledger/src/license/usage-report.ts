import type { RequestOf, ResultOf } from '@tranca/protocol'
import { byCodeUnits } from '../names.ts'
import { HOUR_MS, hourText } from './hours.ts'
import { PartPeaks } from './part-peaks.ts'
import type { PeakMeter } from './peak-meter.ts'
import type { UsageLog } from './usage.ts'
import type { Consumer, UsageRow } from './usage-row.ts'

type By = RequestOf<'license.usage'>['by']
type UsageView = ResultOf<'license.usage'>['rows'][number]

/** The ongoing use of one consumer's license units that is not yet written to the usage log. */
export interface Running extends Consumer {
  readonly product: number
  readonly units: number
  /** The duration of the use, which lasts until now. */
  readonly ms: number
}

export interface UsageReportOptions {
  readonly read: RequestOf<'license.usage'>
  /** Returns true if the report includes the pool with this id. */
  readonly isIncluded: (poolId: string) => boolean
  readonly nameOf: (product: number) => string
  /**
   * Returns true if the peak of this product is a number of license units, and not a metric such as the number of
   * employees.
   */
  readonly hasUnits: (product: number) => boolean
  readonly running: Iterable<Running>
  /** The trackers of peak use: one for each pool, and one for all pools together. */
  readonly meters: Iterable<PeakMeter>
  /** The wall-clock time from which usage records are kept. There is no data before it. */
  readonly keptFromMs: number
  /** The current wall-clock time. */
  readonly nowMs: number
  readonly limit: number
}

/**
 * Builds one page of a license usage report, grouped by the requested key (such as product, user or hour). It sums the
 * hours that begin within the requested time range, and includes use that is still ongoing.
 */
export function usageReport(
  log: UsageLog,
  { read, isIncluded, nameOf, hasUnits, running, meters, keptFromMs, nowMs, limit }: UsageReportOptions,
): { readonly rows: readonly UsageView[]; readonly next?: string } {
  const sums = new Sums(read.by, nameOf)
  const isWanted = (hour: number): boolean => hour * HOUR_MS >= read.fromMs && hour * HOUR_MS < read.toMs
  const ofPart = read.by === 'hour' && read.part !== undefined ? new PartPeaks(hasUnits) : undefined
  const byFeature = read.by === 'feature'
  for (const [hour, rows] of log.hours({ byFeature })) {
    if (!isWanted(hour)) continue
    for (const row of rows) {
      const isOfAll = row.isPeak && row.product === 0
      if (!isOfAll && !isIncluded(row.pool)) continue
      sums.addRow(row)
      if (row.isPeak) ofPart?.add(hour, row.product, row.peak, row.peakConnections)
    }
  }
  for (const use of running) {
    if (byFeature && use.feature === '') continue
    for (let from = nowMs - use.ms; from < nowMs;) {
      const hour = Math.floor(from / HOUR_MS)
      const to = Math.min(nowMs, (hour + 1) * HOUR_MS)
      if (isWanted(hour)) sums.addRunning(use, hour, to - from)
      from = to
    }
  }
  // An hour without any change has no usage row. For such hours in the requested range, report the units that stayed in
  // use as the peak.
  const firstHour = Math.ceil(Math.max(read.fromMs, keptFromMs) / HOUR_MS)
  const lastHour = Math.min(Math.floor(nowMs / HOUR_MS), Math.ceil(read.toMs / HOUR_MS) - 1)
  for (const meter of meters) {
    const from = Math.max(meter.hour + 1, firstHour)
    sums.addUnchanged(meter, from, lastHour)
    ofPart?.addUnchanged(meter, from, lastHour)
  }
  const all = sums.after(read.after)
  const found = ofPart?.limit(all) ?? all
  const rows = found.slice(0, limit)
  return found.length > limit ? { rows, next: rows[rows.length - 1]!.key } : { rows }
}

function refusedUsersOf(
  byCause: ReadonlyMap<string, ReadonlySet<string>>,
): Pick<UsageView, 'refusedUsers' | 'refusedUsersByCause'> {
  return {
    refusedUsers: new Set([...byCause.values()].flatMap((users) => [...users])).size,
    refusedUsersByCause: Object.fromEntries([...byCause].map(([cause, users]) => [cause, users.size])),
  }
}

interface Sum {
  readonly name: string
  unitMs: number
  checkouts: number
  peak: number
  peakConnections: number
  readonly denials: { [cause: string]: number }
  /** The names of the refused users, by cause of refusal. */
  refused?: Map<string, Set<string>>
}

class Sums {
  readonly #by: By
  readonly #nameOf: (product: number) => string
  readonly #sums = new Map<string, Sum>()

  constructor(by: By, nameOf: (product: number) => string) {
    this.#by = by
    this.#nameOf = nameOf
  }

  addRow(row: UsageRow): void {
    const by = this.#by
    if (row.isPeak && !this.#hasPeakOf(row.product)) return
    const sum = this.#sumOf(row, row.hour)
    sum.unitMs += row.unitMs
    sum.checkouts += row.checkouts
    if (row.isPeak || (by !== 'product' && by !== 'hour')) {
      sum.peak = Math.max(sum.peak, row.peak)
      sum.peakConnections = Math.max(sum.peakConnections, row.peakConnections)
    }
    for (const [cause, count] of Object.entries(row.denials ?? {})) {
      sum.denials[cause] = (sum.denials[cause] ?? 0) + count
      sum.refused ??= new Map()
      sum.refused.set(cause, (sum.refused.get(cause) ?? new Set<string>()).add(row.user))
    }
  }

  addRunning(use: Running, hour: number, ms: number): void {
    this.#sumOf(use, hour).unitMs += use.units * ms
  }

  addUnchanged({ product, nowUnits, nowConnections }: PeakMeter, firstHour: number, lastHour: number): void {
    if (!this.#hasPeakOf(product) || (nowUnits === 0 && nowConnections === 0)) return
    // In a report by product, all hours go into the same row, so it is enough to process one hour.
    const last = this.#by === 'hour' ? lastHour : Math.min(firstHour, lastHour)
    for (let hour = firstHour; hour <= last; hour++) {
      const sum = this.#sumOf({ product, user: '', company: '' }, hour)
      sum.peak = Math.max(sum.peak, nowUnits)
      sum.peakConnections = Math.max(sum.peakConnections, nowConnections)
    }
  }

  /**
   * Returns true if this report uses the stored peaks of the given product. A report by product uses the peaks of each
   * pool, and a report by hour uses those of all pools together (product 0). These peaks are stored separately, because
   * the peaks of single consumers cannot be added up.
   */
  #hasPeakOf(product: number): boolean {
    return product === 0 ? this.#by === 'hour' : this.#by === 'product'
  }

  /** Returns the report rows whose key comes after `after`, sorted by key. Product keys are sorted as numbers. */
  after(after: string | undefined): UsageView[] {
    const isNumeric = this.#by === 'product'
    const isAfter = (key: string): boolean =>
      after === undefined || (isNumeric ? Number(key) > Number(after) : key > after)
    return [...this.#sums.keys()]
      .filter(isAfter)
      .sort(isNumeric ? (a, b) => Number(a) - Number(b) : byCodeUnits)
      .map((key) => {
        const { refused, ...sum } = this.#sums.get(key)!
        const denied = Object.values(sum.denials).reduce((all, count) => all + count, 0)
        return { key, ...sum, denied, ...(refused && refusedUsersOf(refused)) }
      })
  }

  #sumOf(use: Consumer & { readonly product: number }, hour: number): Sum {
    const key = this.#keyOf(use, hour)
    let sum = this.#sums.get(key)
    if (sum === undefined) {
      const hasProduct = this.#by === 'product' || this.#by === 'companyProduct' || this.#by === 'feature'
      const name = hasProduct ? this.#nameOf(use.product) : key
      sum = { name, unitMs: 0, checkouts: 0, peak: 0, peakConnections: 0, denials: {} }
      this.#sums.set(key, sum)
    }
    return sum
  }

  #keyOf({ product, user, company, feature }: Consumer & { readonly product: number }, hour: number): string {
    switch (this.#by) {
      case 'product':
        return String(product)
      case 'user':
        return user
      case 'company':
        return company
      case 'hour':
        return hourText(hour)
      case 'companyProduct':
        return `${company}/${product}`
      case 'feature':
        return `${feature}/${product}`
    }
  }
}
