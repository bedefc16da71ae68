import type { SequenceSpec } from '@tranca/client'
import type { TableRow } from '@tranca/tool'
import type { Sentence } from '@tranca/tool/sentences'
import { complaint } from '../errors.ts'
import { say } from '../texts/complaints.ts'
import { type Column, type Columns, readColumns } from './columns.ts'

export interface CounterScope {
  readonly company: string
  readonly branch: string
}

/** One line of an imported table of counters. */
export interface NumberingLine extends CounterScope {
  readonly line: number
  readonly name: string
  readonly period: string
  /** The largest number in use. A spreadsheet may have cut its zeros. */
  readonly last: string
  /** The width of the numbers, from a column of the table, or from a value with letters or leading zeros. */
  readonly width: number | undefined
  /** The kind of digits, from a column of the table, or `soma1` if the value has letters. */
  readonly digits: SequenceSpec['digits'] | undefined
}

export interface NumberingTable extends Pick<Columns, 'present' | 'unused' | 'isErp'> {
  readonly lines: readonly NumberingLine[]
}

/** Matches what queries and spreadsheets write for a missing value, such as `NULL` or `#N/A`. */
const NO_VALUE = /^(\(?null\)?|nulo|nil|none|nan|\\N|#N\/[AD]|#\w+[!?]|#{3,})$/i
/** Matches a number that a spreadsheet has put in exponent form, such as `1,2E+11`. The ERP's `99E001` is not one. */
const EXPONENT = /^\d+([.,]\d+E[+-]?|E[+-])\d+$/i
const QUOTED_MAX = 40

/**
 * Parses a table of counters that has at least the columns `needed`.
 * @throws Error that names the line and what was expected
 */
export function readNumberingTable(
  text: string,
  needed: readonly Column[] = ['name', 'last'],
): NumberingTable {
  const columns = readColumns(text, needed)
  const { rows, present, unused, isErp } = columns
  const lines = rows.map((row) => lineOf(row, columns))
  checkDistinct(lines)
  return { lines, present, unused, isErp }
}

export function counterKey({
  name,
  company,
  branch,
  period,
}: CounterScope & { name: string; period: string }): string {
  return `${name}\0${company}\0${branch}\0${period}`
}

export function checkDistinct(lines: readonly NumberingLine[]): void {
  const seen = new Map<string, number>()
  for (const one of lines) {
    const key = counterKey(one)
    const before = seen.get(key)
    if (before !== undefined) throw complaint('counterTwice', { before, line: one.line, name: one.name })
    seen.set(key, one.line)
  }
}

function lineOf({ line, cells }: TableRow<Column>, { isNext, isErp }: Columns): NumberingLine {
  const refuse = (cause: Sentence) => complaint('inLine', { line, cause })
  const { last: number, period } = cells
  const size = cells.width.replace(/[.,]0+$/, '')
  // Normalize the name, because some systems write an accent as a separate character, which would make another name.
  const name = cells.name.normalize('NFC')
  if (name === '') throw refuse(say('noName'))
  for (const column of ['name', 'company', 'branch', 'period', 'last'] as const) {
    const cell = cells[column]
    if (NO_VALUE.test(cell)) throw refuse(say('noValue', { cell: quoted(cell), column }))
    if (EXPONENT.test(cell)) {
      throw refuse(say('digitsLost', { cell: quoted(cell) }))
    }
  }
  if (!/^[0-9A-Z]{1,20}$/.test(number)) throw refuse(say('notNumber', { number: quoted(number) }))
  if (size !== '' && !/^0*([1-9]|1\d|20)$/.test(size)) throw refuse(say('notWidth', { size: quoted(size) }))
  const digits = (['decimal', 'soma1'] as const).find((one) => one === cells.digits.toLowerCase())
  if (digits === undefined && cells.digits !== '') {
    throw refuse(say('notDigits', { digits: quoted(cells.digits) }))
  }
  if (isNext && /^0+$/.test(number)) throw refuse(say('notNext', { number: quoted(number) }))
  const hasLetters = /[A-Z]/.test(number)
  const shown = hasLetters || /^0./.test(number) ? number.length : undefined
  const place = isErp ? placeOfKey(name, cells) : cells
  if (cells.company !== '' && cells.company !== place.company) {
    throw refuse(say('otherCompany', { company: quoted(cells.company), branch: quoted(cells.branch) }))
  }
  return {
    line,
    name,
    company: place.company,
    branch: place.branch,
    period,
    last: isNext ? before(number, hasLetters ? 36 : 10) : number,
    width: size === '' ? shown : Number(size),
    digits: digits ?? (hasLetters ? 'soma1' : undefined),
  }
}

/**
 * The ERP's key of a counter is the branch and the file of the table: `0101\DATA\SC5010` is branch 0101 of company 01.
 * Any other key stays as it is. `TrPlaceOfKey` of the AdvPL library reads keys in the same way.
 */
function placeOfKey(alias: string, { company, branch: key }: CounterScope): CounterScope {
  const file = key.slice(-6)
  if (file.length < 6 || file.slice(0, 3) !== alias || !file.endsWith('0')) return { company, branch: key }
  return { company: file.slice(3, 5), branch: key.slice(0, -6).split(/[\\/]/)[0]!.trim() }
}

/** Returns the predecessor of a value that is not zero, with the same length. */
function before(value: string, base: 10 | 36): string {
  const at = value.search(/[^0]0*$/)
  const digit = (number: number) => number.toString(base).toUpperCase()
  return (value.slice(0, at) + digit(Number.parseInt(value[at]!, base) - 1)).padEnd(
    value.length,
    digit(base - 1),
  )
}

function quoted(cell: string): string {
  return `'${cell.length > QUOTED_MAX ? `${cell.slice(0, QUOTED_MAX)}...` : cell}'`
}
