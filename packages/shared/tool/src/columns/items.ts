/**
 * The minimum number of recent documents that are remembered while the item rows of a report are joined. If more
 * documents lie between two items of one document, that document may be counted twice.
 */
const REMEMBERED = 250_000

/** Joins the rows of a report that has one row for each item, in bounded memory. */
export class Items {
  /**
   * Maps each recently read document to the value of the item column in its first row. To bound memory, a full map
   * becomes `#older`, and a new map begins.
   */
  #recent = new Map<string, string>()
  #older = new Map<string, string>()

  /**
   * Returns true if a report's row is the first row of a document, and false if it is a further item. For example, the
   * items 1, 2, 1 under one document number give true, false, true: the repeated first item begins a second document
   * with the same number.
   */
  isFirst(document: string, item: string): boolean {
    const first = this.#recent.get(document) ?? this.#older.get(document)
    if (first !== undefined) return first === item
    if (this.#recent.size >= REMEMBERED) [this.#older, this.#recent] = [this.#recent, new Map()]
    this.#recent.set(document, item)
    return true
  }
}
