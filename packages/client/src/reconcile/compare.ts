import { successor } from '@tranca/protocol'
import { advance, countBetween, reaches } from '@tranca/protocol/internal'
import type { ResultOf } from '../operations.ts'
import type { Spec } from './cells.ts'
import { hasDocument, type Pile, positionOf } from './pile.ts'
import { meanings, type NumberState, type TaxStatus } from './states.ts'
import { type Difference, REPAIR_OWNER } from './types.ts'

// This file compares the state of one counter with the numbers on the ERP's documents. It sends no requests to the
// cluster.

export type Run = ResultOf<'sequence.numbers'>['runs'][number]
export type Gap = ResultOf<'sequence.gaps'>['gaps'][number]

export interface Range {
  readonly from: string
  readonly to: string
}

/**
 * The state of one counter in the cluster, for a comparison with the ERP's documents. The state is read after the
 * documents.
 */
export interface CounterState {
  readonly first?: string | undefined
  readonly last?: string | undefined
  readonly runs: readonly Run[]
  readonly gaps: readonly Gap[]
  /** The number ranges of this counter that are assigned to other clusters (sites). */
  readonly elsewhere: readonly Range[]
}

export interface Rules {
  readonly spec: Spec
  /** Whether the sequence's gaps must be declared to the tax authority; undefined if nobody has configured that. */
  readonly mustFile: boolean | undefined
  readonly from: string | undefined
  readonly to: string | undefined
  /** The cluster time at which the ERP's documents were read. */
  readonly readMs: number
  readonly graceMs: number
  /**
   * True if the counter's period is earlier than the first period in which Tranca numbered this sequence for the same
   * company and branch (or for any, if those have no counter).
   */
  readonly isEarlier: boolean
}

export type Fault = Pick<Difference, 'kind' | 'from' | 'to' | 'count' | 'gap' | 'protocol'>

export interface Compared {
  readonly range: Range | undefined
  /**
   * The differences between the counter and its documents. Differences of the same kind are in ascending order of their
   * numbers.
   */
  readonly faults: readonly Fault[]
  /** How many numbers of the ERP's document list were compared, including voided and rejected ones. */
  readonly listed: number
  readonly documents: number
  readonly inFlight: number
  readonly foreign: number
}

/**
 * The limit on tolerated jumps of one counter (forward moves that skip numbers) over numbers that are on documents, in
 * a sequence whose gaps are not declared. A migration from an old system needs one or two such jumps. More suggest that
 * a second counter writes to the same column, so those documents are then reported as differences.
 */
const JUMPS_OVER_DOCUMENTS_MAX = 2
/** The owner name in the gap records that the cluster writes for numbers that were issued in emergency mode. */
const EMERGENCY = 'emergency'

/** Compares the state of one counter with the numbers on the ERP's documents, and returns the differences. */
export function compare(pile: Pile, state: CounterState, rules: Rules): Compared {
  return new Comparison(pile, state, rules).result()
}

/** A range of consecutive numbers in which either every number is in the document list, or no number is. */
export interface ComparedRange extends Range {
  readonly count: number
  readonly isListed: boolean
}

/**
 * Returns a function that splits a range of issued numbers into the parts that are in the document list, with any
 * state, and the parts that are not.
 */
export function divider(
  values: readonly string[],
  rules: Rules,
): (part: Range, within: Range) => ComparedRange[] {
  const comparison = new Comparison({ values }, { runs: [], gaps: [], elsewhere: [] }, rules)
  return (part, within) => comparison.divide(part, within)
}

/**
 * Returns true if a gap record (a record of unused numbers) needs no update after the tax authority has voided its
 * numbers. The state `accepted` requires the authority's receipt number (`protocol`), so without one, `filed` is
 * enough.
 */
export function isRecordedAsVoided(
  { kind, filing }: Gap,
  { protocol }: Pick<TaxStatus, 'protocol'>,
): boolean {
  const state = filing?.state
  return kind === 'unauthorized' || state === 'accepted' || (state === 'filed' && protocol === undefined)
}

interface Visitor {
  onDocument?(value: string, state: NumberState): void
  /** Called for each number that the ERP lists with a rejected or unanswered invoice. */
  onUnsent?(value: string, state: NumberState): void
  /** Called for each range of consecutive numbers that the ERP's document list lacks. */
  onHole?(from: string, to: string, count: number): void
}

