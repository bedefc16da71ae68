import type { Core } from '../core.ts'
import { DayRow, type DayValue } from './day-row.ts'
import { HOUR_MS } from './hours.ts'
import type { UsageRetention } from './keeping.ts'
import type { Pool } from './pool.ts'
import type { Validity } from './validity.ts'

export const DAY_MS = 24 * HOUR_MS
/** The number of days for which daily license usage is kept: thirteen months. */
export const DAYS_KEPT = 397
/**
 * The limit on rows of daily usage. There is one row for each pool and day, so fewer days are kept if more than 125
 * pools are in use.
 */
const ROWS_MAX = 50_000

/**
 * The daily usage records of each pool that counts units, from the pool's first use on. Old days are deleted when there
 * are too many, and not by their age, so a wrong clock cannot delete a year of records.
 */
export class DayLog {
  readonly #core: Core
  readonly #keeping: UsageRetention
  readonly #validity: Pick<Validity, 'key'>
  /** The daily usage rows, by day and then by pool id. */
  readonly #days = new Map<number, Map<string, DayRow>>()
  #rowCount = 0

  constructor(core: Core, keeping: UsageRetention, validity: Pick<Validity, 'key'>) {
    this.#core = core
    this.#keeping = keeping
    this.#validity = validity
  }

  get today(): number {
    return Math.floor((this.#core.wallMs + (this.#validity.key?.utcOffsetMinutes ?? 0) * 60_000) / DAY_MS)
  }

  /** Returns the pool's usage row for today, or undefined if there is none yet. */
  find(pool: Pool): DayRow | undefined {
    return this.#days.get(this.today)?.get(pool.id)
  }

  /**
   * Returns the pool's usage row for today, and creates the row if needed. Returns undefined if no daily usage is
   * recorded for this pool.
   */
  open(pool: Pool): DayRow | undefined {
    if (this.#keeping.usageDays === 0 || !pool.isCounted) return undefined
    return this.find(pool) ?? this.#begin(pool)
  }

  /**
   * Updates the pool's usage row for today. Call it after the pool's units in use, or its contracted units, have
   * changed.
   */
  measure(pool: Pool): void {
    const row = this.#days.get(this.today)?.get(pool.id) ?? this.open(pool)
    if (row?.measure(pool)) this.#core.rows.mark(row)
  }

  #begin({ product, installation }: Pool): DayRow {
    const day = this.today
    if (!this.#days.has(day)) for (const row of this.all()) if (row.close()) this.#core.rows.mark(row)
    const figures = { total: 0, peak: 0, needed: 0, missing: 0, refused: 0, isFull: false, isCut: false }
    const row = this.add({ day, product, installation, ...figures, lacking: [] })
    this.#core.rows.mark(row)
    while (this.#days.size > (this.#rowCount > ROWS_MAX ? 1 : DAYS_KEPT))
      this.#forget(Math.min(...[...this.#days.keys()].filter((other) => other !== day)))
    return row
  }

  /** Adds a daily usage row to the in-memory index. It is also used when the ledger is restored from stored rows. */
  add(value: DayValue): DayRow {
    const row = new DayRow(value)
    this.#days.set(value.day, (this.#days.get(value.day) ?? new Map<string, DayRow>()).set(row.pool, row))
    this.#rowCount += 1
    return row
  }

  /** Deletes all daily usage rows if the administrator has turned usage records off (`usageDays` is 0). */
  forgetUnwanted(): void {
    if (this.#keeping.usageDays === 0) for (const day of this.#days.keys()) this.#forget(day)
  }

  #forget(day: number): void {
    const rows = this.#days.get(day)!
    for (const row of rows.values()) this.#core.rows.remove(row)
    this.#rowCount -= rows.size
    this.#days.delete(day)
  }

  *all(): Generator<DayRow> {
    for (const rows of this.#days.values()) yield* rows.values()
  }
}
