import type { Finding, FindingCode, Severity } from '../finding.ts'

/** Products, sequences or certificates that are named one by one. */
const NAMED_MAX = 10

/** A lower rank is more urgent. */
export const urgency: Readonly<Record<Severity, number>> = { bad: 0, warn: 1, info: 2, ok: 3 }

/** The worst findings, and one with the code `more` that counts the others. */
export function worst(all: readonly Finding[], more: FindingCode): Finding[] {
  const sorted = all.toSorted((one, other) => urgency[one.severity] - urgency[other.severity])
  const next = sorted[NAMED_MAX]
  if (next === undefined) return sorted
  const count = sorted.length - NAMED_MAX
  return [...sorted.slice(0, NAMED_MAX), { severity: next.severity, code: more, values: { count } }]
}
