import { copyOf, documentsMax } from '@tranca/client/internal'
import type { NumberTables } from '@tranca/settlement'
import { printable } from '@tranca/tool'
import type { QueryRow } from '@tranca/tool/internal'
import type { Context } from '../context.ts'
import { usage } from '../errors.ts'
import type { TextKey, TextValues } from '../texts/index.ts'
import { QueryFile } from './query-files.ts'

/**
 * The query that exports `tranca_numbers` on any database. Its last row counts the others, which reveals a cut export.
 */
const TABLE_QUERY =
  "SELECT * FROM tranca_numbers UNION ALL SELECT '#rows', '#', COUNT(*), 0, 0 FROM tranca_numbers"

const COUNTER_KEY = /^[\w./-]*#[0-9a-f]{16}$/
const WHOLE_NUMBER = /^-?\d+(?:[.,]0+)?$/
const QUOTED_MAX = 60

const columns = {
  titles: {
    counter: /^counter$/,
    serial_no: /^serial_no$/,
    reservation: /^reservation$/,
    aborted: /^aborted$/,
    reserved_ms: /^reserved_ms$/,
  },
  main: 'counter',
  mainTitle: 'counter',
  isValue: (text: string) => text.includes('#'),
} as const

type Column = keyof typeof columns.titles

/**
 * Reads the outputs of {@link TABLE_QUERY}, one for each database.
 *
 * @param files `-` is standard input
 * @throws CliError if an output is cut off, or is not of this query
 */
export async function readNumberTables(context: Context, files: readonly string[]): Promise<NumberTables> {
  const reader = new TableReader(context)
  for (const file of files.map((one) => new QueryFile<Column>(context, columns, one))) await reader.read(file)
  const { counters, databases } = reader
  for (const rows of counters.values()) rows.used.sort()
  return { counters, databases }
}

class TableReader {
  readonly counters = new Map<string, Record<'used' | 'emergency' | 'aborted', string[]>>()
  readonly databases = new Set<number>()
  readonly #context: Context
  readonly #rowsMax = documentsMax()
  #rows = 0
  #label = ''

  constructor(context: Context) {
    this.#context = context
  }

  async read(file: QueryFile<Column>): Promise<void> {
    this.#label = file.label
    const before = this.#rows
    let expected: number | undefined
    for await (const rows of file.read()) {
      for (const row of rows) {
        if (row.counter === '#rows') expected = (expected ?? 0) + this.#number(row, 'reservation')
        else this.#add(row)
      }
    }
    const count = this.#rows - before
    if (expected === undefined && !file.output.isComplete) throw this.#error('tables.uncounted')
    if (expected !== undefined && expected !== count) throw this.#error('tables.cut', { expected, count })
  }

  #add(row: QueryRow<Column>): void {
    if (++this.#rows > this.#rowsMax) throw this.#error('tables.tooMany', { max: this.#rowsMax })
    const counter = this.#cell(row, 'counter', /^#|#[0-9a-f]{16}$/)
    if (counter === '#database') this.databases.add(this.#number(row, 'reservation'))
    if (counter.startsWith('#')) return
    let rows = this.counters.get(counter)
    if (rows === undefined) {
      rows = { used: [], emergency: [], aborted: [] }
      this.counters.set(copyOf(this.#cell(row, 'counter', COUNTER_KEY)), rows)
    }
    const value = copyOf(this.#cell(row, 'serial_no', /^[0-9A-Z]+$/))
    if (this.#number(row, 'aborted') !== 0) {
      rows.aborted.push(value)
      return
    }
    rows.used.push(value)
    if (this.#number(row, 'reservation') < 0) rows.emergency.push(value)
    // Parse this long number only as a check. It fails if the query tool has rounded long numbers.
    this.#number(row, 'reserved_ms')
  }

  #number(row: QueryRow<Column>, column: Column): number {
    return Number.parseInt(this.#cell(row, column, WHOLE_NUMBER), 10)
  }

  #cell(row: QueryRow<Column>, column: Column, form: RegExp): string {
    const cell = row[column]
    if (cell === undefined) throw this.#error('tables.column', { column })
    if (form.test(cell)) return cell
    throw this.#error('tables.cell', { line: row.line, column, value: printable(cell.slice(0, QUOTED_MAX)) })
  }

  #error(key: TextKey, values?: TextValues): Error {
    return usage(`${this.#label}: ${this.#context.texts.get(key, { query: TABLE_QUERY, ...values })}`)
  }
}
