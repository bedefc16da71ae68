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
    // The rows of a sequence that a restore has lost are not kept, so any of them may have the unknown status.
    if (code === 'expect') return true
    // Every state counts for a counter's last number, so the steps that move a counter need no status.
    const isDoubt = code === 'confirm' || code === 'free' || code === 'gapDoubt'
    const range = isDoubt ? single(value!) : from && to && { from, to }
    const pile = name && scope && piles.get(keyOf({ name, scope }))
    return Boolean(range && pile && hasGuessedState(pile, range))
  }
  return {
    endsWithCounters:
      views.length > 0 &&
      views.every(({ pile, compared, facts }) => endsWithCounters([{ ...pile, ...compared }], facts.spec)),
    // A refused plan has no steps yet, but its questions would offer numbers that rest on the guess.
    changesNumbers: changes.length + plan.refusals.length > 0,
    changesGuessedState: changes.some(hasGuess),
  }
}
