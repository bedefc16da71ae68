import { parseRows } from './csv.ts'
import { catalog, SentenceError } from './sentences.ts'

/** One line of a table below its titles. A column that the table does not have is ''. */
export interface TableRow<Column extends string> {
  /** The row's line number in the file, from 1. */
  readonly line: number
  readonly cells: Readonly<Record<Column, string>>
}

/**
 * A table with all its column titles and cells, for a caller that also checks the columns that {@link readTable} leaves
 * out.
 */
export interface TitledTable<Column extends string> {
  /** The number of the line with the column titles, from 1. */
  readonly line: number
  /** All titles in their order: as written, and in lower case without accents. */
  readonly titles: readonly { readonly text: string; readonly plain: string }[]
  /** The position of each column, from 0. */
  readonly places: ReadonlyMap<Column, number>
  /** The rows below the titles. `all` has every cell of a row, also those of unknown columns. */
  readonly rows: readonly (TableRow<Column> & { readonly all: readonly string[] })[]
}

const { say } = catalog(
  {
    titles: 'no line has the titles: expected at least {value}',
    column: 'line {line}: the column "{value}" is missing',
    quote: 'line {line}: a quote is missing',
    cells: 'line {line}: too many cells, expected at most {value}',
  },
  {
    titles: 'nenhuma linha tem os títulos: esperava-se pelo menos {value}',
    column: 'linha {line}: falta a coluna "{value}"',
    quote: 'linha {line}: faltam aspas',
    cells: 'linha {line}: células demais, esperavam-se no máximo {value}',
  },
)

export class TableError extends SentenceError {
  override readonly name = 'TableError'

  /**
   * What is wrong with the table. `titles`: no line has a known title. `column`: the column `value` is missing.
   * `quote`: a quote is not closed. `cells`: a line or the table has more cells than `value`.
   */
  readonly problem: 'titles' | 'column' | 'quote' | 'cells'
  readonly line: number
  readonly value: string

  constructor(problem: TableError['problem'], line: number, value: string) {
    super(say(problem, { line, value }))
    this.problem = problem
    this.line = line
    this.value = value
  }
}

/**
 * Reads a table as spreadsheets and ERPs really save it: commas, semicolons or tabs; lines above the titles; columns in any
 * order; empty lines.
 *
 * @param titles for each column what its title may be, in lower case and without accents
 * @param needed columns without which the table makes no sense
 * @throws TableError
 */
export function readTable<Column extends string>(
  text: string,
  titles: Readonly<Record<Column, readonly string[]>>,
  needed: readonly NoInfer<Column>[],
): TableRow<Column>[] {
  return readTitledTable(text, titles, needed).rows.map(({ line, cells }) => ({ line, cells }))
}

/** @throws TableError */
export function readTitledTable<Column extends string>(
  text: string,
  titles: Readonly<Record<Column, readonly string[]>>,
  needed: readonly NoInfer<Column>[],
): TitledTable<Column> {
  const columns = Object.keys(titles) as Column[]
  const parts = text.replace(/^\uFEFF/, '').split(/(\r\n|\n|\r)/, 2 * TITLE_LINES_MAX)
  const lines = parts.filter((_, at) => at % 2 === 0)
  /** The line and the separator that give most of the titles. */
  let best = { at: 0, separator: ',' as Separator, places: new Map<Column, number>() }
  for (const [at, line] of lines.entries()) {
    if (line.length > TITLE_LINE_LENGTH_MAX) continue
    for (const separator of separators) {
      const cells = titlesIn(line, separator).map(plainTitle)
      const places = new Map(
        columns
          .map((column) => [column, cells.findIndex((cell) => titles[column].includes(cell))] as const)
          .filter(([, place]) => place >= 0),
      )
      if (places.size > best.places.size) best = { at, separator, places }
    }
    if (needed.every((column) => best.places.has(column))) break
  }
  const { at, separator, places } = best
  if (places.size === 0) throw new TableError('titles', 1, needed.join(', '))
  const missing = needed.find((column) => !places.has(column))
  if (missing !== undefined) throw new TableError('column', at + 1, missing)
  const below = text.replace(/^\uFEFF/, '').slice(parts.slice(0, 2 * (at + 1)).join('').length)
  checkCells(below, separator, at + 2)
  const { rows, openQuote } = parseRows(below, separator)
  if (openQuote !== undefined) throw new TableError('quote', at + 1 + openQuote, '')
  return {
    line: at + 1,
    titles: titlesIn(lines[at]!, separator).map((title) => ({
      text: title.trim(),
      plain: plainTitle(title),
    })),
    places,
    rows: rows.map(({ line, cells }) => ({
      line: at + 1 + line,
      all: cells,
      cells: Object.fromEntries(
        columns.map((column) => [column, asTyped(cells[places.get(column) ?? -1] ?? '')]),
      ) as Record<Column, string>,
    })),
  }
}

