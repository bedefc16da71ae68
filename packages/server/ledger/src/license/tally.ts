import type { Core } from '../core.ts'
import type { Row, RowKey } from '../rows.ts'
import type { Sessions } from '../session/sessions.ts'
import type { Waiters } from '../wait/waiters.ts'
import type { DayLog } from './day-log.ts'
import type { GrantTable } from './grant-table.ts'
import { PeakMeter } from './peak-meter.ts'
import type { Pool } from './pool.ts'
import type { OverallRow } from './row-shapes.ts'
import type { Subject } from './rules.ts'
import type { Seat } from './seat.ts'
import type { Account, UsageLog } from './usage.ts'

/** The peaks of license use over all pools together, and the peak number of sessions. Stored as row `v/peaks`. */
class Overall implements Row {
  readonly meter = new PeakMeter('all', 0)
  sessions = 0
  sessionsMs = 0
  dirtyAt = -1
  stored = false
  gone = false

  rowKey(): RowKey<'v'> {
    return 'v/peaks'
  }

  rowValue(): OverallRow {
    return { ...this.meter.value(), sessions: this.sessions, sessionsMs: this.sessionsMs }
  }

  restore(row: OverallRow): void {
    this.meter.restore(row)
    this.sessions = row.sessions
    this.sessionsMs = row.sessionsMs
    this.stored = true
  }
}

/**
 * Counts the license units in use: for each pool, consumer, rule and host, and in total. It also records for how long
 * they are used.
 */
export class Tally {
  readonly #core: Core
  readonly #waiters: Waiters
  readonly #sessions: Sessions
  readonly #usage: UsageLog
  readonly #grants: GrantTable
  readonly #days: DayLog
  readonly overall = new Overall()
  /** The number of license units in use, summed over the pools of all products that limit a number of units. */
  units = 0

  constructor(
    core: Core,
    waiters: Waiters,
    sessions: Sessions,
    usage: UsageLog,
    grants: GrantTable,
    days: DayLog,
  ) {
    this.#core = core
    this.#waiters = waiters
    this.#sessions = sessions
    this.#usage = usage
    this.#grants = grants
    this.#days = days
  }

  accountOf(seat: Seat): Account {
    seat.account ??= this.#usage.accountOf(seat.pool, seat.subject)
    return seat.account
  }

  /**
   * Returns the usage record of one feature in the pool of this seat (one consumer's license units). Returns undefined
   * if the feature is empty.
   *
   * @param feature by default the feature whose check-out took the units. Their time of use is recorded under that
   *   feature.
   */
  featureAccountOf(seat: Seat, feature = seat.feature): Account | undefined {
    if (feature === '') return undefined
    if (feature !== seat.feature) return this.#usage.featureAccountOf(seat.pool, feature)
    seat.featureAccount ??= this.#usage.featureAccountOf(seat.pool, feature)
    return seat.featureAccount
  }

  /** Starts to count the units of a seat (one consumer's units) as used, and starts to measure their time of use. */
  occupy(seat: Seat, feature: string): void {
    seat.accruedMs = this.#core.timeMs
    seat.sinceMs = this.#core.wallMs
    seat.account = undefined
    seat.feature = feature
    seat.featureAccount = undefined
    this.count(seat, seat.units)
  }

  /**
   * Stops counting the units of a seat (one consumer's units) as used, and writes their time of use to the usage log.
   */
  vacate(seat: Seat): void {
    this.accrue(seat)
    this.count(seat, -seat.units)
  }

  resize(seat: Seat, units: number): void {
    this.accrue(seat)
    const by = units - seat.units
    if (by > 0) seat.pool.lastUnit += by
    seat.units = units
    this.count(seat, by)
    this.#core.rows.mark(seat)
    this.#core.rows.mark(seat.pool)
  }

  /**
   * Adds `by` units, which may be negative, to all counters that the seat affects: pool, consumer, feature, rules and
   * host. It is also used when the ledger is restored.
   */
  count(seat: Seat, by: number): void {
    const { pool } = seat
    pool.used += by
    if (pool.isCounted) this.units += by
    this.accountOf(seat).units += by
    const ofFeature = this.featureAccountOf(seat)
    if (ofFeature !== undefined) ofFeature.units += by
    this.#countSubject(pool, seat.subject, by)
    if (by < 0 && pool.ceiling > pool.inForce) pool.ceiling = Math.max(pool.inForce, pool.used)
    if (seat.key !== undefined && pool.queue.size > 0) pool.queue.forgetHolds(seat.key)
    // Recheck the pool's queue after every change, even if no unit became free. A request that waited for free units
    // may now be blocked by a rule instead, and then the requests behind it may overtake it.
    this.#waiters.touchLine(pool)
  }

  /**
   * Subtracts the pool's units from the total over all pools. Call it before changing what the pool counts (its
   * nature), and call `include` afterwards.
   */
  leaveOut(pool: Pool): void {
    if (pool.isCounted) this.units -= pool.used
  }

  include(pool: Pool): void {
    if (pool.isCounted) this.units += pool.used
  }

  /**
   * Counts the pool's units in use against its new rules and for each host. New rules also apply to earlier grants
   * (rule O22 in docs/internals/invariants.md).
   */
  countAgain(pool: Pool): void {
    pool.hosts.clear()
    for (let seat = pool.firstSeat; seat !== undefined; seat = seat.next) {
      if (seat.state !== 'resting') this.#countSubject(pool, seat.subject, seat.units)
    }
  }

  #countSubject(pool: Pool, subject: Subject, by: number): void {
    pool.rules?.count(subject, by)
    if (pool.spec.limitPerHost === 0) return
    const units = (pool.hosts.get(subject.host) ?? 0) + by
    if (units === 0) pool.hosts.delete(subject.host)
    else pool.hosts.set(subject.host, units)
  }

  /** Writes the time for which a seat (one consumer's units) has been used since the last write to the usage log. */
  accrue(seat: Seat): void {
    const ms = this.#core.timeMs - seat.accruedMs
    if (ms <= 0) return
    this.#usage.accrue(this.accountOf(seat), seat.units, ms)
    const ofFeature = this.featureAccountOf(seat)
    if (ofFeature !== undefined) this.#usage.accrue(ofFeature, seat.units, ms)
    seat.accruedMs = this.#core.timeMs
    this.#core.rows.mark(seat)
  }

  /** Updates the hourly, daily and all-time peaks. Call it after the use of a pool has changed. */
  measure(pool: Pool): void {
    const { overall } = this
    const core = this.#core
    const usage = this.#usage
    this.#days.measure(pool)
    const hourBefore = pool.peaks.hour
    if (usage.measure(pool.peaks, pool.consumption, pool.connections)) core.rows.mark(pool)
    if (pool.peaks.hour !== hourBefore) {
      const idle = [...pool.accounts.values()].filter(({ units }) => units === 0)
      for (const { key } of idle) pool.accounts.delete(key)
    }
    if (usage.measure(overall.meter, this.units, this.#grants.size)) core.rows.mark(overall)
    const { size } = this.#sessions.table
    if (size <= overall.sessions) return
    overall.sessions = size
    overall.sessionsMs = core.wallMs
    core.rows.mark(overall)
  }
}
