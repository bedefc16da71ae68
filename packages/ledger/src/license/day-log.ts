import type { Core } from '../core.ts'
import { DAILY_USE_LEVEL } from '../levels.ts'
import { DayRow, type DayValue } from './day-row.ts'
import { HOUR_MS } from './hours.ts'
import type { Keeping } from './keeping.ts'
import type { Pool } from './pool.ts'
import type { Validity } from './validity.ts'

export const DAY_MS = 24 * HOUR_MS
/** Thirteen months. */
export const DAYS_KEPT = 397
/** With more than 125 pools in use, fewer days are kept. */
const ROWS_MAX = 50_000

/** The days of each pool with units, from its first use on. They go by count and not by age, so a wrong clock deletes no year. */
export class DayLog {
  readonly #core: Core
  readonly #keeping: Keeping
  readonly #validity: Pick<Validity, 'key'>
  /** By day, by id of the pool. */
  readonly #days = new Map<number, Map<string, DayRow>>()
  #rowCount = 0

  constructor(core: Core, keeping: Keeping, validity: Pick<Validity, 'key'>) {
    this.#core = core
    this.#keeping = keeping
    this.#validity = validity
  }

  get today(): number {
    return Math.floor((this.#core.wallMs + (this.#validity.key?.utcOffsetMinutes ?? 0) * 60_000) / DAY_MS)
  }

  /** Today's row, if there is one. */
  find(pool: Pool): DayRow | undefined {
    return this.#days.get(this.today)?.get(pool.id)
  }

  /** Today's row; undefined if none is kept. */
  open(pool: Pool): DayRow | undefined {
    if (this.#core.level < DAILY_USE_LEVEL || this.#keeping.usageDays === 0 || !pool.isCounted)
      return undefined
    return this.find(pool) ?? this.#begin(pool)
  }

  /** After the use or the contract of a pool changed. */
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

  /** Also for restore. */
  add(value: DayValue): DayRow {
    const row = new DayRow(value)
    this.#days.set(value.day, (this.#days.get(value.day) ?? new Map<string, DayRow>()).set(row.pool, row))
    this.#rowCount += 1
    return row
  }

  /** An administrator who keeps no usage keeps no days either. */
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
