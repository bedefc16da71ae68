import sortedBtree from 'sorted-btree'
import { rowBytes } from '../capacity/namespace.ts'
import { NamespaceTable } from '../capacity/namespace-table.ts'
import type { Core } from '../core.ts'
import { namespaceOf } from '../names.ts'
import type { Row, RowKey } from '../rows.ts'

/** After this many holders could not use a suspect number, it is passed over. Below level 7, it is set aside. */
export const FAILURES_MAX = 3

/**
 * A free number whose holder was lost. That holder may have committed it just before. Then the unique key of the application
 * refuses every later holder, and the number would come back first for ever. Row `T/<counter>\0<value>`.
 */
export class Suspect implements Row {
  readonly counterKey: string
  readonly value: string
  /** How many holders after the lost one did not use it. */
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

/** The suspect numbers of all counters. While one is reserved, its reservation carries the failures. */
export class Suspects {
  readonly #core: Core
  /** By the key of the counter, then by value. */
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

  /** The number is no longer free. Returns its failures; undefined: it was not suspect. */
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

  /** These numbers will never be issued again. */
  forget(counterKey: string, from: string, to: string): void {
    for (const [value] of this.#table.get(counterKey)?.getRange(from, to, true) ?? [])
      this.take(counterKey, value)
  }

  /** Forgets the `max` smallest ones of a counter. Returns how many there were. */
  forgetSome(counterKey: string, max: number): number {
    // The library returns one more than it is asked for.
    const suspects = this.#table.get(counterKey)?.toArray(max).slice(0, max) ?? []
    for (const [value] of suspects) this.take(counterKey, value)
    return suspects.length
  }
}
