import { count, flag, list, oneOf, rowOf, type TypeOf, tuple, whole } from '../row-shape.ts'
import type { Row, RowKey } from '../rows.ts'
import { INSTALLATIONS, type Pool, poolId } from './pool.ts'

/**
 * The limit on the refused consumers and waiting requests that one daily usage row tracks in `lacking`. There is a
 * limit because each checkpoint writes the whole list.
 */
const LACKING_MAX = 5_000

export const dayShape = rowOf({
  /** The number of the day since 1970, in the time zone of the license key. */
  day: whole,
  product: count,
  installation: oneOf(...INSTALLATIONS),
  total: count,
  peak: count,
  needed: count,
  missing: count,
  refused: count,
  isFull: flag,
  isCut: flag,
  /**
   * The license units that were needed but not granted on this day, as pairs of an id and a number of units. For a
   * refused consumer, the id is a hash, and the number becomes 0 once the consumer is served. For a waiting request,
   * the id is its negated order number. The list is emptied when the day is over.
   */
  lacking: list(tuple(whole, count)),
})
export type DayValue = TypeOf<typeof dayShape>

/**
 * The use of one pool on one day, compared with the contracted units. It stores no user names. Stored as row
 * `N/<day>/<pool>`.
 */
export class DayRow implements Row {
  readonly facts: { -readonly [F in Exclude<keyof DayValue, 'lacking'>]: DayValue[F] }
  #lacking: Map<number, number> | undefined
  /** The total number of units that refused consumers and waiting requests still lack on this day. */
  lackedUnits = 0
  dirtyAt = -1
  stored = false
  gone = false

  constructor({ lacking, ...facts }: DayValue) {
    this.facts = facts
    this.#lacking = lacking.length > 0 ? new Map(lacking) : undefined
    for (const [, units] of lacking) this.lackedUnits += units
  }

  get pool(): string {
    return poolId(this.facts.product, this.facts.installation)
  }

  /**
   * Updates the day's peaks and contracted units from the current state of the pool.
   *
   * @returns whether the row changed
   */
  measure({ used, total, listed, inForce }: Pool): boolean {
    const { facts } = this
    const contract = listed ? total : 0
    const needed = used + this.lackedUnits
    const missing = this.lackedUnits > 0 ? needed - inForce : 0
    const isFull = facts.isFull || this.lackedUnits > 0 || (contract > 0 && used >= contract)
    const isHigher = used > facts.peak || needed > facts.needed || missing > facts.missing
    if (!isHigher && isFull === facts.isFull && contract === facts.total) return false
    facts.total = contract
    facts.isFull = isFull
    facts.peak = Math.max(facts.peak, used)
    facts.needed = Math.max(facts.needed, needed)
    facts.missing = Math.max(facts.missing, missing)
    return true
  }

  lackOf(id: number): number {
    return this.#lacking?.get(id) ?? 0
  }

  setLack(id: number, units: number): void {
    this.#lacking ??= new Map()
    if (!this.#lacking.has(id)) {
      if (this.#lacking.size >= LACKING_MAX) {
        this.facts.isCut = true
        return
      }
      if (id >= 0) this.facts.refused += 1
    }
    this.lackedUnits += units - this.lackOf(id)
    if (id < 0 && units === 0) this.#lacking.delete(id)
    else this.#lacking.set(id, units)
  }

  /**
   * Drops the list of consumers that lack units, because the day is over.
   *
   * @returns whether the row changed
   */
  close(): boolean {
    const wasOpen = this.#lacking !== undefined
    this.#lacking = undefined
    this.lackedUnits = 0
    return wasOpen
  }

  rowKey(): RowKey<'N'> {
    return `N/${this.facts.day}/${this.pool}`
  }

  rowValue(): DayValue {
    return { ...this.facts, lacking: [...(this.#lacking ?? [])] }
  }
}
