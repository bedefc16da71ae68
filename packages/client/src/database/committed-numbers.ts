import type { NumberRow } from './table.ts'
import { tuning } from './tuning.ts'

/**
 * The largest number of one counter that this process has seen committed. `counter` is the counter's name in the table
 * `tranca_numbers`.
 */
export interface Largest {
  readonly counter: string
  readonly value: string
}

/**
 * Records the largest committed number of each counter. If both the cluster and the database are restored to older
 * data, only the client processes can report which numbers were already used.
 */
class CommittedNumbers {
  /**
   * The largest committed number, keyed by database id and counter. The least recently used entry comes first, and is
   * evicted first.
   */
  readonly #largest = new Map<string, Largest & { readonly database: number }>()

  note(database: number, { counter, value }: Pick<NumberRow, 'counter' | 'value'>): void {
    const key = `${database} ${counter}`
    const known = this.#largest.get(key)
    this.#largest.delete(key)
    this.#largest.set(key, known !== undefined && known.value > value ? known : { database, counter, value })
    if (this.#largest.size > tuning.committedCountersMax)
      this.#largest.delete(this.#largest.keys().next().value!)
  }

  of(database: number): Largest[] {
    const found = [...this.#largest.values()].filter((one) => one.database === database)
    return found.map(({ counter, value }) => ({ counter, value }))
  }
}

/**
 * The record of the largest committed number of each counter. It is global to the process, so that it outlives every
 * session.
 */
export const committedNumbers = new CommittedNumbers()
