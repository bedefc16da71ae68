import { endsWithCounters, hasGuessedState, type ListFit } from '../list-fit.ts'
import { single } from '../ranges.ts'
import { CounterView } from './counter-view.ts'
import { Draft } from './draft.ts'
import { keyOf } from './names.ts'
import type { Answers, SettlementFacts, SettlementPlan, Step } from './types.ts'

/** The steps that a plan can have although every number of the document list matches its counter. */
const MATCHING: ReadonlySet<Step['code']> = new Set([
  'confirm',
  'free',
  'release',
  'endClaim',
  'acceptDatabase',
  'open',
] as const)

/** Returns how the document list of a correction plan fits the counters, and what the plan would change because of it. */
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
    // The step `expect` recreates a sequence that a restore has lost. The statuses of its rows are not kept, so assume
    // that one of them is unknown.
    if (code === 'expect') return true
    // Only a step for a number in doubt depends on the status of its `value`. Other steps with a `value` move the
    // counter, and a number counts as the last one whatever its status is.
    const isDoubt = code === 'confirm' || code === 'free' || code === 'gapDoubt'
    const range = isDoubt ? single(value!) : from && to && { from, to }
    const pile = name && scope && piles.get(keyOf({ name, scope }))
    return Boolean(range && pile && hasGuessedState(pile, range))
  }
  return {
    endsWithCounters:
      views.length > 0 &&
      views.every(({ pile, compared, facts }) => endsWithCounters([{ ...pile, ...compared }], facts.spec)),
    // Count a refused plan as a change. It has no steps yet, but its questions may propose a last number that comes
    // from a misread column.
    changesNumbers: changes.length + plan.refusals.length > 0,
    changesGuessedState: changes.some(hasGuess),
  }
}
