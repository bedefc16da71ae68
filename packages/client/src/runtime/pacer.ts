import type { Clock } from './clock.ts'

/** The number of actions that the rate limiter lets start at once, before further actions have to wait for a turn. */
const burstSize = 16

/**
 * A rate limiter that spreads out work which all sessions of a process would otherwise start at once. Sessions that
 * share a clock object are treated as one process.
 */
export class Pacer {
  readonly #intervalMs: number
  readonly #lastTurnMs = new WeakMap<Clock, number>()

  constructor(intervalMs: number) {
    this.#intervalMs = intervalMs
  }

  /**
   * Reserves the next free time slot of the rate limiter. Returns the milliseconds until that slot, at most
   * `waitMaxMs`.
   */
  reserve(clock: Clock, waitMaxMs: number): number {
    const nowMs = clock.now()
    const earliestMs = nowMs - burstSize * this.#intervalMs
    const lastMs = Math.max(earliestMs, this.#lastTurnMs.get(clock) ?? earliestMs)
    const turnMs = Math.min(lastMs + this.#intervalMs, nowMs + waitMaxMs)
    this.#lastTurnMs.set(clock, turnMs)
    return Math.max(0, turnMs - nowMs)
  }
}
