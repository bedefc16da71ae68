import { limits } from '@tranca/protocol'
import type { Fault } from './compare.ts'
import { END } from './ranges.ts'
import { scopeKey } from './sorter.ts'
import type { ComparedCounter, ReconcileOptions, Requester } from './types.ts'

/** An interval of a sequence's numbers, which may cross periods. Each end is a text of the form `period/value`. */
export interface Span {
  readonly from: string
  readonly to: string
}

export interface CounterResult {
  readonly counter: ComparedCounter
  /** The counter's differences from its documents that were not repaired. */
  readonly faults: readonly Fault[]
}

interface Sum {
  readonly company: string
  readonly branch: string
  documents: number
  differences: number
  inFlight: number
  span?: Span
}

/**
 * Returns the interval of periods and numbers to which the options limit a comparison, or undefined if all are
 * compared.
 *
 * @param own the period of the only compared counter. It is used if the option `from` or `to` is set.
 */
export function spanCompared({ period, since, from, to }: ReconcileOptions, own: string): Span | undefined {
  if ((from ?? to) !== undefined) return { from: `${own}/${from ?? ''}`, to: `${own}/${to ?? END}` }
  if ((period ?? since) === undefined) return undefined
  return { from: [period ?? '', since ?? ''].sort()[1]!, to: (period ?? '') + END }
}

/**
 * Stores the result of a comparison with the ERP's documents in the cluster, summed by company and branch.
 *
 * @returns how many earlier results the cluster keeps because their differences were not compared again
 */
export async function record(
  session: Requester,
  about: {
    readonly name: string
    readonly company?: string
    readonly branch?: string
    readonly within?: Span
  },
  counters: readonly CounterResult[],
): Promise<number> {
  const sums = new Map<string, Sum>()
  for (const { counter, faults } of counters) {
    const { company, branch, period } = counter.scope
    const key = scopeKey({ company, branch, period: '' })
    const sum: Sum = sums.get(key) ?? { company, branch, documents: 0, differences: 0, inFlight: 0 }
    for (const field of ['documents', 'differences', 'inFlight'] as const) {
      sum[field] = Math.min(sum[field] + counter[field], Number.MAX_SAFE_INTEGER)
    }
    for (const fault of faults) {
      const [from, to] = [`${period}/${fault.from}`, `${period}/${fault.to}`]
      const span = sum.span ?? { from, to }
      sum.span = { from: from < span.from ? from : span.from, to: to > span.to ? to : span.to }
    }
    sums.set(key, sum)
  }
  const results = [...sums.values()]
    .sort((a, b) => b.differences - a.differences)
    .slice(0, limits.reconciliationsPerRequestMax)

  return (await session.request({ op: 'sequence.reconciled', ...about, results })).kept
}
