import { plainTitle } from '../read-table.ts'
import { type Choosing, choose, excerpt } from './choice.ts'
import { checkCount, checkUnpacked, limits } from './limits.ts'
import { refusal } from './texts.ts'

const ROWS_EACH = 100

/** The values of one sheet of a workbook, as text. */
export class Sheet {
  readonly name: string
  /** True if any cell contains a digit. A sheet without digits cannot list document numbers. */
  hasDigit = false
  /** The cells by row and column. Both arrays are sparse: an empty row or cell has no element. */
  readonly #rows: (string[] | undefined)[] = []
  #columnCount = 0
  readonly #cellsBefore: number

  /**
   * @param previous the preceding sheet of the workbook. Its cell count is carried over, because all sheets share one
   *   limit on cells.
   */
  constructor(name: string, previous: Sheet | undefined) {
    this.name = name
    this.#cellsBefore = previous === undefined ? 0 : previous.#cellCount(previous.#rows.length)
  }

  /** Stores the value of a cell. Rows and columns count from 1. @throws SentenceError */
  set(row: number, column: number, value: string): void {
    const text = value.trim()
    if (text === '') return
    if (![row, column].every((place) => Number.isInteger(place) && place > 0))
      throw refusal('badCell', { sheet: excerpt(this.name) })
    this.#columnCount = Math.max(this.#columnCount, column)
    checkCount('cells', this.#cellCount(Math.max(this.#rows.length, row)), limits.cellsMax)
    // Allocate the row at its final size, because V8 reserves far more memory for a small array that grows from empty.
    const cells = this.#rows[row - 1] ?? new Array<string>(this.#columnCount)
    // Refuse a second, different value for the same cell. Overwriting the first value could lose a document number.
    if ((cells[column - 1] ?? text) !== text) throw refusal('badCell', { sheet: excerpt(this.name) })
    cells[column - 1] = text
    this.#rows[row - 1] = cells
    this.hasDigit ||= /\d/.test(text)
  }

  /**
   * Yields the sheet as CSV. Empty rows get a line too, so that a line number in a message is the row number in the
   * sheet.
   */
  async *csv(): AsyncGenerator<Uint8Array> {
    let size = 0
    const quoted = (text = '') => {
      // Limit the size of the output too, because a small workbook can repeat one long shared text in many cells.
      size += text.length
      checkUnpacked(size, limits.workbookSizeMax)
      return `"${text.replace(/[\r\n]+/g, ' ').replaceAll('"', '""')}"`
    }
    const lineOf = (cells: readonly string[] | undefined) =>
      cells ? `${Array.from({ length: this.#columnCount }, (_, at) => quoted(cells[at])).join(';')}\n` : '\n'
    for (let at = 0; at < this.#rows.length; at += ROWS_EACH)
      yield Buffer.from(Array.from(this.#rows.slice(at, at + ROWS_EACH), lineOf).join(''))
  }

  #cellCount(rowCount: number): number {
    return this.#cellsBefore + rowCount * this.#columnCount
  }
}

/** Finds the sheet with the documents, and asks if several may have them. @throws SentenceError */
export async function chooseSheet(
  sheets: readonly Sheet[],
  { sheet: wanted, ask, onChoice }: Choosing,
): Promise<Sheet> {
  const filled = sheets.filter(({ hasDigit }) => hasDigit)
  if (filled.length === 0) throw refusal('empty')
  const fitting = filled.filter(({ name }) => plainTitle(wanted ?? name) === plainTitle(name))
  if (fitting.length === 1) return fitting[0]!
  const chosen = await choose(ask, 'sheet', filled, ({ name }) => excerpt(name))
  onChoice?.({ sheet: chosen.name })
  return chosen
}

/**
 * Returns the text of a numeric cell. A spreadsheet keeps only 15 digits, so a longer number has lost its last digits.
 * It is returned with an exponent, such as `1.2e+17`, so that nobody takes it for an exact number.
 */
export function numberText(stored: string): string {
  const number = Number(stored)
  if (stored.trim() === '' || !Number.isFinite(number)) return stored
  return number >= 1e15 ? number.toExponential() : String(number)
}

/**
 * Shortens an ISO 8601 timestamp by dropping fractions of a second, the time zone (a sheet has none), and a time of
 * midnight.
 */
export const dateText = (iso: string): string => iso.trim().slice(0, 19).replace('T00:00:00', '')
