import type { Binding } from './sequence.ts'

/** Open numbers by the id of their database, so that its clients need not look at those of other databases. It is not stored. */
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

  /** Of all namespaces, in no meaningful order. */
  of(databases: readonly number[]): Open[] {
    return ([] as Open[]).concat(...databases.map((database) => [...(this.#byDatabase.get(database) ?? [])]))
  }
}