/**
 * Limit on the cells of a line, which is the number of columns of a spreadsheet. An empty cell takes one byte in the
 * file, but thirty in memory.
 */
const LINE_CELLS_MAX = 16_384
const TABLE_CELLS_MAX = 2_500_000

/**
 * Refuses a table that has too many cells in one line or in all, before parsing it could fill the memory.
 *
 * @param first the number of the text's first line
 * @throws TableError
 */
export function checkCells(text: string, separator: string, first: number): void {
  const mark = separator.charCodeAt(0)
  let [line, inLine, inTable] = [first, 1, 0]
  for (let at = 0; at < text.length; at += 1) {
    const code = text.charCodeAt(at)
    if (code === mark) {
      if (++inLine > LINE_CELLS_MAX) throw new TableError('cells', line, String(LINE_CELLS_MAX))
      if (++inTable > TABLE_CELLS_MAX) throw new TableError('cells', line, String(TABLE_CELLS_MAX))
    } else if (code === 0x0a || (code === 0x0d && text[at + 1] !== '\n')) {
      line += 1
      inLine = 1
    }
  }
}

/**
 * Splits a line that may hold column titles. A quoted title may contain the separator. If the quotes do not match, they
 * count as text.
 */
export function titlesIn(line: string, separator: Separator | '|'): string[] {
  return (line.includes('"') ? parseRows(line, separator).rows[0]?.cells : undefined) ?? line.split(separator)
}

/**
 * Limits on the lines that are searched for the column titles. Without them, a wrong file would be refused only after
 * minutes.
 */
export const TITLE_LINES_MAX = 200
export const TITLE_LINE_LENGTH_MAX = 16_384

const separators = [';', ',', '\t'] as const
type Separator = (typeof separators)[number]

export function plainTitle(cell: string): string {
  return cell
    .trim()
    .replace(/^"(.*)"$/, '$1')
    .trim()
    .normalize('NFD')
    .replaceAll(/[\u0300-\u036f]/g, '')
    .toLowerCase()
}

/**
 * Removes the leading apostrophe with which spreadsheets and `formatCsv` mark a text that looks like a number or a
 * formula.
 */
export const asTyped = (cell: string): string => cell.trim().replace(/^'(?=[=+\-@'\d])/, '')

/**
 * Reads the cells of a list that may have no column titles. Its separator is the one that comes first in most lines.
 *
 * @throws TableError
 */
export function readList(text: string): string[][] {
  const list = text.replace(/^\uFEFF?sep=.(?=[\r\n])/, '')
  const firsts = list
    .split(/[\r\n]+/, TITLE_LINES_MAX)
    .map((line) => /[;,\t]/.exec(line.replace(/^ *"(?:[^"]|""){0,999}"/, ''))?.[0])
  const count = (separator: Separator) => firsts.filter((first) => first === separator).length
  const separator = separators.toSorted((a, b) => count(b) - count(a))[0]!
  checkCells(list, separator, 1)
  const { rows, openQuote } = parseRows(list, separator)
  if (openQuote !== undefined) throw new TableError('quote', openQuote, '')
  return rows.map(({ cells }) => cells.map(asTyped))
}
