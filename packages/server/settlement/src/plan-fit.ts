import { endsWithCounters, hasGuessedState, type ListFit, single } from '@tranca/client/internal'
import { CounterView } from './counter-view.ts'
import { Draft } from './draft.ts'
import { keyOf } from './names.ts'
import type { Answers, SettlementFacts, SettlementPlan, Step } from './types.ts'

/**
 * The kinds of steps that a correction plan can have even if the ERP's document list and the cluster's counters do not
 * differ.
 */
const MATCHING: ReadonlySet<Step['code']> = new Set([
  'confirm',
  'free',
  'release',
  'endClaim',
  'acceptDatabase',
  'open',
] as const)

/**
 * Returns whether the ERP's document list ends at each counter's last number, and whether the correction plan made from
 * that list would change any numbers.
 */
export function fitOfPlan(facts: SettlementFacts, answers: Answers, plan: SettlementPlan): ListFit {
  const draft = new Draft(facts, answers)
  const views = facts.counters
    .map((one) => new CounterView(draft, one))
    .filter(({ values }) => values.length > 0)
  const piles = new Map(views.map(({ about, pile }) => [keyOf(about), pile]))
  const steps = plan.steps.filter(({ code }) => code !== 'record')
  const isMatch = plan.open.length === 0 && steps.every(({ code }) => MATCHING.has(code))
  const changes = isMatch ? [] : steps
  const hasGuess = ({ code, name, scope, from, to, value }: Step) => {
    // A step with the code `expect` recreates a sequence that the cluster lost in a restore. For such a sequence, the
    // invoice statuses (such as voided) are not kept when the documents are read. So assume that one of them was not
    // recognized and had to be guessed.
    if (code === 'expect') return true
    // A step's `value` is a document number. Its invoice status matters only if the step decides whether that number
    // was used. The other steps with a `value` set the counter's last number, whatever its status is.
    const isDoubt = code === 'confirm' || code === 'free' || code === 'gapDoubt'
    const range = isDoubt ? single(value!) : from && to && { from, to }
    const pile = name && scope && piles.get(keyOf({ name, scope }))
    return Boolean(range && pile && hasGuessedState(pile, range))
  }
  return {
    endsWithCounters:
      views.length > 0 &&
      views.every(({ pile, compared, facts }) => endsWithCounters([{ ...pile, ...compared }], facts.spec)),
    // A plan with refusals (reasons why it cannot run yet) counts as a change. It has no steps, but its questions to
    // the user may propose a counter's last number that comes from a misread column of a report.
    changesNumbers: changes.length + plan.refusals.length > 0,
    changesGuessedState: changes.some(hasGuess),
  }
}
