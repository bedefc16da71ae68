import { excerpt } from '../documents/choice.ts'
import { plainTitle } from '../read-table.ts'
import {
  type ColumnChoices,
  HINTS,
  modelOf,
  type Places,
  REPORT_NUMBER,
  ROLES,
  type Role,
  TITLES,
} from './roles.ts'
import { isTaxStatus } from './status.ts'
import { flagOf, refusal, say } from './texts.ts'
import { digitsOf } from './watch.ts'

const TITLES_SHOWN_MAX = 50

/** The titles and the first rows of a table. */
export interface Sample {
  /** The number of the file's line that has the column titles. */
  readonly line: number
  readonly titles: readonly string[]
  /** The titles in lower case and without accents. */
  readonly plain: readonly string[]
  /** The position of the column that has the document numbers. */
  readonly numberAt: number
  /** The cells of each column, from top to bottom. */
  readonly cells: readonly (readonly string[])[]
}

interface Wishes {
  /**
   * True if a column titled `sequence` is known to hold the name of each row's numbering sequence. This matters for a
   * table with two columns of that title: if true, the table is refused; if false, both columns are ignored.
   */
  readonly hasSequences?: boolean
  readonly series?: string | undefined
  readonly model?: string | undefined
  /** Returns true for the company or the branch if the sequence does not count by it. Its column is then not read. */
  isUncounted(role: Role): boolean
}

/**
 * Asks a person which of several columns has a role, such as the series. Returns its position, or undefined without an
 * answer.
 */
type PickColumn = (role: Role, candidates: readonly number[]) => Promise<number | undefined>

/**
 * Finds the column for each role, such as the series or the status. A person's choice comes first. Otherwise the column
 * is recognized by its title and its values.
 *
 * @throws SentenceError
 */
export async function placesIn(
  sample: Sample,
  chosen: ColumnChoices,
  wishes: Wishes,
  pick: PickColumn,
): Promise<Places> {
  const { titles, plain, cells, line } = sample
  const places = chosenPlaces(sample, chosen)
  for (const role of ['company', 'branch'] as const)
    if (places[role] !== undefined && wishes.isUncounted(role))
      throw refusal('uncounted', { role: say(role), title: excerpt(chosen[role]!), flag: flagOf(role) })
  const free = (fits: (title: string, at: number) => boolean) =>
    plain.flatMap((title, at) => (!Object.values(places).includes(at) && fits(title, at) ? [at] : []))
  const isOpen = (role: keyof Places) =>
    !(role in places) && chosen[role as keyof ColumnChoices] === undefined
  for (const role of ['company', 'branch', 'period', 'series', 'issuer', 'sequence'] as const) {
    if (!isOpen(role) || ((role === 'company' || role === 'branch') && wishes.isUncounted(role))) continue
    const found = free((title) => TITLES[role].test(title))
    // A group heading such as `Filial: 0101` is listed as a column whose title ends with a colon. Real columns come
    // first.
    const real = found.filter((at) => !titles[at]!.endsWith(':'))
    const candidates = real.length > 0 ? real : found
    const [first, second] = candidates
    if (second === undefined) {
      if (first !== undefined) places[role] = first
    } else if (role !== 'sequence' || wishes.hasSequences) {
      const values = { line, first: excerpt(titles[first!]!), second: excerpt(titles[second]!) }
      if (role === 'period' || role === 'sequence') throw refusal('twice', values)
      // A person's choice of a column is stored as its title, so the question is asked only if the titles differ.
      const areDistinct = new Set(candidates.map((at) => plain[at])).size === candidates.length
      const picked = areDistinct ? await pick(role, candidates) : undefined
      if (picked === undefined)
        throw refusal('twiceChoose', { text: say('twice', values), flag: flagOf(role) })
      places[role] = picked
    }
  }
  const takeOnly = (role: keyof Places, fits: (title: string, at: number) => boolean) => {
    const found = isOpen(role) ? free(fits) : []
    if (found.length === 1) places[role] = found[0]!
  }
  const valuesAt = (at: number) => [...new Set(cells[at])].filter(Boolean)
  const areModels = (values: readonly string[]) => values.length > 0 && values.every(modelOf)
  if (wishes.series !== undefined) takeOnly('series', (title) => HINTS.series.test(title))
  takeOnly('model', (title, at) => HINTS.model.test(title) && areModels(valuesAt(at)))
  if (wishes.model !== undefined) takeOnly('model', (_, at) => areModels(valuesAt(at)))
  takeOnly('status', (title, at) => isTaxStatus(title, valuesAt(at)))
  takeOnly('item', (title, at) => HINTS.item.test(title) && arePositions(cells[at]!, cells[places.number]!))
  if (places.status !== undefined) takeOnly('protocol', (title) => HINTS.protocol.test(title))
  return places
}

/**
 * Returns the other columns that may hold the document numbers, if those are read from a column with a vague title such
 * as `Número`. The title `number` does not count as vague, because the manual recommends it for queries.
 */
export function rivalsOfNumber({ plain, cells, numberAt }: Sample): number[] {
  if (!/^(?:numero|num|nro?\.?|n[º°])$/.test(plain[numberAt] ?? '')) return []
  const differs = (cell: string, row: number) =>
    /^\D{0,10}[\d.]{1,12}$/.test(cell) && digitsOf(cell) !== digitsOf(cells[numberAt]![row]!)
  return [...plain.keys()].filter(
    (at) => (REPORT_NUMBER.test(plain[at]!) || TITLES.number.test(plain[at]!)) && cells[at]!.some(differs),
  )
}

function chosenPlaces({ titles, plain, numberAt }: Sample, chosen: ColumnChoices): Places {
  const places: Places = { number: numberAt }
  for (const role of ROLES) {
    const title = chosen[role]
    if (!title) continue
    const wanted = plainTitle(title)
    const exact = titles.findIndex((one) => plainTitle(one) === wanted)
    const at = exact === -1 ? plain.indexOf(wanted) : exact
    if (at === -1) {
      const shown = titles.filter(Boolean).slice(0, TITLES_SHOWN_MAX).map(excerpt)
      throw refusal('missing', { title: excerpt(title), flag: flagOf(role), titles: shown })
    }
    const other = ROLES.find((one) => one !== role && places[one] === at)
    if (other !== undefined)
      throw refusal('twoRoles', { title: excerpt(title), first: say(other), second: say(role) })
    places[role] = at
  }
  return places
}

/**
 * Returns true if the column `items` seems to hold each item's position in its document: most documents have an item 1.
 * A column titled `Item` may instead count the report's rows or name a product. If rows were merged into documents by
 * such a column, two documents with the same number would look like one.
 */
function arePositions(items: readonly string[], numbers: readonly string[]): boolean {
  const documents = new Set(numbers.filter(Boolean))
  const withFirstItem = new Set(numbers.filter((_, row) => Number(items[row]) === 1))
  return withFirstItem.size * 2 > documents.size
}
