import { formatCsv } from '@tranca/tool/csv'
import { readTitledTable } from '@tranca/tool/read-table'
import type { LastNumber } from '../../api/settlement.ts'

// Reads the last numbers of held counters from a file that `tranca sequence list --held --export csv` has written.

const titles = {
  name: ['name', 'sequence', 'nome', 'sequencia'],
  company: ['company', 'empresa'],
  branch: ['branch', 'filial'],
  period: ['period', 'periodo', 'ano'],
  last: ['last', 'ultimo', 'ultimo numero'],
} as const

const cellsOf = ({ name, scope }: LastNumber): string[] => [name, scope.company, scope.branch, scope.period]

/**
 * Returns the key that matches a line with a counter. It ignores leading zeros, because spreadsheets turn 0101 into
 * 101.
 */
const keyOf = (cells: readonly string[]): string =>
  cells.map((cell) => cell.trim().replace(/^0+(?=.)/, '')).join('\0')

export function writeLastNumbers(rows: readonly LastNumber[], numberOf: (row: LastNumber) => string): string {
  return formatCsv(
    Object.keys(titles),
    rows.map((row) => [...cellsOf(row), numberOf(row)]),
  )
}

/**
 * Returns the last number that the file gives for each counter, by the counter's id. A counter gets none unless exactly
 * one line matches it, and that line matches no other counter.
 *
 * @throws TableError
 */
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
    // A line with more cells than titles is skipped: `4,711` without quotes would be read as 4.
    if (line === undefined || !isUnique || line.all.length > table.titles.length) continue
    fields[rows[at]!.id] = line.cells.last
    unused.delete(line)
  }
  return { fields, unusedLines: [...unused].map(({ line }) => line) }
}
