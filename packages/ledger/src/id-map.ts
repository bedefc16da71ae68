const CAPACITY_MIN = 8
/** Values come and go with every request, so their memory is counted in blocks of so many. */
export const BLOCK_SIZE = 64

/**
 * Values by their `id`, with open addressing over one array. The ids are scattered over the array, because
 * they often come as one long run, and a new entry would have to search for its end. A Map would also work.
 * But a Map with a single entry that comes and goes rebuilds its table every few requests, and leaves the old
 * tables to the garbage collector.
 */
export class IdMap<V extends { readonly id: number }> {
  size = 0
  #slots: (V | undefined)[] = []
  readonly #onBlock: ((sign: 1 | -1) => void) | undefined

  /** @param onBlock hears when a block of values has become full, or is no longer full */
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

  /** The id must be new. */
  add(value: V): void {
    if (this.size * 2 >= this.#slots.length) this.#grow()
    this.size += 1
    if (this.size % BLOCK_SIZE === 0) this.#onBlock?.(1)
    this.#place(value)
  }

  /** @returns what was there */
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
    // Values behind the hole move up if it lies between their own place and where they stand.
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

  /** In no meaningful order. */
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

/** Fibonacci hashing (Knuth, The Art of Computer Programming 6.4); the high bits come down, where the mask looks. */
function scattered(id: number): number {
  const product = Math.imul(id, 0x9e3779b1)
  return product ^ (product >>> 15)
}