class Comparison {
  readonly #values: readonly string[]
  readonly #pile: Pile
  readonly #state: CounterState
  readonly #rules: Rules
  readonly #digits: Spec['digits']
  readonly #faults: { -readonly [F in keyof Fault]: Fault[F] }[] = []
  #inFlight = 0
  #foreign = 0

  constructor(pile: Pile, state: CounterState, rules: Rules) {
    const { values } = pile
    const { from = '', to } = rules
    const isAll = from === '' && to === undefined
    this.#values = isAll ? values : values.filter((value) => from <= value && value <= (to ?? value))
    this.#pile = { ...pile, values: this.#values }
    this.#state = state
    this.#rules = rules
    this.#digits = rules.spec.digits
  }

  result(): Compared {
    const values = this.#values
    const { first, last, elsewhere } = this.#state
    const { from, to, isEarlier, spec } = this.#rules
    const begin = larger(first ?? from ?? this.#smallestKnown(), from ?? '')
    const end = last === undefined || to === undefined || last < to ? last : to
    this.#findTwice()
    for (const value of this.#pile.conflicts ?? [])
      if (hasDocument(this.#pile, value)) this.#add('conflict', value)
    for (const value of values) if (this.#stateOf(value) === 'contingency') this.#add('contingency', value)
    const voided: string[] = []
    let documents = 0
    for (const [at, value] of values.entries()) {
      const state = this.#stateOf(value)
      const { isDocument } = meanings[state]
      if (isDocument) documents += 1
      const isAbove = last === undefined || value > last
      if (state === 'voided' && !isAbove && value >= begin && spec.kind === 'gapless') voided.push(value)
      if ((!isAbove && value >= begin) || value === values[at - 1]) continue
      const isExpected =
        !isAbove || isEarlier || elsewhere.some((one) => one.from <= value && value <= one.to)
      if (isExpected) this.#foreign += Number(isDocument)
      else if (state === 'voided') voided.push(value)
      else this.#add('neverIssued', value)
    }
    this.#checkVoided(voided)
    const range = end !== undefined && begin <= end ? { from: begin, to: end } : undefined
    if (range !== undefined) {
      const runs = this.#checkRuns(range)
      this.#checkGaps(range)
      if (spec.kind === 'gapless') this.#checkConfirmed(range, [...runs, ...this.#state.gaps])
    }
    return {
      range,
      faults: this.#faults,
      listed: values.length,
      documents,
      inFlight: this.#inFlight,
      foreign: this.#foreign,
    }
  }

  divide(part: Range, within: Range): ComparedRange[] {
    const parts: { -readonly [F in keyof ComparedRange]: ComparedRange[F] }[] = []
    this.#walk(part, within, {
      onHole: (from, to, count) => parts.push({ from, to, count, isListed: false }),
      onDocument(value) {
        const before = parts.at(-1)
        if (before?.isListed) {
          before.to = value
          before.count += 1
        } else parts.push({ from: value, to: value, count: 1, isListed: true })
      },
    })
    return parts
  }

  /**
   * Returns the number at which the comparison starts if the cluster has not recorded the counter's first number. That
   * is the smallest number that a document or the cluster's state shows as issued.
   */
  #smallestKnown(): string {
    const { runs, last = '' } = this.#state
    const smallest = this.#values[0] ?? runs[0]?.from
    if (smallest === undefined) return this.#rules.spec.start
    return runs.reduce((least, { from }) => (from < least ? from : least), smallest < last ? smallest : last)
  }

  /** Returns what the tax authority has for a number of the document list, such as `document` or `voided`. */
  #stateOf(value: string): NumberState {
    return this.#pile.statuses?.get(value)?.state ?? 'document'
  }

  /**
   * Reports a difference for each number that the tax authority has voided, unless a gap record already says so.
   * `voided` must be sorted.
   */
  #checkVoided(voided: readonly string[]): void {
    const gaps = this.#state.gaps.toSorted(byFrom)
    let at = 0
    for (const value of voided) {
      while (at < gaps.length && gaps[at]!.to < value) at += 1
      const gap = gaps[at]
      const { protocol } = this.#pile.statuses!.get(value)!
      const known = protocol === undefined ? {} : { protocol }
      if (gap === undefined || gap.from > value || !isRecordedAsVoided(gap, known))
        this.#add('voided', value, value, 1, known)
    }
  }

