import type { Clock } from './clock.ts'

/** So many need not wait. */
const burstSize = 16

/** Spreads work that all sessions of a process would begin at once. It knows these sessions by the clock that they share. */
export class Pacer {
  readonly #intervalMs: number
  readonly #lastTurnMs = new WeakMap<Clock, number>()

  constructor(intervalMs: number) {
    this.#intervalMs = intervalMs
  }

  /** Reserves the next turn, and returns the wait for it. */
  reserve(clock: Clock, waitMaxMs: number): number {
    const nowMs = clock.now()
    const earliestMs = nowMs - burstSize * this.#intervalMs
    const lastMs = Math.max(earliestMs, this.#lastTurnMs.get(clock) ?? earliestMs)
    const turnMs = Math.min(lastMs + this.#intervalMs, nowMs + waitMaxMs)
    this.#lastTurnMs.set(clock, turnMs)
    return Math.max(0, turnMs - nowMs)
  }
}
