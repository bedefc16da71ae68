import { limits } from './limits.ts'
import { HttpError } from './problem.ts'

interface Counter {
  count: number
  /** The time of the first attempt, or of the one that reached the limit. */
  sinceMs: number
}

/** Counts failed attempts by key. A key that reaches its limit must pause; without further attempts it is forgotten. */
export class AttemptCounters {
  readonly #counters = new Map<string, Counter>()
  readonly #pauseMs: number
  readonly #now: () => number

  constructor(pauseMs: number, now: () => number = () => performance.now()) {
    this.#pauseMs = pauseMs
    this.#now = now
  }

  /** @throws HttpError `tooManyAttempts` while the key pauses */
  check(key: string, max: number): void {
    const counter = this.#current(key)
    if (counter === undefined || counter.count < max) return
    const remainingMs = Math.ceil(counter.sinceMs + this.#pauseMs - this.#now())
    throw new HttpError(429, 'tooManyAttempts', 'too many wrong attempts', { remainingMs })
  }

  /** @returns the attempts that are left */
  add(key: string, max: number): number {
    const counter = this.#current(key) ?? { count: 0, sinceMs: this.#now() }
    if (!this.#counters.has(key) && this.#counters.size >= limits.attemptCountersMax) this.#makeSpace()
    this.#counters.set(key, counter)
    if (++counter.count >= max) counter.sinceMs = this.#now()
    return max - counter.count
  }

  subtract(key: string): void {
    const counter = this.#counters.get(key)
    if (counter !== undefined && --counter.count === 0) this.#counters.delete(key)
  }

  reset(key: string): void {
    this.#counters.delete(key)
  }

  #current(key: string): Counter | undefined {
    const counter = this.#counters.get(key)
    return counter !== undefined && this.#now() - counter.sinceMs < this.#pauseMs ? counter : undefined
  }

  /**
   * Drops a tenth of the table: expired counters, then the lowest ones. To push out a counter of n, somebody must make n
   * attempts with nearly every other key of the table. Refusing new keys instead would let a flood lock everybody out.
   */
  #makeSpace(): void {
    const counts = [...this.#counters.keys()].map((key) => ({ key, count: this.#current(key)?.count ?? 0 }))
    counts.sort((a, b) => a.count - b.count)
    for (const { key } of counts.slice(0, Math.ceil(counts.length / 10))) this.#counters.delete(key)
  }
}

/** Limits guesses of a password or code: of one name at one address, and of one name at all addresses together. */
export class Attempts {
  readonly #counters: AttemptCounters

  constructor(now?: () => number) {
    this.#counters = new AttemptCounters(limits.attemptPauseMs, now)
  }

  /**
   * Counts an attempt before its result is known, so that simultaneous attempts count, too.
   *
   * @returns how many are left after this one
   * @throws HttpError `tooManyAttempts`
   */
  begin(name: string, address: string): number {
    const keys = keysOf(name, address)
    for (const { key, max } of keys) this.#counters.check(key, max)
    return Math.min(...keys.map(({ key, max }) => this.#counters.add(key, max)))
  }

  /** Takes back one attempt that was neither right nor wrong. */
  forget(name: string, address: string): void {
    for (const { key } of keysOf(name, address)) this.#counters.subtract(key)
  }

  succeed(name: string, address: string): void {
    for (const { key } of keysOf(name, address)) this.#counters.reset(key)
  }
}

const keysOf = (name: string, address: string) => [
  { key: JSON.stringify([name, address]), max: limits.attemptsAtAddressMax },
  { key: JSON.stringify([name]), max: limits.attemptsOfNameMax },
]
