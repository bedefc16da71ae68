import type { Numbering } from './facts.ts'
import { checkCounters, checkFailingNumbers, checkStranded } from './rules/numbers.ts'
import { checkUnexpectedNumbers } from './rules/periods.ts'

/** The health rules that evaluate each counter separately. */
export const counterRules = [checkCounters, checkFailingNumbers, checkStranded, checkUnexpectedNumbers]

export function hasFindings(counter: Numbering['counters'][number]): boolean {
  const facts = { numbering: { counters: [counter] } }
  return counterRules.some((rule) => rule(facts).length > 0)
}
