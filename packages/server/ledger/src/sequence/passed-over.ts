import { count, flag, record, type TypeOf, text } from '../row-shape.ts'
import { successor } from './digits.ts'
import type { FreeNumbers } from './free-numbers.ts'

/**
 * The maximum number of runs of skipped numbers for one counter. Beyond it, two runs are merged instead of dropping
 * one, because a dropped number could block the counter again.
 */
const RUNS_MAX = 8
/**
 * The maximum speed-up for retries of skipped numbers: a run of several skipped numbers is retried up to this many
 * times as often as a single number.
 */
const PACE_MAX = 4
const WAIT_MAX = 10_000

export const runField = record({
  from: text,
  to: text,
  /**
   * How many other numbers have been confirmed since this run of skipped numbers last changed. A confirmation directly
   * after a failure of another number is not counted.
   */
  age: count,
  /**
   * How many other numbers must be reserved before a number of this run is issued again. The run is a range of free
   * numbers that are skipped because they keep failing.
   */
  wait: count,
  /**
   * The value that was most recently retried from this run of skipped numbers; empty if none was retried yet. The
   * numbers of a run are retried in turn.
   */
  offered: text,
  /**
   * True after a number from this run of skipped numbers was confirmed, went into doubt or became a gap. The run's
   * other numbers are then issued again without a wait, until one fails.
   */
  isCleared: flag,
})
type RunRow = TypeOf<typeof runField>
type Run = { -readonly [Field in keyof RunRow]: RunRow[Field] }

/**
 * The view of a counter that the rules for failing numbers need: its last number, its free numbers and its reserved
 * numbers.
 */
export interface OpenNumbers {
  readonly last: string
  readonly free: FreeNumbers
  readonly reserved: {
    has(value: string): boolean
    values(): Iterable<{ readonly value: string }>
  }
}

/**
 * The free numbers of a counter that are skipped (passed over) because they keep failing, so documents may already have
 * them. Each run of skipped numbers is offered again after a wait, which is counted in reservations. The wait is
 * pseudo-random, so that a faulty document that is retried regularly does not get the number every time. The wait
 * starts short, and grows as other numbers are confirmed.
 */
export class PassedOver {
  readonly #counter: OpenNumbers
  /**
   * The runs of skipped numbers, in ascending order and without overlap. Each run contains at least one number that is
   * free or reserved.
   */
  #runs: Run[]

  constructor(counter: OpenNumbers, rows: readonly RunRow[]) {
    this.#counter = counter
    this.#runs = rows.map((row) => ({ ...row }))
  }

  get runs(): readonly RunRow[] {
    return this.#runs
  }

  has(from: string, to = from): boolean {
    return this.#runs.some((run) => run.from <= to && from <= run.to)
  }

  follows(value: string): boolean {
    return this.#runs.some(({ to }) => successor(to, this.#counter.free.digits) === value)
  }

  /** Returns the skipped numbers that are due to be offered again, at most one from each run. */
  due(): string[] {
    const { free } = this.#counter
    return this.#runs
      .filter(({ wait, isCleared }) => wait === 0 || isCleared)
      .flatMap(({ from, to, offered }) => {
        return (offered === '' ? undefined : free.firstAfter(offered, to)) ?? free.firstIn(from, to) ?? []
      })
  }

  /** Yields the free numbers in `from`..`to` that are not being skipped, in ascending order. */
  *others(from: string, to: string): Generator<string> {
    const { free } = this.#counter
    for (let value = free.firstIn(from, to); value !== undefined;) {
      const run = this.#runOf(value)
      if (run === undefined) yield value
      value = free.firstAfter(run?.to ?? value, to)
    }
  }

