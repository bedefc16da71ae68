const SAMPLES = 15

/**
 * Tracks the median of the latest durations of disk writes. A member's first write creates a file and is slow. With an
 * average, that one write would make a good disk look slow for the next twenty writes.
 */
export class RecentMedian {
  readonly #samples: number[] = []
  #next = 0

  add(ms: number): void {
    this.#samples[this.#next] = ms
    this.#next = (this.#next + 1) % SAMPLES
  }

  /**
   * The median duration, or undefined without samples. With an even number of samples, it is the smaller middle value.
   */
  get ms(): number | undefined {
    return [...this.#samples].sort((a, b) => a - b)[(this.#samples.length - 1) >> 1]
  }
}
