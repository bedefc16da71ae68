/** A period in which requests were open and none of them was answered. */
export interface SilentPeriod {
  readonly fromMs: number
  readonly lengthMs: number
  /** The number of requests that were still waiting for an answer at the end of this period without answers. */
  readonly waiting: number
}

/**
 * Measures how long a client waits without getting any answer. A period begins with an answer, or with a request that
 * is sent while no other is open. So time in which the client asks nothing is not counted.
 */
export class SilenceMeter {
  #open = 0
  #sinceMs = 0

  called(atMs: number): void {
    if (this.#open++ === 0) this.#sinceMs = atMs
  }

  /**
   * Records the end of one request, and returns the current period without answers, up to `atMs`. An answer starts a
   * new period. A request that ended without an answer does not.
   */
  ended(atMs: number, isAnswered: boolean): SilentPeriod {
    const period = { fromMs: this.#sinceMs, lengthMs: atMs - this.#sinceMs, waiting: this.#open-- }
    if (isAnswered) this.#sinceMs = atMs
    return period
  }

  /** Returns how long the open requests have gone without any answer, or 0 if no request is open. */
  silentMs(nowMs: number): number {
    return this.#open === 0 ? 0 : nowMs - this.#sinceMs
  }
}
