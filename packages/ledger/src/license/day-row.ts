import { count, flag, list, oneOf, rowOf, type TypeOf, tuple, whole } from '../row-shape.ts'
import type { Row, RowKey } from '../rows.ts'
import { INSTALLATIONS, type Pool, poolId } from './pool.ts'

/** Entries of `lacking`. Each checkpoint writes them all. */
const LACKING_MAX = 5_000

export const dayShape = rowOf({
  /** Since 1970, in the time zone of the key. */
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
  /** Units by consumer (a hash; 0 units: it got in) or by waiting request (its order, negated). Empty once the day is over. */
  lacking: list(tuple(whole, count)),
})
export type DayValue = TypeOf<typeof dayShape>

/** One day of a pool, against its contract. It has no names. Row `N/<day>/<pool>`. */
export class DayRow implements Row {
  readonly facts: { -readonly [F in Exclude<keyof DayValue, 'lacking'>]: DayValue[F] }
  #lacking: Map<number, number> | undefined
  /** The sum of `lacking`. */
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

  /** @returns whether the row changed */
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

  /** The day is over. @returns whether the row changed */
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
