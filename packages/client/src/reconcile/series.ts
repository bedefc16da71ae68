import { looseCode } from './cells.ts'
import { quoted, ReconcileError } from './error.ts'
import { copyOf } from './memory.ts'

/** Keeps the documents of different series apart, because each series has its own numbering. */
export class SeriesFilter<Counter> {
  readonly #asked: string | undefined
  /** For each counter, the invoice series of the first document that was read for that counter. */
  readonly #first = new Map<Counter, string>()

  /** @param asked the option `series`, which selects the documents of one series */
  constructor(asked: string | undefined) {
    this.#asked = asked?.trim()
  }

  /**
   * Returns false for a document of another series than the selected one.
   *
   * @throws ReconcileError if a series is selected, and the document has none
   */
  selects(series: string | undefined, line: number): boolean {
    if (this.#asked === undefined) return true
    if (series === undefined) throw new ReconcileError('noSeries', { line })
    return isSameCode(series, this.#asked)
  }

  /** @throws ReconcileError if an earlier document of the counter has another series */
  checkUnmixed(counter: Counter, series: string | undefined, line: number): void {
    if (series === undefined) return
    const first = this.#first.get(counter)
    if (first === undefined) this.#first.set(counter, copyOf(series))
    else if (!isSameCode(first, series))
      throw new ReconcileError('series', { line, value: quoted(series), expected: quoted(first) })
  }
}

const isSameCode = (one: string, other: string): boolean =>
  one === other || looseCode(one) === looseCode(other)
