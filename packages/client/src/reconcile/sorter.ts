import { limits } from '@tranca/protocol'
import {
  endsBefore,
  hasShortYear,
  periodPartsIn,
  prefixOf,
  splitPeriodPrefix,
} from '@tranca/protocol/internal'
import { looseCode, periodOf, type Spec, textOfDate, valueIn } from './cells.ts'
import { ReconcileError } from './error.ts'
import { copyOf, documentsMax } from './memory.ts'
import type { DocumentNumber, ReconcileOptions, Scope } from './types.ts'

/** Some ERPs give the amendment of a document the number of the original with such a suffix. */
const AMENDMENT = /-\d{1,2}$/
export const PERIOD = /^\d{4}(-\d\d){0,2}$/
const COUNTERS_MAX = 100_000
const QUOTED_MAX = 40
const NAMED_MAX = 5
const periodExamples = { never: '', year: '2026', month: '2026-11', day: '2026-11-21' } as const

export interface Pile {
  readonly scope: Scope
  readonly values: string[]
}

export const scopeKey = ({ company, branch, period }: Scope): string =>
  `${company.trim()}\0${branch.trim()}\0${period}`

/** Sorts documents by their counters. It refuses a document that can be read in two ways. */
export class Sorter {
  /** By `scopeKey`. Each counter that is compared has one, also without documents. */
  readonly piles = new Map<string, Pile>()
  /** The company and branch that the options name, as the counters spell them. */
  readonly asked: { readonly company?: string; readonly branch?: string }
  documents = 0
  drafts = 0
  amendments = 0
  /** Documents of counters and series that are not compared. */
  others = 0
  /** Documents whose counters were removed with their periods. */
  closed = 0
  readonly #closedBefore: string | undefined
  /** Those that have a counter. A closed one has until its removal is finished. */
  readonly #periods: ReadonlySet<string>
  readonly #spec: Spec
  readonly #prefixes: readonly string[]
  /** Those of the prefixes that name their period, such as `INV/{year}/`. */
  readonly #periodPrefixes: readonly { readonly prefix: string; readonly hasPeriodPrefix: true }[]
  /** Only the length tells `F{yy}` from an earlier `F` or `F{year}`. */
  readonly #needsWidth: boolean
  readonly #documentsMax = documentsMax()
  /** The series of each counter's first document. */
  readonly #series = new Map<Pile, string>()
  /** Why the first amendment is no number. */
  #firstAmendment: ReconcileError | undefined
  readonly #options: ReconcileOptions
  readonly #scopes: readonly Scope[]
  readonly #codes: Readonly<Record<'company' | 'branch', readonly string[]>>
  /** By the cells as they are written. Null: not compared. */
  readonly #found = new Map<string, Pile | null | 'closed'>()
  #position = 0

