const SAMPLES = 15

/**
 * The median of the latest durations. A member's first write creates a file and takes long. In an average, that one
 * write made a good disk look slow for the next twenty.
 */
export class RecentMedian {
  readonly #samples: number[] = []
  #next = 0

  add(ms: number): void {
    this.#samples[this.#next] = ms
    this.#next = (this.#next + 1) % SAMPLES
  }

  /** Of two middle values, the smaller one. */
  get ms(): number | undefined {
    return [...this.#samples].sort((a, b) => a - b)[(this.#samples.length - 1) >> 1]
  }
}
