import { limits } from './limits.ts'

/**
 * The drill's clock, which stands still while the drill's own process does not run. So no such pause counts as a
 * silence or a delay of the cluster.
 */
export class Clock {
  /** The sum of all pauses of the drill's process. */
  suspendedMs = 0
  longestSuspensionMs = 0
  readonly #startMs = performance.now()
  #readMs = this.#startMs
  // The timer keeps reading the clock, so that only a pause of the process leaves a long gap between two readings.
  readonly #timer = setInterval(() => this.now(), limits.lookMs).unref()

  /** Returns the time for which the drill has been running. */
  readonly now = (): number => {
    const nowMs = performance.now()
    const gapMs = nowMs - this.#readMs
    this.#readMs = nowMs
    if (gapMs >= limits.silenceMinMs) {
      this.suspendedMs += gapMs
      this.longestSuspensionMs = Math.max(this.longestSuspensionMs, gapMs)
    }
    return nowMs - this.#startMs - this.suspendedMs
  }

  stop(): void {
    clearInterval(this.#timer)
  }
}
