/** How many consecutive numbers share one block of bits. A block of 30 bits is stored as a small integer. */
const BLOCK_SIZE = 30
/**
 * The most blocks of bits that `RepeatFinder` keeps, over all counters. That is enough to track 30 million consecutive
 * document numbers.
 */
const BLOCKS_MAX = 1_000_000
const COUNTERS_MAX = 20_000

/** Finds out, in bounded memory, which counters have the same number on two rows of a table. */
export class RepeatFinder {
  /**
   * The document numbers seen so far for each counter, as a bit set that is stored in blocks. Null means that the
   * counter has repeated a number, or is no longer tracked because the memory limit was reached.
   */
  readonly #seen = new Map<string, Map<number, number> | null>()
  #blockCount = 0

  add(counter: string, number: number): void {
    if (!this.#seen.has(counter) && this.#seen.size < COUNTERS_MAX) this.#seen.set(counter, new Map())
    const blocks = this.#seen.get(counter)
    if (!blocks) return
    const at = Math.floor(number / BLOCK_SIZE)
    const bit = 1 << (number % BLOCK_SIZE)
    const block = blocks.get(at) ?? 0
    if (block === 0) this.#blockCount += 1
    if ((block & bit) !== 0 || this.#blockCount > BLOCKS_MAX) this.#seen.set(counter, null)
    else blocks.set(at, block | bit)
  }

  /** Returns false only if every row of the counter is known to have its own number. */
  mayRepeat(counter: string): boolean {
    return !this.#seen.get(counter)
  }
}