  /** Reports a number whose invoice is rejected or unanswered. */
  #addUnsent(value: string, state: NumberState, gap?: Gap): void {
    const { finding } = meanings[state]
    if (finding !== undefined && this.#rules.spec.kind === 'gapless')
      this.#add(finding, value, value, 1, gap && { gap: gap.id })
  }

  #findTwice(): void {
    const values = this.#values
    for (const [at, value] of values.entries()) {
      if (value === values[at - 1] && value !== values[at - 2]) this.#add('twice', value)
    }
  }

  /**
   * Checks the free, reserved, in-doubt and recently confirmed numbers against the documents. Returns the ranges that
   * need no further check. All other numbers outside gap records count as confirmed, and must be on a document.
   */
  #checkRuns(range: Range): readonly Range[] {
    const { readMs, graceMs } = this.#rules
    const { runs } = this.#state
    const pile = this.#pile
    // The id of the latest confirmed reservation whose number is on a document. It dates the document list: the list
    // was read after that reservation was made, so it must include every number that was confirmed before then.
    const latestId = runs.reduce(
      (latest, { state, from, id = 0 }) =>
        state === 'confirmed' && id > latest && hasDocument(pile, from) ? id : latest,
      0,
    )
    const open = runs.filter(({ state, from, atMs = 0, laterId = Number.POSITIVE_INFINITY }) => {
      if (state !== 'confirmed') return true
      const isDue = atMs <= readMs - graceMs || (atMs <= readMs && laterId <= latestId)
      return !isDue && !hasDocument(pile, from)
    })
    const inFlight = this.#tooNew()
    const visitors: Record<Run['state'], Visitor> = {
      free: {
        onDocument: (value) => this.#add('free', value),
        onUnsent: (value, state) => {
          if (meanings[state].ifFree === 'gap') this.#addUnsent(value, state)
        },
      },
      stranded: {
        onHole: (from, to, count) => this.#add('missing', from, to, count),
        onUnsent: (value) => this.#add('missing', value),
      },
      reserved: inFlight,
      inDoubt: inFlight,
      confirmed: inFlight,
    }
    for (const run of open) this.#walk(run, range, visitors[run.state])
    return open
  }

  #checkGaps(range: Range): void {
    const { spec, mustFile = spec.kind === 'gapless', readMs, graceMs } = this.#rules
    const { gaps, elsewhere } = this.#state
    const jumps = gaps.filter(
      (gap) => gap.kind === 'jump' && gap.filing === undefined && this.#hasDocumentIn(gap),
    )
    const foreign: Visitor = {
      onDocument: () => {
        this.#foreign += 1
      },
    }
    for (const gap of gaps.toSorted(byFrom)) {
      const state = gap.filing?.state
      // A person may have given up a signed invoice, but nobody has decided about the numbers of a jump or a restore.
      const isUndecided = state === undefined && gap.kind !== 'declared'
      const fault = (kind: 'inGap' | 'neverIssued'): Visitor => ({
        onDocument: (value, listed) => {
          if (kind === 'neverIssued') this.#add(kind, value)
          else if (isUndecided || meanings[listed].takesGapBack)
            this.#add(kind, value, value, 1, { gap: gap.id })
        },
      })
      let visitor = fault('inGap')
      if (state === 'used' && gap.owner === EMERGENCY) {
        // The cluster records the numbers of emergency mode as used, without proof that documents have them. So require
        // a document for each number, unless the record is so recent (within `graceMs`) that the document list may not
        // have them yet.
        visitor = (gap.recordedMs ?? gap.wallMs) <= readMs - graceMs ? this.#confirmed() : {}
      } else if (state === 'used' && gap.filing?.owner === REPAIR_OWNER) {
        // An earlier repair marked these numbers as used because each was on a document. So every list of documents
        // that was read after that repair must have them too.
        visitor = gap.filing.wallMs <= readMs ? this.#confirmed() : this.#tooNew()
      } else if (state === 'used') visitor = foreign
      else if (gap.kind === 'unauthorized') {
        visitor = elsewhere.some(({ from, to }) => from <= gap.from && gap.to <= to)
          ? foreign
          : fault('neverIssued')
      } else if (state === undefined && gap.kind === 'lost' && !mustFile) visitor = foreign
      else if (state === undefined && gap.kind === 'jump' && !mustFile) {
        visitor = jumps.length > JUMPS_OVER_DOCUMENTS_MAX ? fault('neverIssued') : foreign
      }
      if (state === 'used')
        visitor = { ...visitor, onUnsent: (value, listed) => this.#addUnsent(value, listed, gap) }
      this.#walk(gap, range, visitor)
    }
  }

  #hasDocumentIn({ from, to }: Range): boolean {
    const values = this.#values
    for (let at = positionOf(values, from); at < values.length && values[at]! <= to; at += 1)
      if (meanings[this.#stateOf(values[at]!)].isDocument) return true
    return false
  }

  /**
   * Reports as `lost` each number in `range` that is on no document and in none of the `explained` ranges. Every number
   * outside those ranges is confirmed, and so needs a document.
   */
  #checkConfirmed(range: Range, explained: Range[]): void {
    const visitor = this.#confirmed()
    let next: string | undefined = range.from
    for (const { from, to } of explained.sort(byFrom)) {
      if (next === undefined) return
      if (next < from) this.#walk({ from: next, to: this.#before(next, from) }, range, visitor)
      if (next <= to) next = successor(to, this.#digits)
    }
    if (next !== undefined) this.#walk({ from: next, to: range.to }, range, visitor)
  }

  #tooNew(): Visitor {
    return {
      onHole: (_from, _to, count) => {
        this.#inFlight += count
      },
      onUnsent: () => {
        this.#inFlight += 1
      },
    }
  }

  #confirmed(): Visitor {
    return {
      onHole: (from, to, count) => this.#add('lost', from, to, count),
      onUnsent: (value, state) => this.#addUnsent(value, state),
    }
  }

  /**
   * Calls the visitor for the numbers that lie in both ranges, `part` and `range`, in ascending order. Skips the
   * numbers that the tax authority has voided, because `#checkVoided` checks them.
   */
  #walk(part: Range, range: Range, { onDocument, onUnsent, onHole }: Visitor): void {
    const values = this.#values
    const digits = this.#digits
    const to = part.to < range.to ? part.to : range.to
    let next: string | undefined = larger(part.from, range.from)
    const hole = (from: string, last: string) =>
      onHole?.(from, last, Number(countBetween(from, last, digits)))
    for (let at = positionOf(values, next); at < values.length && values[at]! <= to; at += 1) {
      const value = values[at]!
      if (value === values[at - 1]) continue
      // Report a document number that the counter can never reach. A sequence with letters skips some values: 0099 is
      // followed by 0100, and not by 009A.
      if (next === undefined || (value !== next && !reaches(next, value, digits))) {
        this.#add('neverIssued', value)
        continue
      }
      if (value !== next) hole(next, this.#before(next, value))
      const state = this.#stateOf(value)
      if (meanings[state].isDocument) onDocument?.(value, state)
      else if (state !== 'voided') onUnsent?.(value, state)
      next = successor(value, digits)
    }
    if (next !== undefined && next <= to) hole(next, to)
  }

  /** Returns the last number below `limit` that a counter reaches when it counts up from `from`. */
  #before(from: string, limit: string): string {
    const digits = this.#digits
    return advance(
      from,
      countBetween(from, limit, digits) - (reaches(from, limit, digits) ? 2n : 1n),
      digits,
    )!
  }

  #add(
    kind: Fault['kind'],
    from: string,
    to = from,
    count = 1,
    more: Pick<Fault, 'gap' | 'protocol'> = {},
  ): void {
    const before = this.#faults.at(-1)
    const isAlike = before?.kind === kind && before.gap === more.gap && before.protocol === more.protocol
    if (isAlike && successor(before.to, this.#digits) === from) {
      before.to = to
      before.count += count
    } else this.#faults.push({ kind, from, to, count, ...more })
  }
}

const larger = (a: string, b: string): string => (a > b ? a : b)
const byFrom = (a: Range, b: Range): number => (a.from < b.from ? -1 : Number(a.from > b.from))
