import type { LedgerCause } from '@tranca/protocol'
import type { Core } from '../core.ts'
import type { HashTable } from '../hash-table.ts'
import { HOUR_MS } from './hours.ts'
import { keptFromMs, type UsageRetention } from './keeping.ts'
import type { PeakMeter } from './peak-meter.ts'
import type { UsageRowValue } from './row-shapes.ts'
import { type Consumer, UsageRow } from './usage-row.ts'

// This file records license usage for each wall-clock hour. There is a row for each consumer of a pool in each hour
// with activity. There is also a row for the peaks of each pool, and one for the peaks of all pools (product 0). A use
// that spans several hours is split among them when it ends, so no work is needed at the start of an hour.

/** The fields of a pool that the usage log needs. */
interface UsedPool {
  readonly id: string
  readonly product: number
  readonly accounts: HashTable<Account>
}

/** The fields of a refused request that the usage log needs. */
interface Refused {
  readonly subject: Consumer
  readonly feature: string
  /** The id of the requested pool. It is set even if the license key has no such product. */
  readonly poolId: string
  /**
   * The number of units that the request lacked, and its host if the product counts processor cores. Absent if more
   * units would not have helped.
   */
  readonly lacked?: { readonly machine: string; readonly units: number } | undefined
}

/**
 * The license usage log may have one row for every 1,500 bytes of the memory budget of the cluster. Usage rows are not
 * charged to any namespace, so a full log takes about 25% of the budget in additional memory.
 */
const BUDGET_PER_ROW = 1_500
/** The limit on hosts whose missing units one usage row records separately. Further hosts share one entry. */
const MACHINES_MAX = 256

/** The license usage of one hour that a program granted itself in emergency mode, while the cluster was unreachable. */
export interface EmergencyUse {
  readonly hourMs: number
  readonly unitMs: number
  readonly checkouts: number
  readonly peak: number
}

/**
 * The in-memory usage record of one consumer in one pool: its units in use, and its row for the current hour. It exists
 * while the consumer has units, and until the hour is over. It is not stored, but rebuilt from the stored seats and
 * usage rows.
 */
export class Account {
  readonly user: string
  readonly company: string
  readonly feature: string | undefined
  readonly pool: UsedPool
  readonly key: string
  units = 0
  row: UsageRow | undefined = undefined

  constructor(pool: UsedPool, key: string, consumer: Consumer) {
    this.pool = pool
    this.key = key
    this.user = consumer.user
    this.company = consumer.company
    this.feature = consumer.feature
  }
}

export class UsageLog {
  readonly #core: Core
  readonly #keeping: UsageRetention
  /** The usage rows, by hour and then by row key. */
  readonly #hours = new Map<number, Map<string, UsageRow>>()
  /** The hours that have usage rows, oldest first. */
  readonly #order: number[] = []
  rowCount = 0
  #hour = 0
  #hourOfMs = 0

  constructor(core: Core, keeping: UsageRetention) {
    this.#core = core
    this.#keeping = keeping
  }

  get hour(): number {
    const { wallMs } = this.#core
    if (wallMs !== this.#hourOfMs) {
      this.#hourOfMs = wallMs
      this.#hour = Math.floor(wallMs / HOUR_MS)
    }
    return this.#hour
  }

  accountOf(pool: UsedPool, consumer: Consumer): Account {
    const key = accountKey(consumer)
    let account = pool.accounts.get(key)
    if (account === undefined) {
      account = new Account(pool, key, consumer)
      pool.accounts.set(key, account)
    }
    return account
  }

  /** Returns the record that sums the use of a pool over all users who requested this feature. */
  featureAccountOf(pool: UsedPool, feature: string): Account {
    return this.accountOf(pool, { user: '', company: '', feature })
  }

  /** Counts one check-out in the account's usage row for the current hour, and updates the row's peak. */
  checkedOut(account: Account): void {
    const row = this.#rowOf(account)
    if (row === undefined) return
    row.checkouts += 1
    if (account.units > row.peak) row.peak = account.units
    this.#core.rows.mark(row)
  }

