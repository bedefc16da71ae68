import type { SortedTable } from '../capacity/namespace-table.ts'
import { byCodeUnits } from '../names.ts'
import type { Sequence } from './sequence.ts'

const NONE: readonly string[] = []

/**
 * An index from the id of a test copy of a database to the test namespaces that use it. The sequences store this id
 * (`testDatabase`), so each lookup verifies the index against them.
 */
export class TestCopies {
  readonly #sequences: SortedTable<Sequence>
  /**
   * The possible test namespaces of each database id. A namespace is removed only when a lookup finds that none of its
   * sequences has that database id.
   */
  readonly #candidates = new Map<number, Set<string>>()

  constructor(sequences: SortedTable<Sequence>) {
    this.#sequences = sequences
  }

  /** Call this method when a sequence of the namespace gets its `testDatabase`. */
  add(database: number, namespace: string): void {
    this.#candidates.set(database, (this.#candidates.get(database) ?? new Set<string>()).add(namespace))
  }

  /** Returns the test namespaces that use this copy of a database, sorted by name. */
  namespacesOf(database: number): readonly string[] {
    const candidates = this.#candidates.get(database)
    if (candidates === undefined) return NONE
    for (const namespace of candidates) if (!this.#has(namespace, database)) candidates.delete(namespace)
    if (candidates.size === 0) this.#candidates.delete(database)
    return [...candidates].sort(byCodeUnits)
  }

  /** Returns true if the namespace uses a test copy of any database. */
  isTestNamespace(namespace: string): boolean {
    return this.#candidates
      .entries()
      .some(([database, candidates]) => candidates.has(namespace) && this.#has(namespace, database))
  }

  #has(namespace: string, database: number): boolean {
    for (const { testDatabase } of this.#sequences.in(namespace).values())
      if (testDatabase === database) return true
    return false
  }
}
