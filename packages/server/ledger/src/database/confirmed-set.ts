import sortedBtree from 'sorted-btree'
import { byCodeUnits } from '../names.ts'

interface Member {
  readonly generation: number
  readonly counter: { readonly key: string }
}

/**
 * A set of records of confirmed numbers, sorted by generation (30-day period) and then by counter. The newest
 * generation comes first, because a database that loses commits loses its newest rows.
 */
export class ConfirmedSet<T extends Member> {
  readonly #tree = new sortedBtree.default<T, undefined>(
    undefined,
    (a, b) => b.generation - a.generation || byCodeUnits(a.counter.key, b.counter.key),
  )
  /**
   * The same items as in the sorted tree. Each confirmation of a number tests whether an item is present, and a `Set`
   * does that faster than the tree.
   */
  readonly #members = new Set<T>()

  get size(): number {
    return this.#members.size
  }

  set(confirmed: T, isMember: boolean): void {
    if (isMember === this.#members.has(confirmed)) return
    if (isMember) {
      this.#members.add(confirmed)
      this.#tree.set(confirmed, undefined)
    } else {
      this.#members.delete(confirmed)
      this.#tree.delete(confirmed)
    }
  }

  [Symbol.iterator](): Iterator<T> {
    return this.#tree.keys()
  }
}
