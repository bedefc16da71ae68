import type { Range } from '@tranca/client/internal'
import {
  clipped,
  END,
  endsOf,
  joined,
  overlap,
  REPAIR_OWNER,
  single,
  valueIn,
  without,
} from '@tranca/client/internal'
import type { CounterView } from './counter-view.ts'
import type { Draft } from './draft.ts'
import { keyOf } from './names.ts'
import type { Refusal, SortedDocuments, Step } from './types.ts'

// This file checks whether a list of the ERP's documents is complete and current. Each sign of an incomplete list can
// also have a harmless cause, which a person can confirm by answering a question.

/** The explanation for the numbers of one counter that are absent from the list of the ERP's documents. */
export interface Coverage {
  /**
   * The first number that the document list covers. The documents with smaller numbers are archived, so their absence
   * from the list means nothing.
   */
  readonly from: string
  /**
   * The last number that the document list covers. It is `END` (no upper limit) unless the user has limited the
   * comparison to a range of numbers.
   */
  readonly to: string
  /** The numbers that were in use, but whose documents no longer exist according to a person's answer. */
  readonly gone: readonly Range[]
}

const UNUSED: ReadonlySet<Step['code']> = new Set(['gap', 'gapFree', 'gapDoubt', 'free'] as const)

type RowCounts = Pick<SortedDocuments, 'rows' | 'emptyRows'>

/**
 * Returns true if the document list is consistent with a query that returned `count` rows. Empty rows of the list may
 * or may not come from the query.
 */
export function hasRows({ rows, emptyRows = 0 }: RowCounts, count: number): boolean {
  return rows - emptyRows <= count && count <= rows
}

export function checkList(draft: Draft, documents: SortedDocuments): void {
  const { rows, readMs, removed, leftOut, totals } = documents
  const value = draft.answerTo('rows')
  if (value !== undefined && !(/^\d+$/.test(value) && hasRows(documents, Number(value)))) {
    draft.refusals.push({ code: 'cut', value, count: rows })
    if (totals !== undefined && rows > Number(value))
      draft.refusals.push({ code: 'totals', value: totals.label, count: totals.line })
  }
  if (documents.isInvoices) draft.notes.push({ code: 'invoicesOnly' })
  if (rows === 0) draft.notes.push({ code: 'noRows' })
  if (removed !== undefined) draft.notes.push({ code: 'removed', count: removed })
  if (leftOut !== undefined) draft.notes.push({ code: 'unselected', count: leftOut })
  if (readMs < draft.incidentMs) draft.refusals.push({ code: 'madeBefore', atMs: draft.incidentMs })
}

/**
 * Asks a person to confirm the numbers that the plan treats as unused, if the document list may be truncated. Such a
 * list proves that a number is used, but never that a number is unused. Call this after all steps are planned.
 */
export function checkAbsences(draft: Draft): void {
  if (!draft.mayBeCut || draft.refusals.length > 0) return
  const about = draft.steps
    .filter(({ code }) => UNUSED.has(code))
    .map((step) => ({ ...(step.value && single(step.value)), ...step, code: 'numbers' as const }))
  if (about.length > 0 && !draft.ask({ code: 'absent', about })) draft.refusals.push({ code: 'uncounted' })
}

/**
 * Works out why numbers that a counter has used are absent from the document list: their documents are archived, or no
 * longer exist.
 *
 * Returns undefined if the list was read from invoice files and some invoices are missing. The files can then prove
 * that a number is used, but not that it is unused. The files are still accepted, because the user cannot produce them
 * again like the output of a query. It also returns undefined for a counter outside the part that the user wants
 * compared.
 *
 * @param listed the counters of the same sequence that have documents in the list
 */
export function coverageOf(
  draft: Draft,
  view: CounterView,
  listed: readonly CounterView[],
): Coverage | undefined {
  const { facts, values, digits } = view
  const { since = '', sequences, isInvoices } = draft.facts.documents!
  if (facts.scope.period !== '' && facts.scope.period < since) return { from: END, to: END, gone: [] }
  const range = draft.ranges.get(keyOf(facts))
  if (range === undefined && draft.ranges.has(keyOf(facts))) return undefined
  const { from = '', to = END } = range ?? sequences.get(facts.name)!
  const inUse = [...view.faults('lost'), ...view.notInList(view.rows)]
  const explained = [
    ...view.lacked.filter(({ isLoss }) => isLoss),
    ...facts.gaps.filter(({ kind, filing }) => kind === 'declared' && filing?.state !== 'used'),
  ]
  const absent = clipped(without(inUse, explained, digits), { from, to })
  const named = overlap(absent, namedAsGone(draft, view), digits)
  const rest = without(absent, named, digits)
  const smallest = endsOf(view.pile)?.from ?? values[0] ?? END
  // Numbers below the document list's smallest one may normally belong to archived documents. This does not apply if
  // the user has chosen the number at which the comparison begins.
  const isBeginningChosen = range !== undefined && (from !== '' || draft.answerTo('range') === 'yes')
  const oldest = isBeginningChosen ? [] : rest.filter((one) => one.to < smallest)
  const endsEarly = values.length === 0 || (to === END && values.at(-1)! < (view.answered ?? ''))
  if (isInvoices && (endsEarly || rest.length > oldest.length || draft.answerTo('complete') === 'no')) {
    draft.open.push(...view.summary('noInvoice', rest.slice(oldest.length)))
    const result = draft.resultOf(facts)
    result.count = Math.max(result.count, result.recorded)
    return undefined
  }
  // True if the document list has no document of this counter, although the counter used numbers after the backup from
  // which the cluster was restored. Archiving cannot explain the absence of such recent documents.
  const isRecent =
    values.length === 0 &&
    overlap(oldest, usedInLostTime(view), digits).length > 0 &&
    !isOldPeriod(view, listed)
  const isArchived = oldest.length > 0 && !isRecent && areArchived(draft, view, oldest, listed)
  const gone = isArchived ? rest.slice(oldest.length) : rest
  if (gone.length > 0) checkGone(draft, view, gone)
  return { from: isArchived ? smallest : from, to, gone: [...named, ...gone] }
}

