import type { ServerResponse } from 'node:http'
import { formatCsv } from '@tranca/tool/csv'
import { type Listing, ListingError } from './listing.ts'

type Words = Readonly<Record<string, string | undefined>>

export interface CsvOptions {
  readonly language: 'en' | 'pt-BR'
  /** Times are dates and times of this zone, which spreadsheets can read. Undefined: ISO 8601 in UTC, for programs. */
  readonly zone: string | undefined
  /** By column. Default: its name. */
  readonly titles?: Words
  /** Words for people in place of codes, by column and code. Default: the values as they are. */
  readonly codes?: Readonly<Record<string, Words | undefined>>
}

/** Without this mark, Excel does not read UTF-8. */
const byteOrderMark = '\uFEFF'

/** All columns of a list for a spreadsheet. Durations are seconds, and no text becomes a formula. */
export function csvOf<Row>(rows: readonly Row[], { columns }: Listing<Row>, options: CsvOptions): string {
  const { language, zone, titles, codes } = options
  const all = Object.entries(columns)
  const local = new Intl.DateTimeFormat('sv-SE', { dateStyle: 'short', timeStyle: 'medium', timeZone: zone })
  const timeOf = (ms: number) => (zone === undefined ? new Date(ms).toISOString() : local.format(ms))
  const lines = rows.map((row) =>
    all.map(([column, { of, kind, match }]) => {
      const value = of(row)
      if (value === undefined) return ''
      if (kind === 'time') return timeOf(Number(value))
      if (kind === 'duration') return Math.round(Number(value) / 1_000)
      if (typeof value === 'number') return Number(value.toFixed(4))
      if (codes === undefined) return value
      const words = (match === 'word' ? value.split(' ') : [value]).map((code) => wordOf(codes[column], code))
      return words.filter((word) => word !== '').join(', ')
    }),
  )
  const head = all.map(([column]) => wordOf(titles, column))
  // Spreadsheets in Portuguese expect a comma in numbers, and so another separator.
  return byteOrderMark + formatCsv(head, lines, language === 'pt-BR' ? ';' : ',')
}

const wordOf = (words: Words = {}, code: string): string =>
  Object.hasOwn(words, code) ? (words[code] ?? code) : code

/** Answers with the download `NAME.csv`. */
export function sendCsv(response: ServerResponse, name: string, csv: string): void {
  response.writeHead(200, {
    'content-type': 'text/csv; charset=utf-8',
    'content-disposition': `attachment; filename="${name}.csv"`,
    'cache-control': 'no-store',
  })
  response.end(csv)
}

/** Takes `format` and `zone` out of the query of a list. @throws ListingError */
export function takeExport(query: URLSearchParams): { isCsv: boolean; zone: string | undefined } {
  const isCsv = query.get('format') === 'csv'
  const zone = query.get('zone') ?? undefined
  query.delete('format')
  query.delete('zone')
  if (zone === undefined) return { isCsv, zone }
  try {
    return { isCsv, zone: new Intl.DateTimeFormat('en', { timeZone: zone }).resolvedOptions().timeZone }
  } catch {
    throw new ListingError('zone', zone, 'such as America/Sao_Paulo')
  }
}