  /** @param scopes of all counters of the sequence */
  constructor(
    spec: Spec,
    prefixes: readonly string[],
    scopes: readonly Scope[],
    options: ReconcileOptions,
    closedBefore?: string,
  ) {
    this.#spec = spec
    this.#closedBefore = closedBefore
    this.#periods = new Set(scopes.map(({ period }) => period))
    this.#prefixes = [...new Set(prefixes.map((one) => one.trim()))]
      .filter(Boolean)
      .sort((a, b) => b.length - a.length)
    this.#periodPrefixes = this.#prefixes
      .filter((prefix) => periodPartsIn(prefix).length > 0)
      .map((prefix) => ({ prefix, hasPeriodPrefix: true }))
    this.#needsWidth = this.#prefixes.length > 1 && this.#prefixes.some(hasShortYear)
    this.#options = options
    this.#scopes = scopes
    this.#codes = { company: distinct(scopes, 'company'), branch: distinct(scopes, 'branch') }
    for (const field of ['period', 'since'] as const) {
      const value = options[field]
      if (value === undefined) continue
      const isPeriod = PERIOD.test(value) && value.length <= periodExamples[spec.reset].length
      if (!isPeriod)
        throw new ReconcileError('option', { field, value, expected: periodExamples[spec.reset] || "''" })
    }
    const { company, branch } = options
    this.asked = {
      ...(company !== undefined && { company: this.#code('company', company.trim(), 0) }),
      ...(branch !== undefined && { branch: this.#code('branch', branch.trim(), 0) }),
    }
    for (const scope of scopes) this.#pileOf(scope)
  }

  add(document: DocumentNumber): void {
    this.#position += 1
    const line = document.line ?? this.#position
    const text = textOf(document.number)
    if (text === '') {
      this.drafts += 1
      return
    }
    const series = textOf(document.series)
    const prefixed = this.#split(text ?? '')
    const pile = this.#isOfSeries(series, line) ? this.#find(document, line, prefixed?.period) : null
    if (pile === null || pile === 'closed') {
      this[pile ?? 'others'] += 1
      return
    }
    if (series !== undefined) this.#checkSeries(pile, series, line)
    const number = prefixed?.rest ?? text ?? ''
    const value = valueIn(number, this.#spec, this.#prefixes)
    // A double has lost the last digits of such a number.
    if (
      value === undefined ||
      (typeof document.number === 'number' && !Number.isSafeInteger(document.number))
    ) {
      const error = () =>
        new ReconcileError('number', { line, value: quoted(text), expected: this.#example() })
      const isAmendment =
        AMENDMENT.test(number) &&
        valueIn(number.replace(AMENDMENT, ''), this.#spec, this.#prefixes) !== undefined
      if (!isAmendment) throw error()
      this.amendments += 1
      this.#firstAmendment ??= error()
      return
    }
    if (++this.documents > this.#documentsMax)
      throw new ReconcileError('tooMany', { field: 'documents', expected: this.#documentsMax })
    pile.values.push(copyOf(value))
  }

  /** Call it after the last document. If all numbers have a suffix, it is part of their form, and no sign of an amendment. */
  finish(): void {
    if (this.documents === 0 && this.#firstAmendment !== undefined) throw this.#firstAmendment
  }

  /** The value of the option `from` or `to`. */
  bound(field: 'from' | 'to'): string | undefined {
    const text = this.#options[field]
    if (text === undefined) return undefined
    const value = valueIn(this.#split(text.trim())?.rest ?? text.trim(), this.#spec, this.#prefixes)
    if (value !== undefined) return value
    throw new ReconcileError('option', { field, value: quoted(text), expected: this.#example() })
  }

  /** Undefined: the text has no prefix with a period. Its `period` is undefined if the prefix names too little of it. */
  #split(text: string): { readonly period: string | undefined; readonly rest: string } | undefined {
    for (const form of this.#periodPrefixes) {
      const found = splitPeriodPrefix(form, text)
      // Only the length tells a prefix of digits from a bare number.
      if (found === undefined || (/^\d+$/.test(text) && found.rest.length !== this.#spec.width)) continue
      if (
        this.#needsWidth &&
        form.prefix.endsWith('}') &&
        found.rest.replace(AMENDMENT, '').trim().length !== this.#spec.width
      )
        continue
      return { period: periodOf(found.period, this.#spec), rest: found.rest.trim() }
    }
    return undefined
  }

  #example(): string {
    return prefixOf(this.#spec, periodExamples[this.#spec.reset]) + this.#spec.start
  }

  #isOfSeries(series: string | undefined, line: number): boolean {
    const { series: asked } = this.#options
    if (asked === undefined) return true
    if (series === undefined) throw new ReconcileError('noSeries', { line })
    return series === asked || looseCode(series) === looseCode(asked.trim())
  }

  #checkSeries(pile: Pile, series: string, line: number): void {
    const first = this.#series.get(pile)
    if (first === undefined) this.#series.set(pile, copyOf(series))
    else if (first !== series && looseCode(first) !== looseCode(series))
      throw new ReconcileError('series', { line, value: quoted(series), expected: quoted(first) })
  }

  /** @param named the period in the number's prefix: it tells the counter better than the date of the document */
  #find(document: DocumentNumber, line: number, named: string | undefined): Pile | null | 'closed' {
    const [company, branch] = [textOf(document.company), textOf(document.branch)]
    const period = named ?? this.#period(textOf(document.period), line)
    // There may be more of them than counters are allowed here.
    if (period !== undefined && endsBefore(period, this.#closedBefore) && !this.#periods.has(period))
      return 'closed'
    const key = `${company}\0${branch}\0${period}`
    let pile = this.#found.get(key)
    if (pile !== undefined) return pile
    if (this.#found.size >= COUNTERS_MAX)
      throw new ReconcileError('tooMany', { field: 'counters', expected: COUNTERS_MAX })
    const scope = {
      company: company === undefined ? this.#only('company') : this.#code('company', company, line, true),
      branch: branch === undefined ? this.#only('branch') : this.#code('branch', branch, line, true),
      period: period ?? this.#only('period'),
    }
    const isGone = endsBefore(scope.period, this.#closedBefore) && !this.piles.has(scopeKey(scope))
    pile = isGone ? 'closed' : this.#pileOf(scope)
    this.#found.set(key, pile)
    return pile
  }

  #period(text: string | undefined, line: number): string | undefined {
    const { reset } = this.#spec
    if (reset === 'never') return ''
    if (text === undefined) return undefined
    const period = periodOf(text, this.#spec)
    if (period !== undefined) return period
    throw new ReconcileError('period', { line, value: quoted(text), expected: periodExamples[reset] })
  }

  #code(field: 'company' | 'branch', text: string, line: number, isCell = false): string {
    const codes = this.#codes[field]
    // The sequence does not count by this field, although the table has it.
    if (isCell && codes.length === 1 && codes[0] === '') return ''
    if (codes.includes(text)) return text
    const alike = codes.filter((code) => looseCode(code) === looseCode(text))
    // It goes to the cluster, which has limits for it.
    if (!/^\P{Cc}*$/u.test(text) || Buffer.byteLength(text) > limits.valueSizeMax) {
      throw new ReconcileError('code', { line, field, value: quoted(text), expected: limits.valueSizeMax })
    }
    if (alike.length <= 1) return alike[0] ?? text
    throw new ReconcileError('ambiguous', { line, field, value: quoted(text), expected: alike.join(', ') })
  }

  /** What stands for a field that the documents lack. */
  #only(field: keyof Scope): string {
    const { period } = this.#options
    const isWhole = period?.length === periodExamples[this.#spec.reset].length
    const given = field === 'period' ? (isWhole ? period : undefined) : this.asked[field]
    if (given !== undefined) return given
    const all = distinct(
      this.#scopes.filter((scope) => this.#isCompared(scope)),
      field,
    )
    // A document without a period may be of a closed one.
    const mayBeClosed = field === 'period' && this.#closedBefore !== undefined
    if (all.length <= 1 && !mayBeClosed) return all[0] ?? ''
    throw new ReconcileError('field', {
      field,
      expected: (all.length > 0 ? all : [periodExamples[this.#spec.reset]])
        .slice(0, NAMED_MAX)
        .map((one) => `'${one}'`)
        .join(', '),
    })
  }

  #isCompared({ company, branch, period }: Scope): boolean {
    const { period: within = '', since = '' } = this.#options
    const { asked } = this
    if ((asked.company ?? company.trim()) !== company.trim()) return false
    return (asked.branch ?? branch.trim()) === branch.trim() && period.startsWith(within) && period >= since
  }

  #pileOf(scope: Scope): Pile | null {
    if (!this.#isCompared(scope)) return null
    const key = scopeKey(scope)
    if (!this.piles.has(key)) this.piles.set(key, { scope, values: [] })
    return this.piles.get(key)!
  }
}

function distinct(scopes: readonly Scope[], field: keyof Scope): string[] {
  return [...new Set(scopes.map((scope) => scope[field].trim()))]
}

function textOf(cell: DocumentNumber['period']): string | undefined {
  if (cell instanceof Date) return textOfDate(cell)
  return cell === undefined ? undefined : String(cell ?? '').trim()
}

function quoted(text: string | undefined): string {
  return String(text).slice(0, QUOTED_MAX)
}
