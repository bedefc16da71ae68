import { formatCsv } from '@tranca/tool/csv'
import { readTitledTable } from '@tranca/tool/read-table'
import type { LastNumber } from '../../api/settlement.ts'

// The file of `tranca sequence list --held --export csv`.

const titles = {
  name: ['name', 'sequence', 'nome', 'sequencia'],
  company: ['company', 'empresa'],
  branch: ['branch', 'filial'],
  period: ['period', 'periodo', 'ano'],
  last: ['last', 'ultimo', 'ultimo numero'],
} as const

const cellsOf = ({ name, scope }: LastNumber): string[] => [name, scope.company, scope.branch, scope.period]

/** A spreadsheet makes 101 of 0101. */
const keyOf = (cells: readonly string[]): string =>
  cells.map((cell) => cell.trim().replace(/^0+(?=.)/, '')).join('\0')

export function writeLastNumbers(rows: readonly LastNumber[], numberOf: (row: LastNumber) => string): string {
  return formatCsv(
    Object.keys(titles),
    rows.map((row) => [...cellsOf(row), numberOf(row)]),
  )
}

/** The field of each row, by its id. It stays empty unless one whole line fits it, and no other row. @throws TableError */
export function readLastNumbers(
  text: string,
  rows: readonly LastNumber[],
): { fields: Record<string, string>; unusedLines: number[] } {
  const table = readTitledTable(text, titles, ['name', 'last'])
  const counters = rows.map((row) => keyOf(cellsOf(row)))
  const lines = table.rows.map(({ cells }) => keyOf([cells.name, cells.company, cells.branch, cells.period]))
  const fields = Object.fromEntries(rows.map(({ id }) => [id, '']))
  const unused = new Set(table.rows)
  for (const [at, key] of counters.entries()) {
    const line = table.rows[lines.indexOf(key)]
    const isUnique = [counters, lines].every((keys) => keys.indexOf(key) === keys.lastIndexOf(key))
    // `4,711` without quotes would be 4.
    if (line === undefined || !isUnique || line.all.length > table.titles.length) continue
    fields[rows[at]!.id] = line.cells.last
    unused.delete(line)
  }
  return { fields, unusedLines: [...unused].map(({ line }) => line) }
}
