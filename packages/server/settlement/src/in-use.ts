import type { SettlementFacts } from './types.ts'

/**
 * Returns the facts of the namespaces that use sequences. If no namespace does, returns all of them, because a restore
 * may have lost every sequence.
 */
export function namespacesInUse(all: SettlementFacts[]): SettlementFacts[] {
  const used = all.filter(
    ({ names, counters, databases, evidence: { hasSequences, unsettled = [] } }) =>
      hasSequences || names.length + counters.length + databases.length + unsettled.length > 0,
  )
  return used.length > 0 ? used : all
}
