import { readFirstColumn, TableError } from '@tranca/tool/read-table'

/**
 * The first cell of each line, once each. A title that says what the column is names nobody.
 *
 * @returns `openQuote`: the line of a quote that is not closed; then there are no users
 */
export function usersOf(text: string): { readonly users: readonly string[]; readonly openQuote?: number } {
  try {
    const cells = readFirstColumn(text).map((cell) => cell.normalize('NFC'))
    const isTitle = /^(user|usu[aá]rio|login|nome|name)$/i.test(cells[0] ?? '')
    return { users: [...new Set(isTitle ? cells.slice(1) : cells)] }
  } catch (error) {
    if (error instanceof TableError) return { users: [], openQuote: error.line }
    throw error
  }
}
