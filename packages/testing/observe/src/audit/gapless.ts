import { rankOf, valueAt } from '../numeral.ts'
import { type Call, nameOf } from '../record/history.ts'
import { counted, Findings, type RuleVerdict } from './finding.ts'
import { explainGaps, GapLedger } from './gaps.ts'
import { type SequenceState, sequenceKey } from './state.ts'
import { auditStays, type Book, booksOf, newBook } from './stays.ts'

export interface NumberEvidence {
  readonly calls: readonly Call[]
  readonly before: readonly SequenceState[]
  readonly after: readonly SequenceState[]
}

export interface NumberVerdicts {
  readonly twice: RuleVerdict
  readonly explained: RuleVerdict
}

/**
 * Every number of a gapless sequence up to the counter is in exactly one state: confirmed, reserved, in doubt, free, or
 * in the gap ledger. It belongs to at most one user at a time, and a confirmed number is never issued again.
 */
export function auditGapless(evidence: NumberEvidence): NumberVerdicts {
  const twice = new Findings('numberTwice')
  const explained = new Findings('gapExplained')
  const before = new Map(evidence.before.map((state) => [sequenceKey(state.name, state.scope), state]))
  const after = new Map(evidence.after.map((state) => [sequenceKey(state.name, state.scope), state]))
  const books = booksOf(evidence.calls, (key) => after.get(key)?.spec.kind === 'gapless', twice)
  let issued = 0
  let passed = 0
  let gaps = 0
  for (const [key, state] of after) {
    if (state.spec.kind !== 'gapless') continue
    const book = books.get(key) ?? newBook()
    const ledger = new GapLedger(state)
    issued += auditStays(key, book, twice)
    passed += auditCoverage({ key, state, before: before.get(key), book, ledger, twice, explained })
    gaps += explainGaps(key, ledger, explained)
  }
  for (const [key, book] of books) {
    if (book.stays.size > 0 && !after.has(key)) {
      explained.add(unknownSequence(key))
    }
  }
  return {
    twice: twice.verdict(counted(issued, 'gapless grant')),
    explained: explained.verdict(`${counted(passed, 'gapless number')}, ${counted(gaps, 'gap record')}`),
  }
}

/** What is wrong if the cluster does not list a sequence of which clients have numbers. */
export function unknownSequence(key: string): string {
  return `sequence ${key}: numbers were issued, but the cluster does not know it`
}

interface Coverage {
  readonly key: string
  readonly state: SequenceState
  readonly before: SequenceState | undefined
  readonly book: Book
  readonly ledger: GapLedger
  readonly twice: Findings
  readonly explained: Findings
}

/** Checks that each number is in exactly one state. Returns how many numbers were checked. */
function auditCoverage(coverage: Coverage): number {
  const { key, state, before, book, ledger, twice, explained } = coverage
  const { spec } = state
  const lastRank = state.last === undefined ? -1 : rankOf(state.last, spec)
  const { places, maybe } = placesOf(coverage)
  for (const [rank, what] of places) {
    if (rank > lastRank) accuseBeyond(coverage, valueAt(rank, spec), what)
    // A number that a restore lost may be in use, so it is not issued again.
    const gap = ledger.find(rank)?.gap
    if (gap !== undefined && gap.kind !== 'lost') {
      twice.add(`number ${valueAt(rank, spec)} of ${key}: both ${what} and in the gap ledger`)
    }
  }
  const lastGap = ledger.ranges.at(-1)
  if (lastGap !== undefined && lastGap.to > lastRank)
    accuseBeyond(coverage, lastGap.gap.to, 'in the gap ledger')

  // Numbers below the counter that were not open before the run were settled in an earlier run.
  const settledRank = before?.last === undefined ? -1 : rankOf(before.last, spec)
  const openBefore = new Set<number>()
  for (const value of before?.free ?? []) openBefore.add(rankOf(value, spec))
  for (const { value } of before?.reserved ?? []) openBefore.add(rankOf(value, spec))
  for (const value of before?.inDoubt ?? []) openBefore.add(rankOf(value, spec))
  for (const [value, [stay]] of book.stays) {
    const rank = rankOf(value, spec)
    if (stay !== undefined && rank <= settledRank && !openBefore.has(rank)) {
      twice.add(`number ${value} of ${key}: settled before this run, then issued to ${nameOf(stay.by)}`)
    }
  }

  let looked = 0
  let unseen = book.unseen
  const look = (rank: number): void => {
    looked++
    if (places.has(rank) || maybe.has(rank)) return
    const value = valueAt(rank, spec)
    const seen = book.stays.has(value)
    if (!seen && unseen-- > 0) return
    explained.add(
      `number ${value} of ${key}: neither confirmed, reserved, in doubt, free nor in the gap ledger${seen ? '' : ', and never seen'}`,
    )
  }
  for (const rank of openBefore) if (ledger.find(rank) === undefined) look(rank)
  const firstRank = before?.last === undefined ? startRank(state, book) : settledRank + 1
  for (let rank = firstRank; rank <= lastRank; rank++) {
    const gap = ledger.find(rank)
    if (gap === undefined) look(rank)
    else rank = gap.to
  }
  return looked
}

/** The state of each number: confirmed according to clients, free or reserved according to the cluster. */
function placesOf({ key, state, book, twice }: Coverage): {
  readonly places: ReadonlyMap<number, string>
  readonly maybe: ReadonlySet<number>
} {
  const { spec } = state
  const places = new Map<number, string>()
  const maybe = new Set<number>()
  const place = (value: string, what: string): void => {
    const rank = rankOf(value, spec)
    const other = places.get(rank)
    if (other === undefined) places.set(rank, what)
    else twice.add(`number ${value} of ${key}: both ${other} and ${what}`)
  }
  for (const [value, stays] of book.stays) {
    if (stays.some((stay) => stay.confirmed !== undefined)) place(value, 'confirmed')
    else if (stays.some((stay) => stay.maybeConfirmed)) maybe.add(rankOf(value, spec))
  }
  for (const value of state.free) place(value, 'free')
  for (const { value } of state.reserved) place(value, 'reserved')
  for (const value of state.inDoubt) place(value, 'in doubt')
  return { places, maybe }
}

function accuseBeyond({ key, state, explained }: Coverage, value: string, what: string): void {
  explained.add(`number ${value} of ${key}: ${what}, but the counter is at ${state.last ?? 'its start'}`)
}

/** The first number of a counter that began in this run: the one after the largest value in use that callers gave. */
function startRank(state: SequenceState, book: Book): number {
  const start = rankOf(state.spec.start, state.spec)
  let first = start
  for (const seed of book.seeds) first = Math.max(first, rankOf(seed, state.spec) + 1)
  return first
}
