import type { Admin } from '@tranca/client'

/** What was read, and when: the time of this server, epoch milliseconds. */
export interface Aged<T> {
  readonly value: T
  readonly atMs: number
  /** True if a newer value is long overdue, because the cluster answers slowly or not at all. */
  readonly isOutdated?: true
}

const freshMs = 1_000
/**
 * A reading rests for this many times its duration, so that it keeps the cluster busy for at most a tenth of the time.
 */
const restFactor = 10
/** How long a caller waits for a new value before it gets the last one, with its age. */
const patienceMs = 1_500
/** How long a reading may be overdue before it counts as outdated. */
const overdueMs = 10_000
/** The time after a change during which callers wait for a value that shows the change. */
const changeMs = 10_000

/** A caller that was denied a reading does not ask for it again for this time: the audit trail records each refusal. */
const deniedMs = 60_000

/** One thing that pages show, read from the cluster at most once a second for all callers that share its cache. */
export class Reading<T> {
  readonly #read: (admin: Admin) => Promise<T>
  readonly #freshMs: number
  readonly #restFactor: number
  readonly #nowMs: () => number
  readonly #denials = new WeakMap<Admin, { readonly error: unknown; readonly untilMs: number }>()
  #last: Aged<T> | undefined
  #running: Promise<Aged<T>> | undefined
  #restUntilMs = 0
  /** How long the last reading took. */
  #tookMs = 0
  /**
   * The count of changes that people have made through the pages. A reading is current if it began after the last of
   * them.
   */
  #changes = 0
  #shown = 0
  #changedMs = Number.NEGATIVE_INFINITY

  /** @param options `nowMs` is a monotonic clock. The rest between readings is `restFactor` times their duration. */
  constructor(
    read: (admin: Admin) => Promise<T>,
    options: {
      readonly freshMs?: number
      readonly restFactor?: number
      readonly nowMs?: () => number
    } = {},
  ) {
    this.#read = read
    this.#freshMs = options.freshMs ?? freshMs
    this.#restFactor = options.restFactor ?? restFactor
    this.#nowMs = options.nowMs ?? (() => performance.now())
  }

  /** What was read last. */
  get last(): Aged<T> | undefined {
    return this.#last
  }

  /** Notes that a person has changed something through a page, so that the next answer shows the change. */
  changed(): void {
    this.#changes++
    this.#changedMs = this.#nowMs()
    this.#running = undefined
  }

  /** The count of rows in the cached value, which is a list or an object of lists. */
  get rows(): number {
    const value = this.#last?.value ?? []
    const lists = Array.isArray(value) ? [value] : Object.values(value).filter(Array.isArray)
    return lists.reduce((sum, { length }) => sum + length, 0)
  }

  isDeniedTo(admin: Admin): boolean {
    const denial = this.#denials.get(admin)
    return denial !== undefined && this.#nowMs() < denial.untilMs
  }

  /** @throws what the client throws, if nothing was ever read, or if this caller may not read it */
  async get(admin: Admin): Promise<Aged<T>> {
    if (this.isDeniedTo(admin)) throw this.#denials.get(admin)!.error
    const last = this.#last
    const isWhole = this.#shown === this.#changes
    if (last !== undefined && isWhole && this.#nowMs() < this.#restUntilMs) return last
    this.#running ??= this.#run(admin)
    if (last === undefined) return this.#running
    const old = (): Aged<T> =>
      this.#nowMs() > this.#restUntilMs + overdueMs ? { ...last, isOutdated: true } : last
    const running = this.#running.catch((error: unknown) => {
      if (this.isDeniedTo(admin)) throw error
      return old()
    })
    const waitMs = isWhole ? 0 : this.#changedMs + changeMs - this.#nowMs()
    let timer: NodeJS.Timeout | undefined
    const enough = new Promise<Aged<T>>((resolve) => {
      timer = setTimeout(() => resolve(old()), Math.max(patienceMs, waitMs))
    })
    return Promise.race([running, enough]).finally(() => clearTimeout(timer))
  }

  async #run(admin: Admin): Promise<Aged<T>> {
    const changes = this.#changes
    try {
      return await this.#readNow(admin, changes)
    } catch (error) {
      if ((error as { readonly code?: unknown }).code === 'denied')
        this.#denials.set(admin, { error, untilMs: this.#nowMs() + deniedMs })
      throw error
    } finally {
      if (changes === this.#changes) this.#running = undefined
    }
  }

  async #readNow(admin: Admin, changes: number): Promise<Aged<T>> {
    const beganMs = this.#nowMs()
    const read = { value: await this.#read(admin), atMs: Date.now() }
    // A reading that began before the last change is not cached, because it may lack that change.
    if (changes < this.#changes) return read
    const endMs = this.#nowMs()
    // The shorter of the last two durations counts, because a single slow reading may only have waited for a leader.
    const workMs = Math.min(endMs - beganMs, this.#tookMs)
    this.#tookMs = endMs - beganMs
    this.#restUntilMs = endMs + Math.max(this.#freshMs, workMs * this.#restFactor)
    this.#shown = changes
    this.#last = read
    return read
  }
}

export const rowsOf = (readings: Iterable<{ readonly rows: number }>): number =>
  [...readings].reduce((sum, { rows }) => sum + rows, 0)

const membersMax = 64

/** Readings of the same kind with different parameters. */
export class ReadingFamily<T> {
  readonly #read: (admin: Admin, key: string) => Promise<T>
  readonly #options: { readonly freshMs?: number }
  readonly #members = new Map<string, Reading<T>>()

  constructor(read: (admin: Admin, key: string) => Promise<T>, options: { readonly freshMs?: number } = {}) {
    this.#read = read
    this.#options = options
  }

  changed(): void {
    for (const reading of this.#members.values()) reading.changed()
  }

  get rows(): number {
    return rowsOf(this.#members.values())
  }

  get(admin: Admin, key: string): Promise<Aged<T>> {
    const known = this.#members.get(key)
    if (known !== undefined) return known.get(admin)
    if (this.#members.size >= membersMax) this.#members.clear()
    const reading = new Reading((one: Admin) => this.#read(one, key), this.#options)
    this.#members.set(key, reading)
    return reading.get(admin)
  }
}
