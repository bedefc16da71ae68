import type { RequestOf } from '@tranca/client'
import type { Format } from '@tranca/web/server'
import type { Texts } from '../texts/index.ts'

type Rule = RequestOf<'license.rules'>['rules'][number]

export interface RuleText {
  readonly kind: string
  readonly product: string
  readonly subject: string
  readonly amount: string
}

/** The parts of a rule in words, for pages and exports. @param name of its product */
export function ruleTextOf(
  { kind, product, subject: { type, value }, amount, ms }: Rule,
  name: string,
  { texts: { rules: words }, format }: { readonly texts: Texts; readonly format: Format },
): RuleText {
  return {
    kind: words.kinds[kind],
    product: product === 0 ? words.every : `${product} ${name}`.trimEnd(),
    subject: type === 'all' ? words.subjects.all : `${words.subjects[type]} ${value}`,
    amount: amount !== undefined ? format.number(amount) : ms === undefined ? '' : format.duration(ms),
  }
}
