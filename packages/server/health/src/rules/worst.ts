import type { Finding, FindingCode, Severity } from '../finding.ts'

/**
 * The limit on the findings that one health rule lists individually, for example about products, sequences or
 * certificates.
 */
const NAMED_MAX = 10

/** The sort rank of each severity. A lower rank is more urgent. */
export const urgency: Readonly<Record<Severity, number>> = { bad: 0, warn: 1, info: 2, ok: 3 }

/**
 * Returns the most severe findings, at most `NAMED_MAX`. If there are others, appends one finding with the code `more`
 * that gives their count.
 */
export function worst(all: readonly Finding[], more: FindingCode): Finding[] {
  const sorted = all.toSorted((one, other) => urgency[one.severity] - urgency[other.severity])
  const next = sorted[NAMED_MAX]
  if (next === undefined) return sorted
  const count = sorted.length - NAMED_MAX
  return [...sorted.slice(0, NAMED_MAX), { severity: next.severity, code: more, values: { count } }]
}
