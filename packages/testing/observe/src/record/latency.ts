import { Histogram } from '@tranca/drill/internal/histogram'
import type { Call } from './history.ts'
import { kindOf } from './operation.ts'

/** Times in milliseconds. */
export interface Latency {
  readonly kind: string
  readonly count: number
  readonly refused: number
  readonly p50Ms: number
  readonly p99Ms: number
  readonly maxMs: number
}

/** The percentile `share` (0..1) of the sorted values; NaN if there are none. */
export function quantile(sorted: ArrayLike<number>, share: number): number {
  if (sorted.length === 0) return Number.NaN
  const rank = Math.max(1, Math.ceil(share * sorted.length))
  return sorted[Math.min(rank, sorted.length) - 1] as number
}

/**
 * The time from call to answer, for each kind and for all kinds that do not wait for other users. Refusals count too.
 */
export function latencies(calls: readonly Call[]): Latency[] {
  const byKind = new Map<string, { times: Histogram; refused: number }>()
  for (const call of calls) {
    if (call.outcome.status !== 'ok' && call.outcome.status !== 'refused') continue
    const kind = kindOf(call.request)
    const entry = byKind.getOrInsertComputed(kind, () => ({ times: new Histogram(), refused: 0 }))
    entry.times.record(call.returnMs - call.callMs)
    if (call.outcome.status === 'refused') entry.refused++
  }
  return [...byKind]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([kind, { times, refused }]) => {
      const { count, p50Ms, p99Ms, maxMs } = times.quantiles()
      return { kind, count, refused, p50Ms, p99Ms, maxMs }
    })
}
