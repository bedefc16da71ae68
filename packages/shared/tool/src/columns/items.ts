/** At least this many recent documents are remembered. A document whose items lie further apart counts twice. */
const REMEMBERED = 250_000

/** Joins the rows of a report that has one row for each item, in bounded memory. */
export class Items {
  /** The first item of each recent document. When this map is full, it replaces `#older`. */
  #recent = new Map<string, string>()
  #older = new Map<string, string>()

  /** True if the row begins a document. A number whose first item comes again is on a second document. */
  isFirst(document: string, item: string): boolean {
    const first = this.#recent.get(document) ?? this.#older.get(document)
    if (first !== undefined) return first === item
    if (this.#recent.size >= REMEMBERED) [this.#older, this.#recent] = [this.#recent, new Map()]
    this.#recent.set(document, item)
    return true
  }
}
