import type { Clock } from '../environment/clock.ts'
import { limits } from '../limits.ts'

/**
 * Wraps a walk over all namespaces. While it is quick, each call makes it. A slow one is followed by a rest, in which its last
 * result is given, so that it takes only a small share of the member's time.
 */
export function rested<T>(clock: Pick<Clock, 'nowMs'>, walk: () => T): () => T {
  let last: { readonly value: T; readonly tookMs: number; readonly untilMs: number } | undefined
  return () => {
    const beganMs = clock.nowMs()
    if (last !== undefined && beganMs < last.untilMs) return last.value
    const value = walk()
    const endMs = clock.nowMs()
    const tookMs = endMs - beganMs
    // The process may have stood still once. What is really slow is slow twice.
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
