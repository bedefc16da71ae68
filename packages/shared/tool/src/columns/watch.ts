import { RepeatFinder } from './repeat-finder.ts'
import { HINTS, modelOf, type Places, REPORT_NUMBER, type Role, TITLES } from './roles.ts'
import { judgeStatus } from './status.ts'

/**
 * Limit on the distinct values that are tracked for an unused column. A column with more values is not taken for a
 * series, model or status.
 */
const VALUES_MAX = 100
/**
 * Limit on the ranges of document numbers that are tracked for one unused column. Beyond it, only the column's values
 * are collected.
 */
const RANGES_MAX = 20_000
const SERIES_FORM = /^[\p{L}\d]{0,3}$/u
/** Two ranges of document numbers that are further apart than this distance probably belong to different series. */
const JUMP_MIN = 10
/** The minimum count of repeated document numbers that suggests two series. A single repeat may be a real duplicate. */
const REPEATS_MIN = 2
const EXAMPLES_MAX = 5

/**
 * The lowest and highest document number of a group of rows, and the count of those rows. A group is the rows of one
 * counter (sequence, company and branch) that have the same value in a column that is not read.
 */
interface Range {
  min: number
  max: number
  count: number
}

interface Watched {
  readonly at: number
  readonly values: Set<string>
  /** The ranges of document numbers, indexed by counter and then by the value in this column. */
  readonly counters: Map<string, Map<string, Range>>
  ranges: number
}

export interface Suspicion {
  readonly role: Role
  readonly at: number
  readonly values: readonly string[]
  readonly needsAnswer: boolean
}

/** Watches the unused columns of a table in bounded memory, and finds those that would change the result if they were read. */
export class ColumnWatch {
  readonly #plain: readonly string[]
  readonly #places: Places
  #watched: Watched[]
  /**
   * The unused columns whose titles suggest a document number too, each with its first values that differ from the
   * number that was read.
   */
  readonly #rivals: { readonly at: number; readonly values: string[] }[]
  readonly #repeatFinder = new RepeatFinder()
  #rows = 0
  #repeats = 0
  #lastCounter = ''
  #lastNumber = ''

  /** @param plain the titles in lower case and without accents */
  constructor(plain: readonly string[], places: Places) {
    this.#plain = plain
    this.#places = places
    const unused = [...plain.keys()].filter((at) => plain[at] !== '' && !Object.values(places).includes(at))
    this.#watched = unused.map((at) => ({ at, values: new Set(), counters: new Map(), ranges: 0 }))
    this.#rivals = unused
      .filter((at) => REPORT_NUMBER.test(plain[at]!) || TITLES.number.test(plain[at]!))
      .map((at) => ({ at, values: [] }))
  }

  /**
   * True if the table may have one row for each item of a document, because many rows repeat the document number of the
   * row above.
   */
  get hasItems(): boolean {
    return this.#repeats >= REPEATS_MIN && this.#repeats * 10 >= this.#rows
  }

