export const TOTALS = /^(?:grand |sub-? ?)?(?:totals?|totais|soma|sum)(?: geral)?:?$/i
/** Matches the start of a longer label of totals, such as `Total de notas: 72`. */
const LONG_TOTALS = /^(?:sub-? ?)?total(?: geral)?(?: ?:| d[aeo]s? | of )/i
/**
 * The minimum count of rows before a number can be taken for their sum. After the documents 1 and 2, the next number is
 * also their sum.
 */
const SUMMED_MIN = 3

/** Finds the rows of totals in a report. A customer may be named Total too, so the word alone is not enough. */
export class TotalRows {
  #count = 0
  #sum = 0
  #isWordData = false

  /**
   * Returns true if a row holds totals. Call it for each row in order, with the row's first cell that is not empty, and
   * the cell of its document number.
   */
  isTotal(first: string, number: string): boolean {
    const value = Number(number.replace(/[.,](?=\d{3})|[.,]0+$/g, ''))
    if (TOTALS.test(first) || LONG_TOTALS.test(first)) {
      if (number === '' || number === first || /^\d+ \p{L}{4,}/u.test(number)) return true
      const isResult = value === this.#count || (this.#count >= SUMMED_MIN && value === this.#sum)
      if (isResult && this.#count > 0 && !this.#isWordData) return true
      this.#isWordData = true
    }
    if (number !== '') this.#count += 1
    this.#sum += value
    return false
  }
}
