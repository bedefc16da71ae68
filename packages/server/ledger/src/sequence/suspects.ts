import sortedBtree from 'sorted-btree'
import { rowBytes } from '../capacity/namespace.ts'
import { NamespaceTable } from '../capacity/namespace-table.ts'
import type { Core } from '../core.ts'
import { namespaceOf } from '../names.ts'
import type { Row, RowKey } from '../rows.ts'

/** A free number whose holder was lost may be skipped after this many later holders have failed to use it. */
export const FAILURES_MAX = 3

/**
 * A free number whose holder was lost, and may have committed the number just before. In that case the application's
 * unique key rejects every later use, and the number would be rolled back and issued first forever. The row key is
 * `T/<counter>\0<value>`.
 */
export class Suspect implements Row {
  readonly counterKey: string
  readonly value: string
  /** How many later holders have failed to use this number since its holder was lost. */
  readonly failures: number
  dirtyAt = -1
  stored = false
  gone = false

  constructor(counterKey: string, value: string, failures: number) {
    this.counterKey = counterKey
    this.value = value
    this.failures = failures
  }

  rowKey(): RowKey<'T'> {
    return `T/${this.counterKey}\0${this.value}`
  }

  rowValue(): { readonly failures: number } {
    return { failures: this.failures }
  }
}

type ByValue = InstanceType<typeof sortedBtree.default<string, Suspect>>

/**
 * The suspect numbers of all counters: free numbers whose holder was lost. While a suspect number is reserved again, it
 * leaves this table, and the reservation stores its count of failures.
 */
export class Suspects {
  readonly #core: Core
  /** The suspect numbers (free numbers whose holder was lost), by counter key and then by value. */
  readonly #table: NamespaceTable<ByValue>

  constructor(core: Core) {
    this.#core = core
    this.#table = new NamespaceTable(core.namespaces, 'numbers', rowBytes.suspects)
  }

  *all(): Iterable<Suspect> {
    for (const suspects of this.#table.values()) yield* suspects.values()
  }

  add(counterKey: string, value: string, failures: number): void {
    const suspect = new Suspect(counterKey, value, failures)
    this.link(suspect)
    this.#core.rows.mark(suspect)
  }

  link(suspect: Suspect): void {
    const suspects =
      this.#table.get(suspect.counterKey) ??
      new sortedBtree.default<string, Suspect>(undefined, sortedBtree.simpleComparator)
    if (!suspects.has(suspect.value)) this.#charge(suspect, rowBytes.suspect)
    suspects.set(suspect.value, suspect)
    this.#table.set(suspect.counterKey, suspects)
  }

  /**
   * Removes a number from the suspect numbers (free numbers whose holder was lost) when it stops being free. Returns
   * its count of failures; undefined if the number was not suspect.
   */
  take(counterKey: string, value: string): number | undefined {
    const suspects = this.#table.get(counterKey)
    const suspect = suspects?.get(value)
    if (suspects === undefined || suspect === undefined) return undefined
    suspects.delete(value)
    this.#charge(suspect, -rowBytes.suspect)
    if (suspects.size === 0) this.#table.delete(counterKey)
    this.#core.rows.remove(suspect)
    return suspect.failures
  }

  #charge({ counterKey }: Suspect, bytes: number): void {
    this.#core.namespaces.open(namespaceOf(counterKey)).charge('numbers', bytes)
  }

  /**
   * Removes the numbers `from`..`to` from the suspect numbers (free numbers whose holder was lost). Call it when these
   * numbers will never be issued again.
   */
  forget(counterKey: string, from: string, to: string): void {
    for (const [value] of this.#table.get(counterKey)?.getRange(from, to, true) ?? [])
      this.take(counterKey, value)
  }

  /**
   * Removes up to `max` of a counter's numbers from the suspect numbers (free numbers whose holder was lost), the
   * smallest first. Returns how many it has removed.
   */
  forgetSome(counterKey: string, max: number): number {
    // The B-tree library's `toArray(max)` returns one item too many, so the result is cut with `slice`.
    const suspects = this.#table.get(counterKey)?.toArray(max).slice(0, max) ?? []
    for (const [value] of suspects) this.take(counterKey, value)
    return suspects.length
  }
}
