import { readTitledTable, type TitledTable } from '@tranca/tool'
import { complaint } from '../errors.ts'

// The column titles that mean the next number to issue, and not the last one in use.

const NEXT = ['next', 'next number', 'proximo', 'proximo numero', 'xe_numero']
/**
 * The accepted titles of each column in a table of counters. `xe_` titles come from SXE, the ERP's numbering table.
 * `xf_` titles are listed only so that an export of SXF can be refused.
 */
const titles = {
  name: ['name', 'sequence', 'nome', 'sequencia', 'serie', 'alias', 'xe_alias', 'xf_alias'],
  company: ['company', 'empresa'],
  branch: ['branch', 'filial', 'xe_filial'],
  period: ['period', 'periodo', 'ano'],
  last: ['last', 'value', 'ultimo', 'ultimo numero', 'numero', 'valor', ...NEXT, 'xf_numero'],
  width: ['width', 'tamanho', 'xe_tamanho'],
  digits: ['digits', 'digitos'],
} as const

export type Column = keyof typeof titles

/**
 * Patterns for unknown titles that seem to mean a company, branch or period.
 * Such a table is refused, because ignoring the column would set the wrong counters.
 */
const hints = [
  ['company', /empresa|company|(^|[^a-z])(cod)?emp($|[^a-z])/],
  ['branch', /filial|branch|estab|(^|[^a-z])(cod)?fil($|[^a-z])/],
  ['period', /period|exercicio|(^|[^a-z])(ano|year)($|[^a-z])/],
] as const

export interface Columns {
  readonly rows: TitledTable<Column>['rows']
  readonly present: ReadonlySet<Column>
  /** Titles of the columns that are not read. */
  readonly unused: readonly string[]
  /** True if the table has the next number to issue, and not the last one in use. */
  readonly isNext: boolean
  /**
   * True for an export of the ERP's numbering table, whose names are table aliases and whose branches are counter keys.
   */
  readonly isErp: boolean
}

/**
 * Parses a table of counters, and refuses ambiguous titles or cells.
 * @throws Error that names the line and the cause
 */
export function readColumns(text: string, needed: readonly Column[]): Columns {
  const table = readTitledTable(text, titles, needed)
  const { rows, places } = table
  const unused = table.titles.filter(({ text }, at) => text !== '' && ![...places.values()].includes(at))
  checkTitles(table, unused)
  checkCellCounts(table)
  const titleOf = (column: Column) => table.titles[places.get(column) ?? -1]?.plain ?? ''
  return {
    rows,
    present: new Set(places.keys()),
    unused: unused.map(({ text }) => text),
    isNext: NEXT.includes(titleOf('last')),
    isErp: titleOf('name').endsWith('alias'),
  }
}

function checkTitles(table: TitledTable<Column>, unused: TitledTable<Column>['titles']): void {
  const { line, places } = table
  if (table.titles.some(({ plain }) => plain.startsWith('xf_'))) {
    throw complaint('notSxe', { line })
  }
  for (const [column, at] of places) {
    const second = unused.find(({ plain }) => (titles[column] as readonly string[]).includes(plain))
    if (second === undefined) continue
    const first = table.titles[at]!.text
    throw complaint('columnTwice', { line, first, second: second.text, column })
  }
  const suspects = hints.flatMap(([column, hint]) => {
    const title = places.has(column) ? undefined : unused.find(({ plain }) => hint.test(plain))
    return title === undefined ? [] : [{ column, title: `"${title.text}"` }]
  })
  if (suspects.length === 0) return
  const found = suspects.map(({ title }) => title).join(', ')
  const known = suspects.map(({ column }) => column).join(', ')
  throw complaint('columnsUnused', { line, found, known })
}

/** Refuses a row with too many or too few cells. An unquoted `4,711`, for example, would be read as 4. */
function checkCellCounts({ titles: found, places, rows }: TitledTable<Column>): void {
  const count = found.findLastIndex(({ text }) => text !== '') + 1
  const neededCount = Math.max(...places.values()) + 1
  const numberAt = places.get('last')!
  for (const { line, all } of rows) {
    const isSplit =
      all.length > found.length && /^\d{1,3},\d{3}$/.test(all.slice(numberAt, numberAt + 2).join())
    if (all.length >= neededCount && !isSplit && all.slice(count).every((cell) => cell === '')) continue
    throw complaint('cellCount', { line, cells: all.length, count })
  }
}
