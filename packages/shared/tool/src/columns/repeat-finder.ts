/** How many consecutive numbers share one block of bits. A block of 30 bits is stored as a small integer. */
const BLOCK_SIZE = 30
/** The limit on the blocks of all counters. It is enough for 30 million consecutive numbers. */
const BLOCKS_MAX = 1_000_000
const COUNTERS_MAX = 20_000

/** Finds out, in bounded memory, which counters have the same number on two rows of a table. */
export class RepeatFinder {
  /** The numbers of each counter, as blocks of bits. Null means that the counter may repeat a number. */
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
