import { clipped, END, joined, without } from '@tranca/client/internal'
import { type Coverage, causeOf, coverageOf } from './check-list.ts'
import type { CounterView } from './counter-view.ts'
import type { Draft } from './draft.ts'
import { branchKeyOf, keyOf } from './names.ts'
import { planDoubts } from './plan-doubts.ts'
import { findInGaps, planGaps } from './plan-gaps.ts'
import { type Neighbors, planLast } from './plan-last.ts'
import { freeToDeclare, planVoided, reportUnsent } from './plan-states.ts'
import type { Step } from './types.ts'
import { reportUnresolved } from './unresolved.ts'

/**
 * Adds the correction steps for one counter to the plan. The step that lets a held counter (one stopped after a
 * restore) issue numbers again comes last, so that an interrupted run leaves the counter held.
 */
export function planCounter(
  draft: Draft,
  view: CounterView,
  neighbors: Neighbors & { readonly listed: readonly CounterView[] },
): void {
  reportUnsent(draft, view)
  const inGaps = findInGaps(draft, view)
  const coverage = view.isListed ? coverageOf(draft, view, neighbors.listed) : undefined
  const move = planLast(draft, view, neighbors)
  planDoubts(draft, view, coverage)
  add(draft, view.lines('usedFree', view.faults('free')))
  add(draft, view.lines('gapFree', clipped(view.faults('missing'), coverage)))
  add(draft, view.lines('gapFree', freeToDeclare(draft, view)))
  add(draft, move.before)
  planVoided(draft, view, move)
  add(draft, planGaps(draft, view, { move, coverage, inGaps }))
  if (coverage === undefined) {
    draft.open.push(...view.summary('lost', view.lacked))
    if (view.facts.hasIdleNumbers) draft.open.push({ code: 'idle', ...view.about })
  } else {
    planMissing(draft, view, coverage, neighbors.listed)
    planDifferences(draft, view)
    if (coverage.from !== END) draft.compared.add(branchKeyOf(view.about))
  }
  add(draft, move.after)
}

function add({ steps }: Draft, more: readonly Step[]): void {
  for (const step of more) steps.push(step)
}

/** Plans the steps for confirmed numbers that have no row in the table `tranca_numbers`, or no document. */
function planMissing(
  draft: Draft,
  view: CounterView,
  coverage: Coverage,
  listed: readonly CounterView[],
): void {
  const { lacked, facts, values, digits } = view
  const { gone } = coverage
  const { documents } = draft.facts
  const found = view.inList(lacked)
  const absent = view.notInList(lacked.filter(({ isLoss }) => isLoss))
  const lost = clipped(absent, coverage)
  // These numbers have lost their rows in the ERP's table `tranca_numbers`, and lie outside the range that the document
  // list covers. Their documents normally count as archived. But if the user compares only a range, such as one month,
  // the numbers stay reported as lost.
  const outside = without(absent, lost, digits)
  const isPart = draft.ranges.has(keyOf(facts))
  if (isPart) draft.open.push(...view.summary('lost', outside))
  const end = lacked.reduce((most, { to }) => (to > most ? to : most), '')
  const later = facts.runs.filter(
    ({ state, to, atMs = 0 }) => state === 'confirmed' && to > end && atMs <= documents!.readMs,
  )
  // True if the document list is certainly newer than the data loss, because it has a document that was confirmed after
  // the loss. An older list would still show the lost documents.
  const isNewer =
    draft.incidentMs > 0 && later.some(({ to, atMs = 0 }) => atMs > draft.incidentMs && view.hasDocument(to))
  if (found.length > 0 && !isNewer) draft.relyOnList(view.lines('onDocument', found))
  const endsEarly = values.length === 0 || (later.length > 0 && values.at(-1)! <= end)
  if (lost.length > 0 && endsEarly) {
    draft.relyOnList(view.lines('noDocument', lost))
    if (listed.length > 0 && draft.answerTo('complete') !== 'yes')
      draft.refusals.push(causeOf(view, later.length > 0 ? later : lost))
  }
  add(draft, view.lines('found', isPart ? found : [...found, ...outside]))
  add(draft, view.lines('gap', joined([...lost, ...gone], digits)))
}

function planDifferences(draft: Draft, view: CounterView): void {
  const { facts, compared, about } = view
  const twice = view.faults('twice')
  // True if the duplicate numbers may exist only because the user has supplied document lists from both a database and
  // its copy. Such lists share their oldest documents, so the duplicates begin at the first number.
  const mayBeCopied =
    draft.facts.documents!.files > 1 && twice.length > 0 && twice[0]!.from === view.values[0]
  const isCopied = mayBeCopied && draft.ask({ code: 'copied', about: view.lines('numbers', twice) })
  if (isCopied === undefined) draft.refusals.push(...view.summary('overlaps', twice))
  if (isCopied === false) reportUnresolved(draft, view, 'twice', twice)
  draft.resultOf(facts).documents += compared!.documents
  const count = facts.runs.filter(
    ({ state, from }) => state === 'confirmed' && !view.hasDocument(from),
  ).length
  if (count > 0 && compared!.inFlight > 0)
    draft.notes.push({ code: 'tooNew', ...about, count: compared!.inFlight })
}