  /**
   * Records that `units` license units were in use for the last `ms` milliseconds. The time is split among the hours
   * that it covers.
   */
  accrue(account: Account, units: number, ms: number): void {
    const { wallMs } = this.#core
    if (this.#keeping.usageDays === 0 || units === 0 || ms <= 0) return
    let from = Math.max(wallMs - ms, keptFromMs(this.#core, this.#keeping))
    while (from < wallMs) {
      const hour = Math.floor(from / HOUR_MS)
      const to = Math.min(wallMs, (hour + 1) * HOUR_MS)
      const row =
        hour === this.hour
          ? this.#rowOf(account)
          : this.#open(hour, account.pool.product, consumerKey(account), account)
      if (row !== undefined) {
        row.unitMs += units * (to - from)
        if (units > row.peak) row.peak = units
        this.#core.rows.mark(row)
      }
      from = to
    }
  }

  denied(pool: UsedPool | undefined, product: number, refused: Refused, cause: LedgerCause): void {
    const { subject, feature, lacked } = refused
    const id = pool?.id ?? refused.poolId
    const row = this.#denied(id, product, subject, cause)
    if (row !== undefined && lacked !== undefined) {
      row.lacked ??= new Map()
      const machine = row.lacked.size < MACHINES_MAX || row.lacked.has(lacked.machine) ? lacked.machine : ''
      row.lacked.set(machine, Math.max(lacked.units, row.lacked.get(machine) ?? 0))
    }
    // Record the refusal a second time, under its feature. This row keeps the user's name, because reports count the
    // refused users.
    if (feature !== '') this.#denied(id, product, { user: subject.user, company: '', feature }, cause)
  }

  #denied(poolId: string, product: number, consumer: Consumer, cause: LedgerCause): UsageRow | undefined {
    const row = this.#open(this.hour, product, `${poolId}/${accountKey(consumer)}`, consumer)
    if (row === undefined) return undefined
    row.denials ??= {}
    row.denials[cause] = (row.denials[cause] ?? 0) + 1
    this.#core.rows.mark(row)
    return row
  }

  /**
   * Records one hour of license usage that a program granted itself while the cluster was unreachable. Repeating the
   * same report changes nothing.
   *
   * @returns false if no usage is kept for that hour
   */
  gaveAlone(pool: UsedPool & { readonly peaks: PeakMeter }, by: string, use: EmergencyUse): boolean {
    const { wallMs } = this.#core
    if (use.hourMs < keptFromMs(this.#core, this.#keeping) || use.hourMs > wallMs) return false
    const hour = Math.floor(use.hourMs / HOUR_MS)
    const consumer = { user: by, company: '' }
    const row = this.#open(hour, pool.product, `${pool.id}/${by}\0`, consumer)
    const peaks = this.#open(hour, pool.product, pool.peaks.key, undefined)
    if (row === undefined || peaks === undefined) return false
    row.unitMs = Math.max(row.unitMs, use.unitMs)
    row.checkouts = Math.max(row.checkouts, use.checkouts)
    row.peak = Math.max(row.peak, use.peak)
    peaks.peak = Math.max(peaks.peak, use.peak)
    this.#core.rows.mark(row)
    this.#core.rows.mark(peaks)
    return true
  }

  /**
   * Updates the hourly and all-time peaks with the current numbers of units and connections. Returns true if the stored
   * fields of the meter have changed.
   */
  measure(meter: PeakMeter, units: number, connections: number): boolean {
    const { hour } = this
    let rose = false
    if (meter.hour !== hour) {
      this.#beginHour(meter, hour)
      rose = true
    } else if (meter.row?.gone !== false) {
      meter.row = this.#open(hour, meter.product, meter.key, undefined)
    }
    const { row } = meter
    meter.nowUnits = units
    meter.nowConnections = connections
    if (row !== undefined && (units > row.peak || connections > row.peakConnections)) {
      if (units > row.peak) row.peak = units
      if (connections > row.peakConnections) row.peakConnections = connections
      this.#core.rows.mark(row)
    }
    if (units > meter.units) {
      meter.units = units
      meter.unitsMs = this.#core.wallMs
      rose = true
    }
    if (connections > meter.connections) {
      meter.connections = connections
      meter.connectionsMs = this.#core.wallMs
      rose = true
    }
    return rose
  }

  /**
   * Moves a peak meter to a new hour. The units that are still in use become the initial peak of that hour, and the
   * peak of each skipped hour in which nothing changed.
   */
  #beginHour(meter: PeakMeter, hour: number): void {
    const { usageDays } = this.#keeping
    const before = meter.hour
    meter.hour = hour
    meter.row = undefined
    if (usageDays === 0) return
    const isBusy = meter.nowUnits > 0 || meter.nowConnections > 0
    if (isBusy && before >= 0) {
      for (let between = Math.max(before + 1, hour - usageDays * 24); between < hour; between += 1) {
        this.#raise(this.#open(between, meter.product, meter.key, undefined), meter)
      }
    }
    meter.row = this.#open(hour, meter.product, meter.key, undefined)
    if (isBusy) this.#raise(meter.row, meter)
  }

  #raise(row: UsageRow | undefined, meter: PeakMeter): void {
    if (row === undefined) return
    row.peak = Math.max(row.peak, meter.nowUnits)
    row.peakConnections = Math.max(row.peakConnections, meter.nowConnections)
    this.#core.rows.mark(row)
  }

  #rowOf(account: Account): UsageRow | undefined {
    const { hour } = this
    const { row } = account
    if (row !== undefined && row.hour === hour && !row.gone) return row
    account.row = this.#open(hour, account.pool.product, consumerKey(account), account)
    return account.row
  }

  #open(hour: number, product: number, key: string, consumer: Consumer | undefined): UsageRow | undefined {
    const { limits, namespaces } = this.#core
    const usageRowsMax = Math.min(
      limits.usageRowsMax,
      (namespaces.budget?.bytes ?? Number.POSITIVE_INFINITY) / BUDGET_PER_ROW,
    )
    if (this.#keeping.usageDays === 0) return undefined
    let rows = this.#hours.get(hour)
    if (rows === undefined) {
      rows = new Map()
      this.#hours.set(hour, rows)
      let at = this.#order.length
      while (at > 0 && this.#order[at - 1]! > hour) at -= 1
      this.#order.splice(at, 0, hour)
      this.forgetOld()
    }
    let row = rows.get(key)
    if (row === undefined) {
      row = new UsageRow(key, hour, product, consumer)
      rows.set(key, row)
      this.rowCount += 1
      this.#core.rows.mark(row)
      while (this.rowCount > usageRowsMax && this.#order[0]! < hour) this.#forget(this.#order[0]! + 1)
    }
    return row
  }

  forgetOld(): void {
    this.#forget(keptFromMs(this.#core, this.#keeping) / HOUR_MS)
  }

  /** Deletes the usage rows of all hours before the hour `before`. */
  #forget(before: number): void {
    while (this.#order.length > 0 && this.#order[0]! < before) {
      const hour = this.#order.shift()!
      for (const row of this.#hours.get(hour)!.values()) this.#core.rows.remove(row)
      this.rowCount -= this.#hours.get(hour)!.size
      this.#hours.delete(hour)
    }
  }

  *all(): Generator<UsageRow> {
    for (const rows of this.#hours.values()) yield* rows.values()
  }

  /**
   * Yields each hour with its usage rows, oldest first. The rows by feature count the same use a second time, so
   * `byFeature` selects either only those rows or only the others.
   */
  *hours({ byFeature = false } = {}): Generator<readonly [hour: number, rows: Iterable<UsageRow>]> {
    for (const hour of this.#order) yield [hour, this.#rowsOf(hour, byFeature)]
  }

  *#rowsOf(hour: number, byFeature: boolean): Generator<UsageRow> {
    for (const row of this.#hours.get(hour)!.values()) if ((row.feature !== '') === byFeature) yield row
  }

  restore(key: string, fields: UsageRowValue): void {
    const at = key.indexOf('/')
    const hour = Number(key.slice(0, at))
    const row = new UsageRow(key.slice(at + 1), hour, fields.product, fields.isPeak ? undefined : fields)
    row.unitMs = fields.unitMs
    row.checkouts = fields.checkouts
    row.peak = fields.peak
    row.peakConnections = fields.peakConnections
    if (Object.keys(fields.denials).length > 0) row.denials = { ...fields.denials }
    if (fields.lacked) row.lacked = new Map(fields.lacked.map(({ machine, units }) => [machine, units]))
    row.stored = true
    let rows = this.#hours.get(hour)
    if (rows === undefined) {
      rows = new Map()
      this.#hours.set(hour, rows)
      this.#order.push(hour)
      this.#order.sort((a, b) => a - b)
    }
    rows.set(row.key, row)
    this.rowCount += 1
  }
}

/**
 * Returns the key of a usage record, by user and company or by feature. Names never contain NUL, so a key with a
 * feature (two NULs) never equals a key with a company (one NUL).
 */
function accountKey({ user, company, feature }: Consumer): string {
  return feature === undefined ? `${user}\0${company}` : `${user}\0\0${feature}`
}

function consumerKey(account: Account): string {
  return `${account.pool.id}/${account.key}`
}
