const CAPACITY_MIN = 8
/**
 * The number of stored answers whose memory is counted as one block. Answers are added and deleted with every request,
 * so they are not counted one by one.
 */
export const BLOCK_SIZE = 64

/**
 * A hash map of values by their `id`, with open addressing in one array. The ids are hashed, because they are often
 * consecutive, and a new entry would then have to probe to the end of a long run of used slots. A Map would also work.
 * But a Map in which a single entry is added and deleted repeatedly rebuilds its table every few requests, which
 * creates garbage.
 */
export class IdMap<V extends { readonly id: number }> {
  size = 0
  #slots: (V | undefined)[] = []
  readonly #onBlock: ((sign: 1 | -1) => void) | undefined

  /**
   * @param onBlock is called with 1 when the size of the map grows to a multiple of `BLOCK_SIZE`, and with -1 when the
   *   size drops below such a multiple
   */
  constructor(onBlock?: (sign: 1 | -1) => void) {
    this.#onBlock = onBlock
  }

  get(id: number): V | undefined {
    const slots = this.#slots
    if (this.size === 0) return undefined
    const mask = slots.length - 1
    for (let at = scattered(id) & mask; ; at = (at + 1) & mask) {
      const value = slots[at]
      if (value === undefined || value.id === id) return value
    }
  }

  has(id: number): boolean {
    return this.get(id) !== undefined
  }

  /** Adds a value. The map must not already contain its id. */
  add(value: V): void {
    if (this.size * 2 >= this.#slots.length) this.#grow()
    this.size += 1
    if (this.size % BLOCK_SIZE === 0) this.#onBlock?.(1)
    this.#place(value)
  }

  /** Deletes the value with this id, and returns it. Returns undefined if there is none. */
  delete(id: number): V | undefined {
    const slots = this.#slots
    if (this.size === 0) return undefined
    const mask = slots.length - 1
    let at = scattered(id) & mask
    while (slots[at] !== undefined && slots[at]!.id !== id) at = (at + 1) & mask
    const found = slots[at]
    if (found === undefined) return undefined
    if (this.size % BLOCK_SIZE === 0) this.#onBlock?.(-1)
    this.size -= 1
    // Close the empty slot, so that lookups still find the values after it. A value moves into the empty slot if that
    // slot lies between the value's home slot and its current slot.
    let hole = at
    for (let next = (at + 1) & mask; slots[next] !== undefined; next = (next + 1) & mask) {
      const home = scattered(slots[next]!.id) & mask
      if (((next - home) & mask) < ((next - hole) & mask)) continue
      slots[hole] = slots[next]
      hole = next
    }
    slots[hole] = undefined
    if (this.size === 0 && slots.length > CAPACITY_MIN) this.#slots = []
    return found
  }

  /** Returns all values, in no meaningful order. */
  values(): V[] {
    return this.#slots.filter((value) => value !== undefined)
  }

  #grow(): void {
    const before = this.values()
    this.#slots = new Array(Math.max(CAPACITY_MIN, this.#slots.length * 2)).fill(undefined)
    for (const value of before) this.#place(value)
  }

  #place(value: V): void {
    const slots = this.#slots
    const mask = slots.length - 1
    let at = scattered(value.id) & mask
    while (slots[at] !== undefined) at = (at + 1) & mask
    slots[at] = value
  }
}

/**
 * Hashes an id with Fibonacci hashing (Knuth, The Art of Computer Programming 6.4). The high bits are mixed into the
 * low bits, which choose the slot.
 */
function scattered(id: number): number {
  const product = Math.imul(id, 0x9e3779b1)
  return product ^ (product >>> 15)
}
