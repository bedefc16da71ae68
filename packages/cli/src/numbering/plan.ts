import type { SequenceSpec } from '@tranca/client'
import { complaint } from '../errors.ts'
import { say } from '../texts/complaints.ts'
import { loose } from './lookalikes.ts'
import { checkPeriod } from './period.ts'
import {
  type CounterScope,
  checkDistinct,
  counterKey,
  type NumberingLine,
  type NumberingTable,
} from './table.ts'

// A counter in the cluster, with its last number.

export interface Counter extends CounterScope {
  readonly name: string
  readonly period: string
  readonly last: string | undefined
}

/** A sequence that exists, and its current period. */
export interface Defined {
  readonly spec: SequenceSpec
  readonly period: string
}

/** How a line of the file compares with its counter. `behind` means that the counter has passed that number already. */
export type Difference = 'new' | 'forward' | 'same' | 'behind'

export interface Planned extends NumberingLine {
  /** The line's last number, padded with zeros to the sequence's width. */
  readonly value: string
  readonly now: string | undefined
  readonly difference: Difference
  /** The definition for a sequence that does not exist yet, and undefined for an existing one. */
  readonly spec: SequenceSpec | undefined
}

/**
 * The ERP's numbering table names a table, such as `SC5`. The AdvPL library counts in `SC5.C5_NUM`, and begins that counter
 * after the one named `SC5`. Once it has begun, a line for `SC5` must move the library's counter.
 */
export function withLibraryCounters(table: NumberingTable, counters: readonly Counter[]): NumberingTable {
  if (!table.isErp) return table
  const existing = new Set(counters.map(counterKey))
  const ofFields = Map.groupBy(
    counters.filter(({ name }) => name.includes('.')),
    ({ name, branch, period }) => `${name.split('.')[0]}\0${loose(branch)}\0${period}`,
  )
  const lines = table.lines.flatMap((line) => {
    const [found, other] = (ofFields.get(`${line.name}\0${loose(line.branch)}\0${line.period}`) ?? []).filter(
      ({ company }) => line.company === '' || company === '' || loose(company) === loose(line.company),
    )
    if (found === undefined) return [line]
    if (other !== undefined) {
      const [first, second] = [found, other].map(
        ({ name, company, branch }) => `${name} ${company}/${branch}`,
      )
      throw complaint('ambiguous', { line: line.line, name: line.name, first, second })
    }
    // An AdvPL counter that was drawn with an explicit key has no company, so the line's company is dropped for it.
    const moved = { ...line, name: found.name, company: found.company && (line.company || found.company) }
    return existing.has(counterKey(line)) ? [line, moved] : [moved]
  })
  return { ...table, lines }
}

/**
 * Works out what each line of a table would do to its counter. It does not ask the cluster.
 * @param width the width of new sequences whose lines do not show one
 * @throws Error that names the first line that does not fit its sequence
 */
export function planOf(
  given: readonly NumberingLine[],
  counters: readonly Counter[],
  defined: ReadonlyMap<string, Defined>,
  width: number,
): Planned[] {
  const lasts = new Map(counters.map((counter) => [counterKey(counter), counter.last]))
  const lines = given.map((line) => ({
    ...line,
    period: line.period || (defined.get(line.name)?.period ?? ''),
  }))
  checkDistinct(lines)
  const specs = new Map<string, SequenceSpec>()
  for (const [name, own] of Map.groupBy(lines, (line) => line.name)) {
    specs.set(name, defined.get(name)?.spec ?? specOf(own, width))
  }
  return lines.map((line) => {
    const spec = specs.get(line.name)!
    const now = lasts.get(counterKey(line))
    if (now === undefined) checkPeriod(say('periodOfLine', { line: line.line }), line.period, spec.reset)
    checkFit(line, spec)
    const value = line.last.padStart(spec.width, '0')
    const difference = now === undefined ? 'new' : value > now ? 'forward' : value === now ? 'same' : 'behind'
    return { ...line, value, now, difference, spec: defined.has(line.name) ? undefined : spec }
  })
}

/** Derives a new sequence's definition from all its lines, because its companies and branches share one. */
function specOf(lines: readonly NumberingLine[], usualWidth: number): SequenceSpec {
  const most = (of: (line: NumberingLine) => number) =>
    lines.reduce((max, line) => Math.max(max, of(line)), 0)
  const width = Math.max(
    most((line) => line.width ?? 0) || usualWidth,
    most(({ last }) => last.length),
  )
  const word = lines.find(({ last }) => /^[A-Z]+$/.test(last))
  if (word !== undefined && !lines.some(({ last }) => /[A-Z]/.test(last) && /\d/.test(last))) {
    throw complaint('onlyLetters', { line: word.line, last: word.last })
  }
  // The period's form gives the reset: `2026` is yearly, `2026-11` monthly, and `2026-11-21` daily.
  const parts = lines[0]!.period.split('-').filter(Boolean).length
  return {
    kind: 'gapless',
    digits: lines.some(({ digits }) => digits === 'soma1') ? 'soma1' : 'decimal',
    width,
    prefix: '',
    start: '1'.padStart(width, '0'),
    reset: (['never', 'year', 'month', 'day'] as const)[parts] ?? 'never',
  }
}

function checkFit(
  { line, name, last, period }: NumberingLine,
  { width, digits, reset = 'never' }: SequenceSpec,
): void {
  const hasLetters = /[A-Z]/.test(last)
  if (hasLetters && digits === 'decimal') {
    throw complaint('hasLetters', { line, last, name })
  }
  // A value with letters must have the full width, because spreadsheets cut leading zeros only from pure numbers.
  if (last.length > width || (hasLetters && last.length < width)) {
    throw complaint('otherWidth', { line, last, length: last.length, name, width })
  }
  if (period === '' && reset !== 'never') {
    throw complaint('noPeriod', { line, name })
  }
}
