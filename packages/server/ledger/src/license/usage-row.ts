import type { Row, RowKey } from '../rows.ts'
import type { UsageRowValue } from './row-shapes.ts'

/** The user and company, or the feature, for which license usage is recorded. */
export interface Consumer {
  readonly user: string
  readonly company: string
  /**
   * The feature, if this record counts license usage by feature. The company is then empty. The user is empty too,
   * except in records of refusals.
   */
  readonly feature?: string | undefined
}

/**
 * The use of a pool by one consumer in one hour, or the peaks of the pool in that hour. Stored as row
 * `h/<hour>/<pool>/<user>\0<company>`; a row of peaks has no user and company in its key. The same use is counted a
 * second time by feature, in row `h/<hour>/<pool>/<user>\0\0<feature>`.
 */
export class UsageRow implements Row {
  readonly key: string
  readonly hour: number
  readonly product: number
  readonly user: string
  readonly company: string
  readonly feature: string
  readonly isPeak: boolean
  unitMs = 0
  checkouts = 0
  peak = 0
  peakConnections = 0
  denials: { [cause: string]: number } | undefined = undefined
  /**
   * The largest number of units that one refused request lacked. The map's key is the host for a product that counts
   * processor cores, and '' for other products. Undefined if no such refusal was recorded.
   */
  lacked: Map<string, number> | undefined = undefined
  dirtyAt = -1
  stored = false
  gone = false

  constructor(key: string, hour: number, product: number, consumer: Consumer | undefined) {
    this.key = key
    this.hour = hour
    this.product = product
    this.user = consumer?.user ?? ''
    this.company = consumer?.company ?? ''
    this.feature = consumer?.feature ?? ''
    this.isPeak = consumer === undefined
  }

  /** The id of the pool to which this usage row belongs. */
  get pool(): string {
    return this.key.split('/', 2).join('/')
  }

  rowKey(): RowKey<'h'> {
    return `h/${this.hour}/${this.key}`
  }

  rowValue(): UsageRowValue {
    const { product, user, company, isPeak, unitMs, checkouts, peak, peakConnections } = this
    const row = { product, user, company, isPeak, unitMs, checkouts, peak, peakConnections }
    return {
      ...row,
      denials: { ...this.denials },
      ...(this.feature !== '' && { feature: this.feature }),
      ...(this.lacked && { lacked: [...this.lacked].map(([machine, units]) => ({ machine, units })) }),
    }
  }
}
