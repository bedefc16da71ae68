import type { Clock } from '../environment/clock.ts'
import { limits } from '../limits.ts'

/**
 * Wraps a scan over all namespaces with an adaptive cache. While the scan is fast, every call runs it. After two slow
 * scans in a row, calls return the cached result for a while, so that scanning takes only a small share of the member's
 * time.
 */
export function cachedWhenSlow<T>(clock: Pick<Clock, 'nowMs'>, walk: () => T): () => T {
  let last: { readonly value: T; readonly tookMs: number; readonly untilMs: number } | undefined
  return () => {
    const beganMs = clock.nowMs()
    if (last !== undefined && beganMs < last.untilMs) return last.value
    const value = walk()
    const endMs = clock.nowMs()
    const tookMs = endMs - beganMs
    // Use the shorter of the last two durations, because a single slow scan may be caused by a pause of the process.
    const workMs = Math.min(tookMs, last?.tookMs ?? 0)
    const { quickMs, restFactor, restMsMax } = limits.walk
    last = {
      value,
      tookMs,
      untilMs: endMs + (workMs < quickMs ? 0 : Math.min(workMs * restFactor, restMsMax)),
    }
    return value
  }
}
