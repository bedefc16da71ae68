import { accessKeyPart, loose } from './roles.ts'
import { UNUSED_NUMBER } from './status.ts'

/** Limit on the distinct values that are tracked for a column that is not read. */
const VALUES_MAX = 100
/** Limit on the ranges of document numbers that are tracked for one column. */
const RANGES_MAX = 20_000
/** Two ranges of document numbers that are further apart than this distance probably belong to different numberings. */
const JUMP_MIN = 10
/** The minimum count of repeated document numbers that suggests two numberings. A single repeat may be a real duplicate. */
const REPEATS_MIN = 2

/** The lowest and highest document number of a group of rows, and the count of those rows. */
interface Range {
  min: number
  max: number
  count: number
}

/** The ranges of document numbers, indexed by counter (sequence, company and branch) and then by the value of a cell. */
class Ranges {
  readonly counters = new Map<string, Map<string, Range>>()
  size = 0

  /** @param number NaN for a row without a number */
  add(counter: string, value: string, number: number): void {
    let range = this.counters.get(counter)?.get(value)
    if (range === undefined) {
      if (++this.size > RANGES_MAX) return
      range = { min: Number.POSITIVE_INFINITY, max: 0, count: 0 }
      this.counters.getOrInsert(counter, new Map()).set(value, range)
    }
    if (Number.isNaN(number)) return
    range.min = Math.min(range.min, number)
    range.max = Math.max(range.max, number)
    range.count += 1
  }
}

/** Collects, in bounded memory, what a column that is not read contains, and how its values divide the document numbers. */
export class WatchedColumn {
  readonly at: number
  /** The column's first distinct values. An invoice's access key is reduced to its issuer, model and series. */
  readonly values = new Set<string>()
  /** The first cell that speaks of a rejection or a voiding in a row that would count as a document. */
  contradiction: string | undefined
  hasKeys = false
  readonly #ranges = new Ranges()
  readonly #all: Ranges

  /** @param all the ranges of all rows, whatever their cells are */
  constructor(at: number, all: Ranges) {
    this.at = at
    this.#all = all
  }

  add(counter: string, cell: string, number: number, isDocument: boolean): void {
    if (isDocument && this.contradiction === undefined && UNUSED_NUMBER.test(cell)) this.contradiction = cell
    if (this.values.size > VALUES_MAX) return
    const numbering = accessKeyPart(cell, 'numbering')
    this.hasKeys ||= numbering !== undefined
    // A voided number has no access key, so its empty cell is no sign of another numbering.
    if (cell === '' && !isDocument && (this.hasKeys || this.values.size === 0)) return
    this.values.add(numbering ?? cell)
    this.#ranges.add(counter, numbering ?? cell, number)
  }

  /** True if the rows of one counter have different values, so that the column may tell some of them from the others. */
  get isMixed(): boolean {
    if (this.values.size > VALUES_MAX || this.#ranges.size > RANGES_MAX) return this.values.size > 1
    return this.#ranges.counters.values().some((ranges) => new Set(ranges.keys().map(loose)).size > 1)
  }

  /** True if the document numbers themselves suggest that the column separates two numberings. */
  get splitsNumbers(): boolean {
    if (this.values.size <= VALUES_MAX)
      return this.#ranges.counters.values().some((ranges) => areNumberings([...ranges.values()]))
    return this.#all.counters.values().some((ranges) => {
      const all = ranges.get('')!
      return surplusOf(all) >= Math.max(REPEATS_MIN, all.count / 10)
    })
  }
}

/** Watches the columns of a table that are not read. */
export class ColumnWatch {
  readonly columns: readonly WatchedColumn[]
  rows = 0
  readonly #all = new Ranges()
  #repeats = 0
  #lastCounter = ''
  #lastNumber = ''

  /** @param unused the positions of the columns */
  constructor(unused: readonly number[]) {
    this.columns = unused.map((at) => new WatchedColumn(at, this.#all))
  }

  /**
   * True if the table may have one row for each item of a document, because many rows repeat the document number of the
   * row above.
   */
  get hasItems(): boolean {
    return this.#repeats >= REPEATS_MIN && this.#repeats * 10 >= this.rows
  }

  /**
   * Records one row of the table. A row without a document number counts too, because it may head a group of rows, such
   * as the voided ones.
   */
  add(counter: string, number: string, isDocument: boolean, cells: { cellAt(at: number): string }): void {
    if (number !== '') {
      this.rows += 1
      if (number === this.#lastNumber && counter === this.#lastCounter) this.#repeats += 1
      this.#lastNumber = number
      this.#lastCounter = counter
    }
    if (this.columns.length === 0) return
    const value = number === '' ? Number.NaN : digitsOf(number)
    this.#all.add(counter, '', value)
    for (const column of this.columns) {
      const cell = cells.cellAt(column.at)
      if (number !== '' || cell !== '') column.add(counter, cell, value, isDocument)
    }
  }
}

export const digitsOf = (number: string): number => Number(number.replace(/\D/g, ''))

/**
 * Returns by how many the rows of a range outnumber the document numbers in it. A positive result means repeated
 * numbers.
 */
const surplusOf = ({ min, max, count }: Range): number => count - (max - min + 1)

/**
 * Returns true if groups of rows seem to be numbered separately: their ranges of document numbers lie far apart, or
 * contain the same numbers.
 */
function areNumberings(groups: readonly Range[]): boolean {
  const ranges = groups.filter(({ count }) => count > 0)
  const rows = ranges.reduce((sum, { count }) => sum + count, 0)
  // If most rows have their own value, the groups are so small that a distance between them says nothing.
  if (ranges.length < 2 || ranges.length * 2 > rows) return false
  const [first, ...others] = ranges.toSorted((a, b) => a.min - b.min)
  const joined = { ...first! }
  let innerRepeats = Math.max(0, surplusOf(joined))
  for (const range of others) {
    if (range.min - joined.max > JUMP_MIN) return true
    joined.max = Math.max(joined.max, range.max)
    joined.count += range.count
    innerRepeats += Math.max(0, surplusOf(range))
    if (surplusOf(joined) - innerRepeats >= REPEATS_MIN) return true
  }
  return false
}
