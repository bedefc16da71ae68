import { SortedTable } from '../capacity/namespace-table.ts'
import type { Namespaces } from '../capacity/namespaces.ts'
import { namespaceOf } from '../names.ts'
import type { Counter } from './sequence.ts'

/**
 * An in-memory index of the held counters (counters that issue no numbers after a restore), grouped by namespace and
 * period. With the groups, a status report need not visit a million counters. The index is not stored.
 */
export class HeldCounters {
  readonly table: SortedTable<Counter>
  readonly #groups = new Map<string, Set<Counter>>()

  constructor(namespaces: Namespaces) {
    this.table = new SortedTable(namespaces)
  }

  /** Adds a counter to the index of held counters, or removes it. Call it after each change of `counter.heldFrom`. */
  update(counter: Counter): void {
    if (counter.heldFrom === 0 && this.#groups.size === 0) return
    if (counter.heldFrom > 0) this.table.set(counter.key, counter)
    else this.table.delete(counter.key)
    const { scopeKey, sequence } = counter
    const key = namespaceOf(sequence.key) + scopeKey.slice(scopeKey.lastIndexOf('\0'))
    const group = this.#groups.get(key) ?? new Set()
    if (counter.heldFrom > 0) this.#groups.set(key, group.add(counter))
    else if (group.delete(counter) && group.size === 0) this.#groups.delete(key)
  }

  /** Returns the held counters as one set for each namespace and period. No set is empty. */
  groups(): Iterable<ReadonlySet<Counter>> {
    return this.#groups.values()
  }
}
