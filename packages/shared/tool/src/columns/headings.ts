import { FAILURE, unquoted } from '../query-lines.ts'
import { plainTitle } from '../read-table.ts'
import { REPORT_NUMBER, type Role, TITLES } from './roles.ts'

/** The group headings that apply to a row of a report, as a map from label to value, such as `Filial:` to `0101`. */
export type HeadingValues = ReadonlyMap<string, string>

const LABEL = /^(\p{Lu}[\p{L} .º°/-]{0,40}?) ?:\s*(.*)$/u
/** The space before a second heading in the same cell, as in `Empresa: 01 Filial: 0101`. */
const NEXT_LABEL = /(?<=:.*\S)\s+(?=\p{Lu}[\p{L}.]+ ?:)/u
const COUNT =
  /^(?:(?:sub-? ?)?tota(?:l|is)|soma|sum|quantidade|qtde?|count|number of|(?:numero|n[º°]) de)(?![a-z])/
/**
 * Matches a group heading without a colon, such as `SÉRIE 2`, which must stand alone in its line. `Empresa` must be
 * followed by a code, because the company's name may head every page.
 */
const BARE_LABEL =
  /^[-*= ]*(s[ée]rie|series|modelo?|filial|branch|empresa(?= +\d)|emitente|estabelecimento|loja) +([^\s:].*?)[-*= ]*$/iu
/** A total that names its group, such as `Total da série 2`. */
const GROUP_TOTAL =
  /^(?:sub-? ?)?total\b.*?\b(serie|model|filial|branch|empresa|emitente|estabelecimento|loja)[so]?\b:? *(\w.*)$/
const CELL_LENGTH_MAX = 200
const LABELS_MAX = 20

/** Finds a report's headings of groups, such as `Filial: 0101`, and its footers, such as `Quantidade de notas: 10`. */
export class Headings {
  /** The group headings that apply to the next row. Each change makes a new map, so earlier rows keep their values. */
  current: HeadingValues = new Map()
  /**
   * The headings that stand above the line of column titles. They may describe the first group of rows, or the whole
   * report.
   */
  readonly above = new Map<string, string>()

  /** For each role, such as the series, the first two different groups that lines such as `Total da série 2` name. */
  readonly totals = new Map<Role, Set<string>>()

  readAbove(cells: readonly string[]): void {
    for (const [label, value] of labelsIn(cells) ?? []) this.above.set(label, value)
  }

  /** Classifies a line below the titles, and remembers it if it is a heading. Returns undefined for an ordinary row. */
  read(cells: readonly string[], numberAt: number): 'heading' | 'footer' | undefined {
    this.#noteTotal(cells)
    const labels = labelsIn(cells)
    if (labels === undefined) return undefined
    const first = plainTitle(labels[0]![0].slice(0, -1))
    if (COUNT.test(first)) return 'footer'
    if (TITLES.number.test(first) || REPORT_NUMBER.test(first)) return undefined
    // A line such as `Obs:;7` looks like the heading of a group of rows, but may be the row of document number 7. It
    // counts as a heading only if its label is a known column title, such as `Filial`.
    const isKnown = Object.values(TITLES).some((title) => title.test(first))
    if (!isKnown && /^[^:]*\d[^:]*$/.test(cells[numberAt] ?? '')) return undefined
    const next = new Map([...this.current, ...labels])
    if (next.size > LABELS_MAX) return undefined
    this.current = next
    return 'heading'
  }

  #noteTotal(cells: readonly string[]): void {
    const first = unquoted(cells.find((cell) => cell.trim() !== '') ?? '')
    const [, word, group] = (/^(?:sub|total)/i.test(first) && GROUP_TOTAL.exec(plainTitle(first))) || []
    if (group === undefined) return
    const groups = this.totals.getOrInsert(
      word === 'serie' ? 'series' : word === 'model' ? word : 'branch',
      new Set(),
    )
    // In a line of totals, the text after a colon is usually the sum, and no part of the group's name.
    const name = group.split(':')[0]!
    if (groups.size < 2 && !first.includes(`: ${name}`)) groups.add(name)
  }
}

/**
 * Splits a line such as `Filial: 0101` into pairs of label and value. A value may be in the cell after its label.
 * Returns undefined if the line contains anything else.
 */
function labelsIn(cells: readonly string[]): [string, string][] | undefined {
  const first = cells.find((cell) => cell.trim() !== '')
  const bare = first !== undefined && /^\W*\p{L}/u.test(first) ? BARE_LABEL.exec(unquoted(first)) : null
  if (bare !== null && cells.every((cell) => cell === first || unquoted(cell) === ''))
    return [[`${bare[1]}:`, bare[2]!]]
  if (!first?.includes(':') || FAILURE.test(first.trim())) return undefined
  if (cells.some((cell) => cell.length > CELL_LENGTH_MAX)) return undefined
  const labels: [string, string][] = []
  for (const part of cells.flatMap((cell) => unquoted(cell).split(NEXT_LABEL)).filter(Boolean)) {
    const [, label, value] = LABEL.exec(part) ?? []
    const last = labels.at(-1)
    if (label !== undefined) labels.push([`${label}:`, value!])
    else if (last?.[1] === '') last[1] = part
    else return undefined
  }
  return labels.length > 0 ? labels : undefined
}
