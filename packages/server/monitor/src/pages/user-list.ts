import { readList, TableError } from '@tranca/tool/read-table'

/**
 * The logins of a list, once each: its first column, or the one with the title `login`. Titles, and the lines above them, name
 * nobody.
 *
 * @returns `openQuote`: the line of a quote that is not closed. `tooWide`: where the cells pass their limit. With either, there
 * are no users
 */
export function usersOf(text: string): {
  readonly users: readonly string[]
  readonly openQuote?: number
  readonly tooWide?: { readonly line: number; readonly limit: string }
} {
  try {
    const rows = readList(text)
    // The title row is taken to be the first of the rows with the most filled cells, because titles leave no cell
    // empty.
    const widths = rows.slice(0, 20).map((cells) => cells.filter((cell) => cell !== '').length)
    const at = widths.indexOf(Math.max(...widths))
    const titles = rows[at] ?? []
    const login = titles.findIndex((title) => title.toLowerCase() === 'login')
    const isTitle = (cell = '') => /^(user|usu[aá]rio|login|nome|name)$/i.test(cell.normalize('NFC'))
    const from = login >= 0 || isTitle(titles[0]) ? at + 1 : isTitle(rows[0]?.[0]) ? 1 : 0
    const users = rows.slice(from).map((cells) => (cells[Math.max(login, 0)] ?? '').normalize('NFC'))
    return { users: [...new Set(users)].filter((user) => user !== '') }
  } catch (error) {
    if (!(error instanceof TableError)) throw error
    const { problem, line, value: limit } = error
    return problem === 'cells' ? { users: [], tooWide: { line, limit } } : { users: [], openQuote: line }
  }
}
