import type { RequestOf } from '@tranca/client'

export type Rule = RequestOf<'license.rules'>['rules'][number]

/** Two rules with the same key say the same. The page reads them again and again, and gets other objects each time. */
const keyOf = ({ kind, product, subject: { type, value }, amount, ms }: Rule) =>
  JSON.stringify([kind, product, type, value, amount, ms])

/** The rules of one list that the other one does not have. */
export function missingIn(others: readonly Rule[], rules: readonly Rule[]): readonly Rule[] {
  const known = new Set(others.map(keyOf))
  return rules.filter((rule) => !known.has(keyOf(rule)))
}

/** All rules but this one; one that is there twice stays once. */
export function without(removed: Rule, rules: readonly Rule[]): readonly Rule[] {
  const at = rules.findIndex((rule) => keyOf(rule) === keyOf(removed))
  return at < 0 ? rules : rules.toSpliced(at, 1)
}
