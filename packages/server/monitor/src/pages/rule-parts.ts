import { type RuleText, ruleTextOf } from '../server/rule-text.ts'
import { useMonitor } from './context.ts'
import { useProducts } from './products.ts'
import type { Rule } from './rule-difference.ts'

/** The parts of a rule in the words of the page. */
export function useRuleText(): (rule: Rule) => RuleText {
  const { texts, format } = useMonitor()
  const products = useProducts()
  return (rule) =>
    ruleTextOf(rule, products.find(({ product }) => product === rule.product)?.name ?? '', { texts, format })
}
