import { limits } from '@tranca/protocol'
import {
  endsBefore,
  hasShortYear,
  periodPartsIn,
  prefixOf,
  scopePartsIn,
  splitPeriodPrefix,
  withScope,
} from '@tranca/protocol/internal'
import { valueIn } from '@tranca/protocol/internal/numbers'
import { looseCode, periodOf, type Spec, textOfDate } from './cells.ts'
import { quoted, ReconcileError } from './error.ts'
import { copyOf, documentsMax, STATUS_WEIGHT } from './memory.ts'
import { type Pile, StatusRows } from './pile.ts'
import { END } from './ranges.ts'
import { SeriesFilter } from './series.ts'
import { taxStatusOf } from './states.ts'
import type { DocumentNumber, ReconcileOptions, Scope } from './types.ts'

/**
 * Matches the suffix of an amended document, as in `00001-1`. Some ERPs give an amendment the number of the original
 * document plus such a suffix.
 */
const AMENDMENT = /-\d{1,2}$/
export const PERIOD = /^\d{4}(-\d\d){0,2}$/
const COUNTERS_MAX = 100_000
const NAMED_MAX = 5
const periodExamples = { never: '', year: '2026', month: '2026-11', day: '2026-11-21' } as const

export interface CounterDocuments extends Pile {
  readonly scope: Scope
  readonly values: string[]
}

export const scopeKey = ({ company, branch, period }: Scope): string =>
  `${company.trim()}\0${branch.trim()}\0${period}`

/**
 * Groups the ERP's documents of one sequence by counter (company, branch and period). It throws a `ReconcileError` for
 * a document that is ambiguous.
 */
export class Sorter {
  /**
   * The document numbers of each counter, by `scopeKey`. Every compared counter has an entry, even if it has no
   * documents.
   */
  readonly piles = new Map<string, CounterDocuments>()
  /** The company and branch that the options select, in the spelling that the cluster's counters use. */
  readonly asked: { readonly company?: string; readonly branch?: string }
  documents = 0
  drafts = 0
  amendments = 0
  /** The number of documents that were skipped because the options do not select their counter or series. */
  others = 0
  /** The number of documents that were skipped because their period is closed and its counters were removed. */
  closed = 0
  readonly #closedBefore: string | undefined
  /**
   * The periods that have a counter in the cluster. A closed period is included until the removal of its counters has
   * finished.
   */
  readonly #periods: ReadonlySet<string>
  readonly #spec: Spec
  readonly #prefixes: readonly string[]
  /** The sequence's prefixes that have a placeholder for the year, month or day, such as `INV/{year}/`. */
  readonly #periodPrefixes: readonly { readonly prefix: string; readonly hasPeriodPrefix: true }[]
  /**
   * True if a prefix that ends in a period placeholder, such as `{yy}`, matches a document number only when the digits
   * after the prefix have exactly the sequence's width. That is needed if the sequence has had several prefixes, one
   * with a two-digit year: only the length distinguishes a number with the prefix `F{yy}` from one with `F` or
   * `F{year}`.
   */
  readonly #needsWidth: boolean
  readonly #documentsMax = documentsMax()
  readonly #series: SeriesFilter<CounterDocuments>
  /**
   * The parse error of the first document that was skipped as an amendment (a number with a suffix such as `-1`). It is
   * thrown if no document has a plain number.
   */
  #firstAmendment: ReconcileError | undefined
  readonly #options: ReconcileOptions
  readonly #scopes: readonly Scope[]
  readonly #codes: Readonly<Record<'company' | 'branch', readonly string[]>>
  /**
   * A cache from the company, branch and period of a document, as written, to the document list of its counter. Null
   * means that the counter is not compared, and `closed` that its period is closed.
   */
  readonly #found = new Map<string, CounterDocuments | null | 'closed'>()
  readonly #statusRows = new Map<CounterDocuments, StatusRows>()
  /** The memory that the document numbers read so far take. An ordinary number counts as 1 (`DOCUMENT_SIZE` bytes). */
  #weight = 0
  #position = 0

