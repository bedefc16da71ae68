import { csvParser } from '#csv-parser'

/**
 * Writes a table as CSV by RFC 4180: lines end with CRLF, and a cell has quotes only if it needs them.
 *
 * @param separator `;` for spreadsheets whose numbers have a comma, such as those in Brazil
 */
export function formatCsv(
  titles: readonly string[],
  rows: readonly (readonly (string | number)[])[],
  separator: ',' | ';' = ',',
): string {
  return [titles, ...rows]
    .map((row) => `${row.map((cell) => quote(written(cell, separator))).join(separator)}\r\n`)
    .join('')
}

/** Writes a decimal comma if the separator is `;`. A Brazilian spreadsheet would take 1.5 for the first of May. */
function written(cell: string | number, separator: string): string {
  return typeof cell === 'number' && separator === ';' ? String(cell).replace('.', ',') : String(cell)
}

function quote(text: string): string {
  // A leading =, +, - or @ would be a formula in a spreadsheet, and names may come from anybody. An apostrophe marks text.
  const safe = /^[=+\-@\t\r']/.test(text) && !/^-?\d+(?:[.,]\d+)?$/.test(text) ? `'${text}` : text
  return /[",;\r\n]/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe
}

/** Reads the output of {@link formatCsv}, and files saved by a spreadsheet; empty lines are ignored. */
export function parseCsv(text: string, separator: ',' | ';' | '\t' = ','): string[][] {
  const { rows, openQuote } = parseRows(text, separator)
  if (openQuote !== undefined) throw new Error(`line ${openQuote}: a quote is missing`)
  return rows.map(({ cells }) => cells)
}

/**
 * Parses CSV into rows, whose `line` counts from 1. If a quote is not closed, `openQuote` is its line, and the rows
 * after it are missing.
 */
export function parseRows(
  text: string,
  separator: ',' | ';' | '\t' | '|',
): { readonly rows: { readonly line: number; readonly cells: string[] }[]; readonly openQuote?: number } {
  const { CsvError, parse } = csvParser()
  const rows: { line: number; cells: string[] }[] = []
  // Count the lines here, because csv-parse counts a CRLF inside quotes as two lines.
  let line = 1
  const take = ({ record: cells, raw }: { record: string[]; raw: string }) => {
    if (cells.some((cell) => isUnclosed(cell, raw, separator))) throw new CsvError('CSV_QUOTE_NOT_CLOSED', '')
    if (cells.some((cell) => cell !== '')) rows.push({ line, cells })
    line += 1 + cells.reduce((sum, cell) => sum + (cell.match(/\r\n|\n|\r/g)?.length ?? 0), 0)
    return null
  }
  try {
    parse(text.replace(/^\uFEFF/, ''), {
      delimiter: separator,
      record_delimiter: ['\r\n', '\n', '\r'],
      // A quote inside a bare cell, as in `3/4"`, is text.
      relax_quotes: true,
      relax_column_count: true,
      trim: true,
      raw: true,
      // The types of csv-parse lack the form of record that the option `raw` gives.
      on_record: take as never,
    })
    return { rows }
  } catch (error) {
    if (error instanceof CsvError) return { rows, openQuote: line }
    throw error
  }
}

/**
 * Returns true if a cell lacks its closing quote. csv-parse ends such a cell at the next opening quote, and so joins
 * cells or lines.
 */
function isUnclosed(cell: string, raw: string, separator: string): boolean {
  const isJoined = cell.startsWith('"') && (cell.includes(separator) || /[\r\n]/.test(cell))
  return isJoined && !raw.includes(`"${cell.split(/[\r\n]/, 1)[0]!.replaceAll('"', '""')}`)
}
