/** One row of the replicated state: a short key, and a plain value that MessagePack can encode. */
export interface RowEntry {
  readonly key: string
  readonly value: unknown
}

/** A row that has changed since the last checkpoint. Its `value` is undefined if the row was deleted. */
export type Change = RowEntry

/**
 * The key prefixes of all tables of stored rows. `tables.ts` must have one table for each prefix, or the code does not
 * compile.
 */
export type Prefix =
  | 'x'
  | 'n'
  | 'j'
  | 'J'
  | 'O'
  | 's'
  | 'a'
  | 'q'
  | 'c'
  | 'f'
  | 'g'
  | 'l'
  | 'm'
  | 'k'
  | 'r'
  | 'D'
  | 'T'
  | 'z'
  | 'y'
  | 'i'
  | 'v'
  | 'u'
  | 'V'
  | 'p'
  | 't'
  | 'o'
  | 'b'
  | 'h'
  | 'N'
  | 'e'
  | 'd'
  | 'w'
  | 'L'
  | 'U'
  | 'K'
  | 'P'
  | 'R'
  | 'Q'
  | 'C'
  | 'B'
  | 'W'
  | 'M'
  | 'E'
  | 'I'
  | 'G'
  | 'S'
  | 'X'
  | 'Y'

/** The key of a row in the table that has the prefix `P`. */
export type RowKey<P extends Prefix = Prefix> = P | `${P}/${string}`

/** An object of the ledger that is stored as one row of a table. */
export interface Row<P extends Prefix = Prefix, R = unknown> {
  /** The index of this row in the list of changed rows, or -1 if the row has not changed since the last checkpoint. */
  dirtyAt: number
  /** True if a checkpoint contains this row, so that its deletion must be written to the next checkpoint. */
  stored: boolean
  gone: boolean
  rowKey(): RowKey<P>
  /**
   * Returns the value to store for this row. The value must be newly built, so that later changes of the ledger do not
   * alter it.
   */
  rowValue(): R
}

/**
 * The list of rows that have changed since the last call of `take`, for the next checkpoint. Marking a row costs one
 * comparison or one push. A row that is created and deleted between two calls leaves no entry, so the list is never
 * longer than the stored rows plus the live objects.
 */
export class Rows {
  readonly #dirty: Row[] = []

  /** Marks a row as changed, so that the next checkpoint writes it. Call it on every change of a live row. */
  mark(row: Row): void {
    if (row.dirtyAt >= 0) return
    row.dirtyAt = this.#dirty.length
    this.#dirty.push(row)
  }

  /** Marks a row as deleted. Call it once, when its object is removed from the ledger. */
  remove(row: Row): void {
    row.gone = true
    if (row.stored) {
      this.mark(row)
      return
    }
    if (row.dirtyAt < 0) return
    const last = this.#dirty.pop()!
    if (last !== row) {
      last.dirtyAt = row.dirtyAt
      this.#dirty[row.dirtyAt] = last
    }
    row.dirtyAt = -1
  }

  /** The number of changed rows that the next {@link take} will process. */
  get changed(): number {
    return this.#dirty.length
  }

  /** Returns the row changes since the last call, one for each key and in no meaningful order, and clears the list. */
  take(): Change[] {
    const ended = new Set<string>()
    for (const row of this.#dirty) if (row.gone) ended.add(row.rowKey())
    const changes: Change[] = []
    for (const row of this.#dirty) {
      row.dirtyAt = -1
      if (row.gone) continue
      row.stored = true
      const key = row.rowKey()
      // A row may have been deleted and created again under the same key. The new row then replaces the deletion.
      if (ended.size > 0) ended.delete(key)
      changes.push({ key, value: row.rowValue() })
    }
    for (const key of ended) changes.push({ key, value: undefined })
    this.#dirty.length = 0
    return changes
  }
}
