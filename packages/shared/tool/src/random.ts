/**
 * A generator of pseudo-random numbers (sfc32). A seed gives the same numbers on every machine. Do not use it for
 * secrets.
 */
export class Random {
  #a: number
  #b: number
  #c: number
  #count = 1

  constructor(seed: number) {
    this.#a = seed >>> 0
    this.#b = Math.floor(seed / 0x1_0000_0000) >>> 0
    this.#c = 0x9e37_79b9
    for (let i = 0; i < 12; i++) this.#next()
  }

  /** Returns a number that is at least 0 and less than 1. */
  fraction(): number {
    return this.#next() / 0x1_0000_0000
  }

  /** An integer in 0..n-1. */
  below(n: number): number {
    return Math.floor(this.fraction() * n)
  }

  between(from: number, to: number): number {
    return from + this.fraction() * (to - from)
  }

  /** An integer in from..to, both included. */
  integer(from: number, to: number): number {
    return from + this.below(to - from + 1)
  }

  chance(probability: number): boolean {
    return this.fraction() < probability
  }

  pick<T>(list: readonly T[]): T {
    if (list.length === 0) throw new RangeError('nothing to pick from')
    return list[this.below(list.length)]!
  }

  /** Some of the items, each at most once, in random order. */
  sample<T>(items: readonly T[], count: number): T[] {
    const left = [...items]
    const taken: T[] = []
    while (taken.length < count && left.length > 0) taken.push(...left.splice(this.below(left.length), 1))
    return taken
  }

  /** Picks a key of the map, with a probability in proportion to its weight. */
  weighted(weights: ReadonlyMap<string, number>): string {
    let total = 0
    for (const weight of weights.values()) total += weight
    let point = this.fraction() * total
    let last = ''
    for (const [name, weight] of weights) {
      last = name
      point -= weight
      if (point < 0) break
    }
    return last
  }

  /** Returns a random time until the next event, for independent events that are `mean` apart on average. */
  exponential(mean: number): number {
    return -Math.log(1 - this.fraction()) * mean
  }

  bytes(count: number): Uint8Array {
    return Uint8Array.from({ length: count }, () => this.below(256))
  }

  /** Returns an independent generator, so that the draws of one part of a program do not change those of another. */
  fork(): Random {
    return new Random(this.#next() * 0x10_0000 + (this.#next() & 0xf_ffff))
  }

  #next(): number {
    const sum = (this.#a + this.#b + this.#count++) | 0
    this.#a = this.#b ^ (this.#b >>> 9)
    this.#b = (this.#c + (this.#c << 3)) | 0
    this.#c = ((this.#c << 21) | (this.#c >>> 11)) + sum
    this.#c |= 0
    return sum >>> 0
  }
}

/**
 * Returns the seed of a random test: `TRANCA_SEED`, or else 1, so that each run gives the same result. `npm run hunt`
 * repeats the files that call this function with new seeds.
 */
export function testSeed(given: string | undefined = process.env.TRANCA_SEED): number {
  if (given === undefined || given === '') return 1
  if (/^-?\d{1,10}$/.test(given)) return Number(given)
  throw new RangeError(`TRANCA_SEED=${given}: expected a whole number of at most 10 digits`)
}

/**
 * Returns consecutive seeds, from `testSeed()` on. `TRANCA_SEEDS` replaces the count, or names a range such as
 * `1..500`.
 */
export function testSeeds(count: number, given: string | undefined = process.env.TRANCA_SEEDS): number[] {
  const [, from, last] = /^(?:(\d{1,10})\.\.)?(\d{1,10})$/.exec(given || String(count)) ?? []
  const first = from === undefined ? testSeed() : Number(from)
  const length = from === undefined ? Number(last) : Number(last) - first + 1
  if (length >= 1 && length <= 1_000_000) return Array.from({ length }, (_, at) => first + at)
  throw new RangeError(
    `TRANCA_SEEDS=${given}: expected a count, or a range such as 1..500, of 1 to 1,000,000 seeds`,
  )
}
