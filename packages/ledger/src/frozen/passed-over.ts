import { count, flag, record, type TypeOf, text } from '../row-shape.ts'
import { successor } from '../sequence/digits.ts'
import type { FreeNumbers } from '../sequence/free-numbers.ts'

/** More runs are merged, so that no number is forgotten and stops its counter again. */
const RUNS_MAX = 8
/** A run with several numbers is offered up to this many times as often as a single number. */
const PACE_MAX = 4
const WAIT_MAX = 10_000

export const runField = record({
  from: text,
  to: text,
  /** Confirmations that the run has waited since it last changed, without those just after a failure of another number. */
  age: count,
  /** Draws of other numbers until its next offer. */
  wait: count,
  /** The number of its last offer, or empty. Its numbers take turns. */
  offered: text,
  /** One of its numbers was confirmed, so the others are offered at once, until one fails. */
  isCleared: flag,
})
type RunRow = TypeOf<typeof runField>
type Run = { -readonly [Field in keyof RunRow]: RunRow[Field] }

/** The numbers of a counter that may still be issued or come back. */
export interface OpenNumbers {
  readonly last: string
  readonly free: FreeNumbers
  readonly reserved: {
    has(value: string): boolean
    values(): Iterable<{ readonly value: string }>
  }
}

/**
 * The free numbers that documents may have already, and when each run of them is offered again. A wait counts draws and is
 * irregular, so a faulty document meets the offer only by chance, in whatever rhythm it is retried. Waits grow with the
 * confirmations, so they stay short while an offer has had few chances to meet a good document.
 */
export class PassedOver {
  readonly #counter: OpenNumbers
  /** Ascending and apart. Each has a number that is free or reserved. */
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

  /** The numbers whose turn has come, one for each run. */
  due(): string[] {
    const { free } = this.#counter
    return this.#runs
      .filter(({ wait, isCleared }) => wait === 0 || isCleared)
      .flatMap(({ from, to, offered }) => {
        return (offered === '' ? undefined : free.firstAfter(offered, to)) ?? free.firstIn(from, to) ?? []
      })
  }

  /** The free numbers of `from` .. `to` that are not passed over, ascending. */
  *others(from: string, to: string): Generator<string> {
    const { free } = this.#counter
    for (let value = free.firstIn(from, to); value !== undefined; ) {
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
   * @param id of the reservation, from which the next wait is derived
   * @param draws since the last confirmation. A transaction with many numbers fails until the wait is longer than it is.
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
      // While most documents fail, a failed offer says little. An offer that is still open says nothing.
      if (successes > 1 && this.#counter.free.firstIn(run.from, run.to) !== undefined) run.age += 1
      run.wait %= this.#longestWait(run, successes) + 1
    }
  }

  /** These numbers are neither free nor reserved any more, so the rest of their runs gets a new chance. */
  forget(from: string, to: string): void {
    for (const run of this.#runs.filter((one) => one.from <= to && from <= one.to)) {
      run.age = 0
      run.isCleared = true
      if (!this.#isOpen(run)) this.#runs = this.#runs.filter((one) => one !== run)
    }
  }

  /** @param successes confirmations since another number has failed. While none fails, no document seems to be faulty. */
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

/** The finalizer of MurmurHash3: ids that grow in a fixed step give values without a pattern. */
function scramble(id: number): number {
  const first = Math.imul(id ^ (id >>> 16), 0x85eb_ca6b)
  const second = Math.imul(first ^ (first >>> 13), 0xc2b2_ae35)
  return (second ^ (second >>> 16)) >>> 0
}
