import type { RequestOf } from '@tranca/client'

export type Rule = RequestOf<'license.rules'>['rules'][number]

/** Returns a key that is the same for equal rules. Objects cannot be compared, because each reload makes new ones. */
const keyOf = ({ kind, product, subject: { type, value }, amount, ms }: Rule) =>
  JSON.stringify([kind, product, type, value, amount, ms])

/** The rules of one list that the other one does not have. */
export function missingIn(others: readonly Rule[], rules: readonly Rule[]): readonly Rule[] {
  const known = new Set(others.map(keyOf))
  return rules.filter((rule) => !known.has(keyOf(rule)))
}

/** Returns the rules without `removed`. If that rule is in the list twice, one copy stays. */
export function without(removed: Rule, rules: readonly Rule[]): readonly Rule[] {
  const at = rules.findIndex((rule) => keyOf(rule) === keyOf(removed))
  return at < 0 ? rules : rules.toSpliced(at, 1)
}
