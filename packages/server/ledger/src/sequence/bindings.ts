import type { Binding } from './sequence.ts'

/**
 * An in-memory index of unsettled numbers (reserved or in doubt) by the id of the application database that records
 * them. With it, a request about one database need not scan the numbers of other databases. The index is not stored.
 */
export class Bindings<Open> {
  size = 0
  readonly #byDatabase = new Map<number, Set<Open>>()

  add(open: Open, { database }: Binding): void {
    const all = this.#byDatabase.get(database)
    if (all === undefined) this.#byDatabase.set(database, new Set([open]))
    else all.add(open)
    this.size += 1
  }

  delete(open: Open, { database }: Binding): void {
    const all = this.#byDatabase.get(database)!
    all.delete(open)
    if (all.size === 0) this.#byDatabase.delete(database)
    this.size -= 1
  }

  /** Returns the unsettled numbers of the given databases, from all namespaces and in no particular order. */
  of(databases: readonly number[]): Open[] {
    return ([] as Open[]).concat(...databases.map((database) => [...(this.#byDatabase.get(database) ?? [])]))
  }
}
