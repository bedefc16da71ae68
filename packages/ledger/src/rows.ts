/** One key of the replicated state: a short string and a plain, msgpack-able value. */
export interface RowEntry {
  readonly key: string
  readonly value: unknown
}

/** A row changed since the last checkpoint; `value: undefined` = it is gone. */
export type Change = RowEntry

/** The prefixes of all tables. `tables.ts` has one table for each of them, or the code does not compile. */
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

/** The key of a row in the table with this prefix. */
export type RowKey<P extends Prefix = Prefix> = P | `${P}/${string}`

/** Something of the ledger that is stored as one row of a table. */
export interface Row<P extends Prefix = Prefix, R = unknown> {
  /** Place in the list of changed rows, -1 when unchanged. */
  dirtyAt: number
  /** A checkpoint has it, so its end must be told. */
  stored: boolean
  gone: boolean
  rowKey(): RowKey<P>
  /** Freshly built: nobody else changes it. */
  rowValue(): R
}

/**
 * The rows that have changed since the last take. To mark a row costs one compare or one push. A row that
 * came and went in between leaves nothing, so the stored rows and the living objects limit the size of the
 * list.
 */
export class Rows {
  readonly #dirty: Row[] = []

  /** Call on every change of a live row. */
  mark(row: Row): void {
    if (row.dirtyAt >= 0) return
    row.dirtyAt = this.#dirty.length
    this.#dirty.push(row)
  }

  /** Call once, when the thing ends. */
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

  /** How many rows {@link take} will look at. */
  get changed(): number {
    return this.#dirty.length
  }

  /** The changes since the last take, one for each key, in no meaningful order. */
  take(): Change[] {
    const ended = new Set<string>()
    for (const row of this.#dirty) if (row.gone) ended.add(row.rowKey())
    const changes: Change[] = []
    for (const row of this.#dirty) {
      row.dirtyAt = -1
      if (row.gone) continue
      row.stored = true
      const key = row.rowKey()
      // A name may have ended and begun again: its new row replaces the old one's end.
      if (ended.size > 0) ended.delete(key)
      changes.push({ key, value: row.rowValue() })
    }
    for (const key of ended) changes.push({ key, value: undefined })
    this.#dirty.length = 0
    return changes
  }
}
