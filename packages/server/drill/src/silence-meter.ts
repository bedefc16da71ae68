/** A period in which requests were open and none of them was answered. */
export interface SilentPeriod {
  readonly fromMs: number
  readonly lengthMs: number
  /** The number of requests that were open at the end of the period. */
  readonly waiting: number
}

/**
 * Measures the time without answers. A period begins with an answer, or with the first request after a time without
 * requests. So a client that asks rarely does not see a silence.
 */
export class SilenceMeter {
  #open = 0
  #sinceMs = 0

  called(atMs: number): void {
    if (this.#open++ === 0) this.#sinceMs = atMs
  }

  /** Ends one request, and returns the period up to now. The period goes on if the request had no answer. */
  ended(atMs: number, isAnswered: boolean): SilentPeriod {
    const period = { fromMs: this.#sinceMs, lengthMs: atMs - this.#sinceMs, waiting: this.#open-- }
    if (isAnswered) this.#sinceMs = atMs
    return period
  }

  /** The length of the current period, or 0 if no request is open. */
  silentMs(nowMs: number): number {
    return this.#open === 0 ? 0 : nowMs - this.#sinceMs
  }
}
