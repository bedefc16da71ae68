import type { RequestOf, ResultOf } from '@tranca/protocol'
import { byCodeUnits } from '../names.ts'
import { HOUR_MS, hourText } from './hours.ts'
import { PartPeaks } from './part-peaks.ts'
import type { PeakMeter } from './peak-meter.ts'
import type { UsageLog } from './usage.ts'
import type { Consumer, UsageRow } from './usage-row.ts'

type By = RequestOf<'license.usage'>['by']
type UsageView = ResultOf<'license.usage'>['rows'][number]

/** A seat's use that is not in the log yet. */
export interface Running extends Consumer {
  readonly product: number
  readonly units: number
  /** For so long until now. */
  readonly ms: number
}

export interface UsageReportOptions {
  readonly read: RequestOf<'license.usage'>
  /** By the id of a pool. */
  readonly isIncluded: (poolId: string) => boolean
  readonly nameOf: (product: number) => string
  /** Whether the peak of a product is a number of units, and not a metric. */
  readonly hasUnits: (product: number) => boolean
  readonly running: Iterable<Running>
  /** Of each pool, and of all together. */
  readonly meters: Iterable<PeakMeter>
  /** Nothing older is known. */
  readonly keptFromMs: number
  /** Wall clock. */
  readonly nowMs: number
  readonly limit: number
}

/**
 * Sums by the wanted key, over the rows of hours that begin in the range. They include the use that is still
 * running.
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
    for (let from = nowMs - use.ms; from < nowMs; ) {
      const hour = Math.floor(from / HOUR_MS)
      const to = Math.min(nowMs, (hour + 1) * HOUR_MS)
      if (isWanted(hour)) sums.addRunning(use, hour, to - from)
      from = to
    }
  }
  // An hour in which nothing changed had what is in use.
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
  /** Refused users, by cause. */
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
    // Of a product, all hours are one row.
    const last = this.#by === 'hour' ? lastHour : Math.min(firstHour, lastHour)
    for (let hour = firstHour; hour <= last; hour++) {
      const sum = this.#sumOf({ product, user: '', company: '' }, hour)
      sum.peak = Math.max(sum.peak, nowUnits)
      sum.peakConnections = Math.max(sum.peakConnections, nowConnections)
    }
  }

  /** Peaks of consumers do not add up: a pool has its own, and so have all together (product 0). */
  #hasPeakOf(product: number): boolean {
    return product === 0 ? this.#by === 'hour' : this.#by === 'product'
  }

  /** In the order of keys; products by number. */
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