  add(value: string): void {
    if (this.has(value)) return
    const runs = this.#runs
    runs.push({ from: value, to: value, age: 0, wait: 1, offered: '', isCleared: false })
    runs.sort((a, b) => (a.from < b.from ? -1 : 1))
    for (let at = runs.length - 2; at >= 0; at -= 1) {
      if (successor(runs[at]!.to, this.#counter.free.digits) === runs[at + 1]!.from) this.#merge(at)
    }
    if (runs.length <= RUNS_MAX) return
    const ages = runs.slice(1).map(({ age }, at) => Math.min(age, runs[at]!.age))
    this.#merge(ages.indexOf(Math.max(...ages)))
  }

  /**
   * Updates the waits of the skipped runs after `value` has been reserved. If the number belongs to a run, that run
   * gets a new pseudo-random wait. Any other number shortens all waits by one.
   *
   * @param id the id of the reservation, which seeds the new wait
   * @param draws the count of reservations since the last confirmation. It lengthens the wait, because a transaction
   *   with many numbers keeps failing until the wait is longer than the transaction.
   */
  noteDraw(value: string, id: number, draws: number, successes: number): void {
    const offered = this.#runOf(value)
    if (offered === undefined) {
      for (const run of this.#runs) run.wait = Math.max(0, run.wait - 1)
      return
    }
    offered.offered = value
    offered.wait = 1 + (scramble(id) % (this.#longestWait(offered, successes) + draws))
  }

  noteFailure(value: string): void {
    const run = this.#runOf(value)
    if (run !== undefined) run.isCleared = false
  }

  noteConfirmation(successes: number): void {
    for (const run of this.#runs) {
      // The `age` of a run of skipped numbers lengthens the wait before the run is retried. Increase it only if other
      // numbers are succeeding and the run has a free number. While most documents fail, a failed retry says little
      // about the run, and a retry that is still reserved has no result yet.
      if (successes > 1 && this.#counter.free.firstIn(run.from, run.to) !== undefined) run.age += 1
      run.wait %= this.#longestWait(run, successes) + 1
    }
  }

  /**
   * Updates the skipped runs that overlap `from`..`to`, after these numbers have stopped being free or reserved. The
   * other numbers of these runs are offered again at once, and a run with no free or reserved number is deleted.
   */
  forget(from: string, to: string): void {
    for (const run of this.#runs.filter((one) => one.from <= to && from <= one.to)) {
      run.age = 0
      run.isCleared = true
      if (!this.#isOpen(run)) this.#runs = this.#runs.filter((one) => one !== run)
    }
  }

  /**
   * Returns the upper limit for the wait, counted in reservations, before a run of skipped numbers is offered again.
   *
   * @param successes the count of confirmations since another number last failed. It lengthens the wait: while no other
   *   number fails, the cause is probably the skipped number and not a faulty document.
   */
  #longestWait({ from, to, age }: Run, successes: number): number {
    const { free } = this.#counter
    let size = 0
    for (let value = free.firstIn(from, to); value !== undefined && size < PACE_MAX; size += 1)
      value = free.firstAfter(value, to)
    const wait = age / 4 + (age * age) / 256 + Math.min(age, successes)
    return Math.min(WAIT_MAX, 2 + Math.floor(wait / Math.max(1, size)))
  }

  #isOpen({ from, to }: Run): boolean {
    const { free, reserved } = this.#counter
    if (reserved.has(to) || free.firstIn(from, to) !== undefined) return true
    return [...reserved.values()].some(({ value }) => from <= value && value <= to)
  }

  #runOf(value: string): Run | undefined {
    return this.#runs.find(({ from, to }) => from <= value && value <= to)
  }

  #merge(at: number): void {
    const [first, second] = [this.#runs[at]!, this.#runs[at + 1]!]
    this.#runs.splice(at, 2, { ...first, to: second.to, age: Math.min(first.age, second.age) })
  }
}

/**
 * Hashes an id with the finalizer of MurmurHash3, so that ids that grow by a fixed step give values without a pattern.
 */
function scramble(id: number): number {
  const first = Math.imul(id ^ (id >>> 16), 0x85eb_ca6b)
  const second = Math.imul(first ^ (first >>> 13), 0xc2b2_ae35)
  return (second ^ (second >>> 16)) >>> 0
}
