import type { Gap, Range } from '@tranca/client/internal'
import { ALL, clipped, overlap, without } from '@tranca/client/internal'
import type { GapReasonCode } from '@tranca/protocol/internal'
import type { Coverage } from './check-list.ts'
import type { CounterView } from './counter-view.ts'
import type { Draft } from './draft.ts'
import { keyOf } from './names.ts'
import type { Move } from './plan-last.ts'
import { freeToDeclare, wronglyUsed } from './plan-states.ts'
import type { Step } from './types.ts'
import { reportUnresolved } from './unresolved.ts'

// This file plans the steps for the numbers that are in a gap record, or that get one when the plan moves their counter.
// A document or a row in `tranca_numbers` proves that such a number is used. Only a complete document list proves that
// it is unused, and it then becomes a gap to declare.

/** The reason of the jump with which a counter passes a number that a client reports as committed after a restore. */
const CLAIMED: GapReasonCode = 'committedByClient'

/**
 * Returns the numbers that are on documents and in gap records that can still be marked as used. Reports the documents
 * in all other gap records as unresolved.
 */
export function findInGaps(draft: Draft, view: CounterView): Range[] {
  const { facts, digits } = view
  const notOurs = view.faults('neverIssued').filter(({ to }) => to <= (facts.last ?? ''))
  const all = [...view.faults('inGap'), ...notOurs]
  const used = all.length === 0 ? [] : overlap(view.onDocuments(facts.gaps.filter(isOpen)), all, digits)
  reportUnresolved(draft, view, 'declared', without(view.faults('inGap'), used, digits))
  reportUnresolved(draft, view, 'notOurs', without(notOurs, used, digits))
  return used
}

/** Returns the steps that mark numbers as used, and then those that make gaps to declare. */
export function planGaps(
  draft: Draft,
  view: CounterView,
  { move, coverage, inGaps }: { move: Move; coverage: Coverage | undefined; inGaps: readonly Range[] },
): Step[] {
  const { facts, digits, rows } = view
  // A person has declared these numbers as unused, and documents have them. The list must be current before they count
  // as used again, because a list from before a database's loss would still show the lost documents.
  const declared = overlap(
    inGaps,
    facts.gaps.filter(({ kind }) => kind === 'declared'),
    digits,
  )
  if (declared.length > 0 && coverage !== undefined) draft.relyOnList(view.lines('onDocument', declared))
  if (move.staysHeld || facts.spec.kind === 'fast') return view.lines('used', inGaps)
  const unknown = without(
    [...view.unknown, ...skippedBy(draft, view, move), ...wronglyUsed(view)],
    view.faults('voided'),
    digits,
  )
  const jumps = facts.gaps.filter(({ kind, filing }) => kind === 'jump' && filing === undefined)
  const open = [
    ...unknown,
    ...jumps.filter(({ reason }) => facts.file || reason === CLAIMED),
    ...move.skipped,
  ]
  // A row in `tranca_numbers` shows only that the ERP has stored an invoice, and not that the tax authority has it.
  const disproved = [...(coverage?.gone ?? []), ...view.numbersWith(({ finding }) => finding !== undefined)]
  const inTables = without(overlap(open, rows, digits), disproved, digits)
  const found = without([...view.onDocuments(open), ...inTables], view.faults('inGap'), digits)
  const used = [...found, ...inGaps]
  const rest = without(unknown, used, digits)
  const unused = clipped(rest, coverage ?? ALL)
  const steps = view.lines('used', used)
  if (draft.facts.documents?.isInvoices || draft.ranges.has(keyOf(facts)))
    draft.open.push(...view.summary('unknownUse', without(rest, unused, digits)))
  if (coverage === undefined || draft.answerTo('complete') === 'no') {
    draft.open.push(...view.summary('unknownUse', unused))
    return steps
  }
  if (unused.length > 0) draft.relyOnList(view.lines('noDocument', unused))
  // The numbers of an earlier jump are gaps already, so the plan can go on without an answer about them.
  const taken = [...used, ...rows, ...view.faults('voided')]
  const undecided = clipped(without(listedJumps(view, jumps), taken, digits), coverage)
  // The ERP has stored these invoices, and the tax authority may still authorize them.
  const unanswered = view.numbersWith(({ finding }) => finding === 'unanswered')
  draft.open.push(...view.summary('unknownUse', overlap(undecided, unanswered, digits)))
  const jumped = without(undecided, unanswered, digits)
  const isJumpUnused =
    jumped.length > 0 &&
    draft.ask({ code: 'complete', about: view.lines('noDocument', jumped), isOptional: true })
  const gaps = without([...unused, ...(isJumpUnused ? jumped : [])], coverage.gone, digits)
  return [...steps, ...view.lines('gap', gaps)]
}

/**
 * Returns the numbers that become gaps when the plan moves the counter: those that it skips, and the smaller free
 * numbers that have no step of their own.
 */
function skippedBy(draft: Draft, view: CounterView, { skipped }: Move): readonly Range[] {
  const { facts, digits, isListed } = view
  if (facts.isHeld || skipped.length === 0) return skipped
  if (!isListed) return []
  const free = facts.runs.filter(({ state }) => state === 'free')
  return [...skipped, ...without(free, [...view.faults('free'), ...freeToDeclare(draft, view)], digits)]
}

/**
 * Returns those of the undecided `jumps` that a complete document list makes gaps to declare. If nobody has said whether the
 * sequence needs declarations, they are those that the list reaches into. The records into which one jump was split have the same session and date.
 */
function listedJumps(view: CounterView, jumps: readonly Gap[]): Gap[] {
  if (jumps.length === 0 || view.facts.mustFile === false) return []
  if (view.facts.mustFile) return [...jumps]
  const jumpOf = ({ session, wallMs }: Gap) => `${session} ${wallMs}`
  const listed = new Set(view.facts.gaps.filter((gap) => view.inList([gap]).length > 0).map(jumpOf))
  return jumps.filter((gap) => listed.has(jumpOf(gap)))
}

/**
 * Returns true if the gap record can still be marked as used: it was never filed with the tax authority, or its filing
 * was rejected or reopened. Gaps of unauthorized numbers are excluded.
 */
function isOpen({ kind, filing }: Gap): boolean {
  return kind !== 'unauthorized' && [undefined, 'rejected', 'reopened'].includes(filing?.state)
}
