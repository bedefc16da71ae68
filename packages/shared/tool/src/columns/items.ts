/**
 * The minimum number of recent documents that are remembered while the item rows of a report are joined. If more
 * documents lie between two items of one document, that document may be counted twice.
 */
const REMEMBERED = 250_000

/** Joins the rows of a report that has one row for each item, in bounded memory. */
export class Items {
  /** The first item of each recent document. When this map is full, it replaces `#older`. */
  #recent = new Map<string, string>()
  #older = new Map<string, string>()

  /**
   * Returns true if a row with this document number and item begins a document. If the first item of a number appears
   * again, the row begins a second document with the same number.
   */
  isFirst(document: string, item: string): boolean {
    const first = this.#recent.get(document) ?? this.#older.get(document)
    if (first !== undefined) return first === item
    if (this.#recent.size >= REMEMBERED) [this.#older, this.#recent] = [this.#recent, new Map()]
    this.#recent.set(document, item)
    return true
  }
}