  add(counter: string, number: string, cellAt: (at: number) => string): void {
    this.#rows += 1
    if (number === this.#lastNumber && counter === this.#lastCounter) this.#repeats += 1
    this.#lastNumber = number
    this.#lastCounter = counter
    if (this.#watched.length + this.#rivals.length === 0) return
    const value = digitsOf(number)
    for (const { at, values } of this.#rivals) {
      const cell = values.length < EXAMPLES_MAX ? cellAt(at) : ''
      if (/^\D{0,10}[\d.]{1,12}$/.test(cell) && digitsOf(cell) !== value) values.push(cell)
    }
    if (this.#watched.length > 0) this.#repeatFinder.add(counter, value)
    for (const column of this.#watched) {
      addToRange(column, counter, cellAt(column.at), value)
      if (column.values.size > VALUES_MAX) this.#watched = this.#watched.filter((one) => one !== column)
    }
  }

  /**
   * Returns the columns of a table that are not read, but look as if they held a field of the invoices, such as their
   * number, series or status.
   *
   * @param isOpen returns true for a field whose column is not decided yet. Other fields are not considered.
   */
  suspicions(isOpen: (role: Role) => boolean): Suspicion[] {
    // If the document numbers are read from a column with a vague title such as `numero`, and another column's title
    // names an invoice, the user must choose between them. The title `number` does not count as vague, because the
    // manual recommends it for queries, and a second column titled `document` may just hold a customer's tax id.
    const isNumberVague = /^(?:numero|num|nro?\.?|n[º°])$/.test(this.#plain[this.#places.number] ?? '')
    const found: Suspicion[] = this.#rivals
      .filter(({ values }) => values.length > 0 && isOpen('number'))
      .map(({ at, values }) => {
        const needsAnswer = isNumberVague && /nota|n\.?f|ct-?e|invoice|fiscal/.test(this.#plain[at]!)
        return { role: 'number', at, values, needsAnswer }
      })
    for (const column of this.#watched) {
      const role = this.#rolesOf(column).find(isOpen)
      const values = [...column.values].filter(Boolean).slice(0, EXAMPLES_MAX)
      if (role !== undefined) found.push({ role, at: column.at, values, needsAnswer: true })
    }
    return found
  }

  #rolesOf({ at, values, counters }: Watched): Role[] {
    const title = this.#plain[at]!
    const all = [...values]
    if (judgeStatus(title, all) !== undefined) return ['status']
    const mixed = [...counters]
      .filter(([, ranges]) => ranges.size > 1)
      .filter(
        ([counter, ranges]) => this.#repeatFinder.mayRepeat(counter) || !takeTurns([...ranges.values()]),
      )
      .map(([, ranges]) => ranges)
    const differ = (codeOf: (value: string) => string | undefined) =>
      mixed.some((ranges) => new Set([...ranges.keys()].map(codeOf)).size > 1)
    const areModels = HINTS.model.test(title) ? all.some(modelOf) : all.every(modelOf)
    if (areModels) return differ(modelOf) ? ['model'] : []
    if (HINTS.series.test(title) && all.every((value) => value.length < 6))
      return differ((value) => value.replace(/^0+(?=.)/, '')) ? ['series'] : []
    if (!all.every((value) => SERIES_FORM.test(value))) return []
    if (!mixed.some((ranges) => areNumberings([...ranges.values()]))) return []
    return HINTS.item.test(title) ? ['item'] : ['series']
  }
}

const digitsOf = (number: string): number => Number(number.replace(/\D/g, ''))

function addToRange(column: Watched, counter: string, cell: string, value: number): void {
  const range = column.counters.get(counter)?.get(cell)
  if (range !== undefined) {
    range.min = Math.min(range.min, value)
    range.max = Math.max(range.max, value)
    range.count += 1
    return
  }
  column.values.add(cell)
  if (column.ranges < RANGES_MAX) {
    column.ranges += 1
    const ranges = column.counters.get(counter) ?? new Map<string, Range>()
    column.counters.set(counter, ranges.set(cell, { min: value, max: value, count: 1 }))
  }
}

/**
 * Returns true if a column seems to hold the invoice series. `ranges` has the range of document numbers for each value
 * in the column. Separate series show as ranges that lie far apart, or that contain the same numbers.
 */
function areNumberings(ranges: readonly Range[]): boolean {
  const surplusOf = ({ min, max, count }: Range) => count - (max - min + 1)
  const rows = ranges.reduce((sum, { count }) => sum + count, 0)
  // If most rows have their own value in the column (as with amounts), the groups of rows are so small that gaps
  // between their document numbers are no sign of separate series.
  if (ranges.length * 2 > rows) return false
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

/**
 * Returns true if groups of rows fill the gaps in each other's document numbers, such as 1, 3, 5 and 2, 4, 6. Such
 * groups share one counter, and are not numbered separately. `ranges` has one entry for each group. The caller must
 * check that no number is repeated.
 */
function takeTurns(ranges: readonly Range[]): boolean {
  const holesOf = ({ min, max, count }: Range) => max - min + 1 - count
  const [first, ...others] = ranges.toSorted((a, b) => a.min - b.min)
  const joined = { ...first! }
  for (const { min, max, count } of others) {
    if (min > joined.max) return false
    joined.max = Math.max(joined.max, max)
    joined.count += count
  }
  return ranges.every((range) => holesOf(range) > holesOf(joined))
}
