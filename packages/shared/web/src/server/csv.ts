import type { ServerResponse } from 'node:http'
import { formatCsv } from '@tranca/tool/csv'
import { type Listing, ListingError } from './listing.ts'

export interface CsvOptions {
  readonly language: 'en' | 'pt-BR'
  /** The zone in which times are written for spreadsheets. If undefined, they are ISO 8601 in UTC, for programs. */
  readonly zone: string | undefined
}

/** Without this mark, Excel does not read UTF-8. */
const byteOrderMark = '\uFEFF'

/** All columns of a list for a spreadsheet, with their names as titles. Durations are seconds, and no text becomes a formula. */
export function csvOf<Row>(
  rows: readonly Row[],
  { columns }: Pick<Listing<Row>, 'columns'>,
  { language, zone }: CsvOptions,
): string {
  const local = new Intl.DateTimeFormat('sv-SE', { dateStyle: 'short', timeStyle: 'medium', timeZone: zone })
  const timeOf = (ms: number) => (zone === undefined ? new Date(ms).toISOString() : local.format(ms))
  const lines = rows.map((row) =>
    Object.values(columns).map(({ of, kind }) => {
      const value = of(row)
      if (value === undefined) return ''
      if (kind === 'time' && typeof value === 'number') return timeOf(value)
      if (kind === 'duration') return Math.round(Number(value) / 1_000)
      return typeof value === 'number' ? Number(value.toFixed(4)) : value
    }),
  )
  // Spreadsheets in Portuguese expect a comma in numbers, and so another separator.
  return byteOrderMark + formatCsv(Object.keys(columns), lines, language === 'pt-BR' ? ';' : ',')
}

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
