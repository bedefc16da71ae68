/** Requests that became due at the same moment. */
export interface Batch {
  readonly dueMs: number
  count: number
}

/**
 * The requests that are due at the wanted rate, and were not sent yet. As in wrk2, requests become due whether or not
 * the cluster answers, so the delay of a request includes the time for which it could not be sent.
 */
export class Schedule {
  readonly #batches: Batch[] = []
  #untilMs: number
  /** The fraction of a request that was left over by the last call of `advance`. */
  #fraction = 0

  constructor(startMs: number) {
    this.#untilMs = startMs
  }

  get isEmpty(): boolean {
    return this.#batches.length === 0
  }

  /** Adds the requests for the time since the last call. They are due at `nowMs`, so a late timer adds no delay. */
  advance(nowMs: number, rate: number): void {
    const due = this.#fraction + ((nowMs - this.#untilMs) * rate) / 1_000
    const count = Math.floor(due)
    this.#untilMs = nowMs
    this.#fraction = due - count
    if (count > 0) this.#batches.push({ dueMs: nowMs, count })
  }

  /** Removes the oldest request, and returns the time at which it was due. */
  take(): number | undefined {
    const batch = this.#batches[0]
    if (batch !== undefined && --batch.count === 0) this.#batches.shift()
    return batch?.dueMs
  }

  /** Removes and returns the requests that were due before `beforeMs`. */
  drop(beforeMs: number): Batch[] {
    const kept = this.#batches.findIndex(({ dueMs }) => dueMs >= beforeMs)
    return this.#batches.splice(0, kept < 0 ? this.#batches.length : kept)
  }
}