function checkGone(draft: Draft, view: CounterView, gone: readonly Range[]): void {
  const { about, lacked, digits } = view
  const stored = without(gone, lacked, digits)
  const committed = view.usesTable ? stored : overlap(stored, usedInLostTime(view), digits)
  const cause = causeOf(view, gone)
  if (!mayBeGone(view)) draft.refusals.push(cause)
  else if (committed.length > 0) {
    // Refuse the document list, because it lacks numbers that a database has committed. A "yes" is given too easily, so
    // the user can override this refusal only by typing those numbers.
    draft.firmRefusals.push(
      cause.code === 'lacksDatabase' ? cause : view.summary('lacksCommitted', committed)[0]!,
    )
    draft.put({ code: 'goneNumbers', id: draft.idOf('gone', about), ...about, isOptional: true }, 'number')
  } else if (draft.ask({ code: 'gone', about: view.lines('numbers', gone) }) !== true)
    draft.refusals.push(cause)
}

/**
 * Returns true if numbers that are absent from the document list may become gaps. That is false while two copies of the
 * database are in use, because the documents may be in the other copy. It is also false for a fast sequence, whose
 * unused numbers are not tracked as gaps.
 */
function mayBeGone({ facts, lacked }: CounterView): boolean {
  return facts.spec.kind === 'gapless' && lacked.every(({ of }) => of.twinMs === undefined)
}

/**
 * Returns the numbers that were used after the backup from which the cluster was restored. These are the rows of
 * `tranca_numbers` above the counter's last number. While the correction after the restore is unfinished, the result
 * also has the numbers that an earlier run of the correction has marked as used.
 */
function usedInLostTime({ facts: { last = '', gaps }, rows, isRecovering }: CounterView): Range[] {
  return [
    ...rows.filter(({ to }) => to > last),
    ...gaps.filter(({ kind, filing }) => isRecovering && kind === 'lost' && filing?.owner === REPAIR_OWNER),
  ]
}

function namedAsGone(draft: Draft, view: CounterView): Range[] {
  const { spec } = view.facts
  const answer = draft.answerTo(draft.idOf('gone', view.about))
  if (answer === undefined || !mayBeGone(view)) return []
  return answer.split(',').flatMap((part) => {
    const ends = part.split('..').map((text) => valueIn(text.trim(), spec, [spec.prefix]))
    const [from, to] = [ends[0], ends.at(-1)]
    if (ends.length <= 2 && from !== undefined && to !== undefined && from <= to) return [{ from, to }]
    draft.refusals.push({ code: 'badAnswer', value: part })
    return []
  })
}

function isOpen({ facts: { isHeld, claim, doubts }, unknown }: CounterView): boolean {
  return isHeld || claim !== undefined || doubts.length + unknown.length > 0
}

function isOldPeriod({ about }: CounterView, listed: readonly CounterView[]): boolean {
  const { company, branch, period } = about.scope
  const periods = listed
    .map((one) => one.about.scope)
    .filter((one) => one.company === company && one.branch === branch)
  return periods.length > 0 && periods.every((one) => one.period > period)
}

/**
 * Returns true if the counter's oldest numbers, which are absent from the document list, count as archived. Archiving
 * is common, so a person is asked only if there is a sign of another cause, such as a data loss, or if an unresolved
 * problem depends on the answer.
 */
function areArchived(
  draft: Draft,
  view: CounterView,
  oldest: readonly Range[],
  listed: readonly CounterView[],
): boolean {
  const { facts, values, lacked } = view
  const isOld = isOldPeriod(view, listed)
  const isWhole = values.length === 0 && !isOld
  const result = draft.resultOf(facts)
  const isSuspect =
    (isWhole && (isOpen(view) || result.recorded > 0 || listed.length === 0)) ||
    (view.mayHaveLost && !isOld) ||
    view.absentDatabase !== undefined ||
    oldest.at(-1)!.to > (facts.last ?? '') ||
    lacked.some(({ from }) => from < (values[0] ?? END))
  const question = { code: 'archived', about: view.summary('numbers', oldest) } as const
  // Ask the user whether the oldest documents are archived if their absence is suspect, or if an earlier comparison
  // stored more differences than the current one finds. The extra differences may be lost documents among the oldest
  // numbers.
  const answer = isSuspect || result.recorded > result.count ? draft.ask(question) : true
  if (answer === undefined && isSuspect) draft.refusals.push(causeOf(view, oldest))
  if (answer === undefined) result.count += view.count(oldest)
  if (answer === true) draft.notes.push(...view.summary(isWhole ? 'notCompared' : 'leftOut', oldest))
  return answer !== false
}

export function causeOf(view: CounterView, absent: readonly Range[]): Refusal {
  const { values, lacked, digits } = view
  const line = (code: Refusal['code']) => view.summary(code, absent)[0]!
  const database = view.absentDatabase ?? lacked.find(({ of }) => of.twinMs !== undefined)?.of.database
  if (database !== undefined) return { ...line('lacksDatabase'), database }
  if (view.mayHaveLost) return line('lostToo')
  if (values.length === 0) return line('lacksCounter')
  return line(joined(absent, digits)[0]!.from > values.at(-1)! ? 'lacksNewest' : 'lacksNumbers')
}
