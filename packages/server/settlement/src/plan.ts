import { largest } from '@tranca/client/internal'
import { checkAbsences, checkList } from './check-list.ts'
import { CounterView } from './counter-view.ts'
import { Draft } from './draft.ts'
import { isSelected, keyOf } from './names.ts'
import { needsOf, planUnlisted, withEmptySequences } from './needs.ts'
import { planCounter } from './plan-counter.ts'
import {
  planDatabase,
  planOpening,
  planResults,
  planUnknownSequences,
  planUnsettled,
} from './plan-namespace.ts'
import { planRange } from './plan-range.ts'
import { checkSwapped } from './swapped-counters.ts'
import type { Answers, Line, Question, Refusal, SettlementFacts, SettlementPlan } from './types.ts'

/**
 * The order in which the user is asked the questions. Questions about signs of an incomplete document list come before
 * the question `complete`, which makes the plan trust the list.
 */
const ORDER: readonly Question['code'][] = [
  'range',
  'archived',
  'gone',
  'ours',
  'copied',
  'claim',
  'empty',
  'skips',
  'latest',
  'last',
  'complete',
  'absent',
  'nothingLost',
  'accepted',
  'nothingNew',
  'forget',
  'goneNumbers',
]

/**
 * Returns the plan that corrects the numbers of a namespace after an incident such as a restore. It is a pure function
 * of the facts and the user's answers.
 */
export function planSettlement(facts: SettlementFacts, answers: Answers = {}): SettlementPlan {
  const draft = new Draft(withEmptySequences(facts, answers), answers)
  if (draft.facts.documents !== undefined) checkList(draft, draft.facts.documents)
  if (draft.refusals.length === 0) planAll(draft)
  const isRefused = draft.firmRefusals.length > 0
  // A refused document list does not count as wrong while the user is being asked whether to compare only the numbers
  // that it covers (the question `range`). The list may be correct, but hold only one month.
  const isListWrong = isRefused && !draft.questions.has('range')
  const decisive = isListWrong ? 'goneNumbers' : 'range'
  const refusals = distinct(refusalsOf(draft))
  const questions = [...draft.questions.values()].filter(({ code }) => !isRefused || code === decisive)
  return {
    namespace: facts.namespace,
    refusals,
    isListWrong,
    questions: questions.sort((a, b) => ORDER.indexOf(a.code) - ORDER.indexOf(b.code)),
    steps: refusals.length > 0 ? [] : draft.steps,
    open: distinct(draft.open),
    notes: draft.notes,
    held: draft.held,
    needs: needsOf(draft),
  }
}

/**
 * Returns the most informative reasons for rejecting the document list. Firm refusals, which no "yes" can override, are
 * preferred to the others. A refusal that names a cause is preferred to `unproven`, which only means that a
 * confirmation is missing.
 */
function refusalsOf({ firmRefusals, refusals }: Draft): Refusal[] {
  if (firmRefusals.length > 0)
    return [...firmRefusals, ...refusals.filter(({ code }) => code === 'badAnswer' || code === 'lostZeros')]
  const named = refusals.filter(({ code }) => code !== 'unproven')
  return named.length > 0 ? named : refusals
}

/**
 * Returns the correction steps for only those counters that occur in the exported files of the tables `tranca_numbers`.
 */
export function planTables(facts: SettlementFacts, answers: Answers) {
  const draft = new Draft(facts, answers)
  const views = planCounters(
    draft,
    facts.counters.filter(({ file }) => file !== undefined),
  )
  const byCounter = <T extends Line>(lines: T[]) =>
    Map.groupBy(lines, ({ name, scope }) => keyOf({ name: name!, scope: scope! }))
  const steps = byCounter(draft.steps)
  const unused = byCounter(draft.open.filter(({ code }) => code === 'unknownUse'))
  return views.map(({ facts: counter, rows }) => ({
    counter,
    steps: steps.get(keyOf(counter)) ?? [],
    last: largest(counter.last, rows.at(-1)?.to, counter.claim?.value)!,
    unused: unused.get(keyOf(counter))?.[0]?.count ?? 0,
  }))
}

function planCounters(draft: Draft, counters: SettlementFacts['counters']): CounterView[] {
  const views = counters.map((one) => new CounterView(draft, one))
  planRange(draft, views)
  for (const siblings of Map.groupBy(views, ({ about }) => about.name).values()) {
    const listed = siblings.filter(({ values }) => values.length > 0)
    for (const view of siblings) planCounter(draft, view, { siblings, listed })
  }
  return views
}

function planAll(draft: Draft): void {
  const { counters, selection, databases } = draft.facts
  const views = planCounters(
    draft,
    counters.filter((one) => isSelected(one, selection)),
  )
  for (const { name, scope, isHeld, last } of counters) {
    if (isHeld && !isSelected({ name, scope }, selection))
      draft.open.push({ code: last === undefined ? 'heldNew' : 'held', name, scope })
  }
  checkSwapped(draft, views)
  planUnsettled(draft)
  planUnknownSequences(draft)
  planResults(draft)
  const byKey = new Map(views.map((view) => [keyOf(view.about), view]))
  for (const database of databases) planDatabase(draft, database, byKey)
  planUnlisted(draft)
  planOpening(draft)
  checkAbsences(draft)
}

function distinct<T>(lines: readonly T[]): T[] {
  return [...new Map(lines.map((line) => [JSON.stringify(line), line])).values()]
}
