import type { Clock } from './clock.ts'

/** The longest time for which a call that waits leaves its {@link Countdown} unread. */
export const READ_MS = 500
/** A longer time between two readings of a {@link Countdown} means that this process was stalled. */
export const STALL_MS = 2 * READ_MS

/**
 * Counts down the time for which the cluster may stay silent. The time in which this process is stalled does not count,
 * because the cluster's answer may have arrived meanwhile and still be unread in the socket.
 */
export class Countdown {
  readonly #clock: Clock
  #leftMs: number
  #readAtMs: number

  constructor(clock: Clock, durationMs: number) {
    this.#clock = clock
    this.#leftMs = durationMs
    this.#readAtMs = clock.now()
  }

  /** Returns the time that remains, or 0. */
  leftMs(): number {
    const nowMs = this.#clock.now()
    const passedMs = nowMs - this.#readAtMs
    this.#readAtMs = nowMs
    if (passedMs <= STALL_MS) this.#leftMs -= passedMs
    return Math.max(0, this.#leftMs)
  }
}