  /** @param scopes the company, branch and period of every counter of the sequence */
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
    this.#prefixes = [
      ...new Set(prefixes.flatMap((one) => inEachScope(one, scopes)).map((one) => one.trim())),
    ]
      .filter(Boolean)
      .sort((a, b) => b.length - a.length)
    this.#periodPrefixes = this.#prefixes
      .filter((prefix) => periodPartsIn(prefix).length > 0)
      .map((prefix) => ({ prefix, hasPeriodPrefix: true }))
    this.#needsWidth = this.#prefixes.length > 1 && this.#prefixes.some(hasShortYear)
    this.#options = options
    this.#series = new SeriesFilter(options.series)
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
    const pile = this.#series.selects(series, line) ? this.#find(document, line, prefixed?.period) : null
    if (pile === null || pile === 'closed') {
      this[pile ?? 'others'] += 1
      return
    }
    this.#series.checkUnmixed(pile, series, line)
    const number = prefixed?.rest ?? text ?? ''
    const value = valueIn(number, this.#spec, this.#prefixes)
    // Refuse a document number that does not fit the sequence. Also refuse a JavaScript number that is not a safe
    // integer, because it may have lost its last digits.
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
    const status = taxStatusOf(document, line)
    this.documents += 1
    this.#weight += status.state === 'document' ? 1 : STATUS_WEIGHT
    if (this.#weight > this.#documentsMax)
      throw new ReconcileError('tooMany', { field: 'documents', expected: this.documents - 1 })
    if (status.state === 'document') pile.values.push(copyOf(value))
    else {
      if (!this.#statusRows.has(pile)) this.#statusRows.set(pile, new StatusRows())
      this.#statusRows.get(pile)!.add(copyOf(value), status)
    }
  }

  /**
   * Completes and sorts each counter's list of numbers. Call it once, after the last document. It throws if every
   * document number has a suffix such as `-1`. Such a suffix normally marks an amendment of another document, but if
   * all numbers have one, it must be part of the number format.
   */
  finish(): void {
    if (this.documents === 0 && this.#firstAmendment !== undefined) throw this.#firstAmendment
    for (const pile of this.piles.values()) {
      pile.values.sort()
      Object.assign(pile, this.#statusRows.get(pile)?.mergeInto(pile.values))
    }
  }

  /** How many documents the options have left out: those of another counter or series, or outside `from` and `to`. */
  get leftOut(): number {
    const [from = '', to = END] = [this.bound('from'), this.bound('to')]
    const isLimited = from !== '' || to !== END
    const values = isLimited ? [...this.piles.values()].flatMap(({ values }) => values) : []
    return this.others + values.filter((value) => value < from || value > to).length
  }

  /** Parses the option `from` or `to` as a number of the sequence. Returns undefined if the option is not set. */
  bound(field: 'from' | 'to'): string | undefined {
    const text = this.#options[field]
    if (text === undefined) return undefined
    const value = valueIn(this.#split(text.trim())?.rest ?? text.trim(), this.#spec, this.#prefixes)
    if (value !== undefined) return value
    throw new ReconcileError('option', { field, value: quoted(text), expected: this.#example() })
  }

  /**
   * Splits a document number into the period (year, month or day) that its prefix names, and the rest. Returns
   * undefined if the text has no such prefix. `period` is undefined if the prefix names only a part of the period, such
   * as the year of a monthly sequence.
   */
  #split(text: string): { readonly period: string | undefined; readonly rest: string } | undefined {
    for (const form of this.#periodPrefixes) {
      const found = splitPeriodPrefix(form, text)
      // A document number of only digits counts as having a prefix with a year or date only if exactly the sequence's
      // width remains after that prefix. Otherwise skip this prefix.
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
    return (
      prefixOf(this.#spec, {
        company: '',
        branch: '',
        ...this.#scopes[0],
        period: periodExamples[this.#spec.reset],
      }) + this.#spec.start
    )
  }

  /**
   * Returns the document list of the counter that a document belongs to. Returns null if that counter is not compared,
   * and `closed` if its period is closed.
   *
   * @param named the period in the prefix of the document's number. It identifies the counter more reliably than the
   *   document's date.
   */
  #find(
    document: DocumentNumber,
    line: number,
    named: string | undefined,
  ): CounterDocuments | null | 'closed' {
    const [company, branch] = [textOf(document.company), textOf(document.branch)]
    const period = named ?? this.#period(textOf(document.period), line)
    // Skip a document of a closed period before its counter is cached, because the closed periods alone could exceed
    // the limit `COUNTERS_MAX`.
    if (period !== undefined && endsBefore(period, this.#closedBefore) && !this.#periods.has(period))
      return 'closed'
    const key = `${company}\0${branch}\0${period}`
    let pile = this.#found.get(key)
    if (pile !== undefined) return pile
    if (this.#found.size >= COUNTERS_MAX)
      throw new ReconcileError('tooMany', { field: 'counters', expected: COUNTERS_MAX })
    const scope = {
      company:
        company === undefined ? this.#defaultFor('company') : this.#code('company', company, line, true),
      branch: branch === undefined ? this.#defaultFor('branch') : this.#code('branch', branch, line, true),
      period: period ?? this.#defaultFor('period'),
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
    // Ignore the document's company or branch if no counter of the sequence has one. The ERP's table has the column,
    // but the sequence does not count by it.
    if (isCell && codes.length === 1 && codes[0] === '') return ''
    if (codes.includes(text)) return text
    const alike = codes.filter((code) => looseCode(code) === looseCode(text))
    // Check the company or branch code against the protocol's limits, because the code is sent to the cluster.
    if (!/^\P{Cc}*$/u.test(text) || Buffer.byteLength(text) > limits.valueSizeMax) {
      throw new ReconcileError('code', { line, field, value: quoted(text), expected: limits.valueSizeMax })
    }
    if (alike.length <= 1) return alike[0] ?? text
    throw new ReconcileError('ambiguous', { line, field, value: quoted(text), expected: alike.join(', ') })
  }

  /**
   * Returns the company, branch or period for documents that lack this field: the value from the options, or else the
   * only value that the compared counters have. Throws if there are several candidates.
   */
  #defaultFor(field: keyof Scope): string {
    const { period } = this.#options
    const isWhole = period?.length === periodExamples[this.#spec.reset].length
    const given = field === 'period' ? (isWhole ? period : undefined) : this.asked[field]
    if (given !== undefined) return given
    const all = distinct(
      this.#scopes.filter((scope) => this.#isCompared(scope)),
      field,
    )
    // If the sequence has closed periods, a document without a period may belong to one of them, so its period cannot
    // be assumed.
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

  #pileOf(scope: Scope): CounterDocuments | null {
    if (!this.#isCompared(scope)) return null
    const key = scopeKey(scope)
    if (!this.piles.has(key)) this.piles.set(key, { scope, values: [] })
    return this.piles.get(key)!
  }
}

function distinct(scopes: readonly Scope[], field: keyof Scope): string[] {
  return [...new Set(scopes.map((scope) => scope[field].trim()))]
}

/** Returns the trimmed text of a document's field, or undefined if the document lacks the field. */
export function textOf(cell: DocumentNumber['period']): string | undefined {
  if (cell instanceof Date) return textOfDate(cell)
  return cell === undefined ? undefined : String(cell ?? '').trim()
}

/** Returns a prefix, and if it has `{company}` or `{branch}`, also its text for each counter. */
function inEachScope(prefix: string, scopes: readonly Scope[]): string[] {
  const filled = scopePartsIn(prefix).length > 0 ? scopes : []
  return [prefix, ...filled.map((scope) => withScope({ prefix, hasScopePrefix: true }, scope).prefix)]
}
