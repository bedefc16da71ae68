import { count, flag, list, optional, record, type TypeOf, text } from '../row-shape.ts'
import { countBetween } from './digits.ts'
import { type OpenNumbers, PassedOver, runField } from './passed-over.ts'
import { FAILURES_MAX } from './suspects.ts'

/** The limit on the failing numbers whose failures are counted for one counter. */
const NUMBERS_MAX = 32
/** After this many failures without a confirmation, a counter is reported as failing. */
export const FAILING_AFTER = 37
/** A free number is skipped after it has failed this many times, if a larger number has been used in the meantime. */
const FAILURES = 5
/**
 * The lower count of failures after which a free number may be skipped, if other evidence, such as a duplicate key,
 * also suggests that a document has the number.
 */
const FAILURES_OF_SUSPECT = 2
/**
 * While every number of a counter fails, the counter periodically tries larger numbers, to get past those that
 * documents already have. This is the maximum count of failures from the start of one search to the next.
 */
const SEARCH_CYCLE = 256

export const failuresField = record({
  /**
   * The count of failures since the counter's last confirmation or jump. Failures of numbers that are already being
   * skipped are not counted, and neither are most rollbacks of batches and most losses of a holder.
   */
  inARow: count,
  /**
   * The count of rounds of failures since the counter's last confirmation or jump. Failures with no new reservation
   * between them count as one round, because their numbers were reserved at the same time.
   */
  rounds: optional(count),
  /** True if a number has been reserved since the counter's last counted failure. */
  hasDrawn: optional(flag),
  /** The counter's last number at the time of the first failure in the current series of failures. */
  lastBefore: text,
  /** The count of confirmations since the counter's last counted failure. */
  successes: count,
  /** The count of numbers reserved since the counter's last confirmation. */
  draws: count,
  /**
   * The numbers that have failed but are not being skipped yet, in ascending order, each with its count of failures.
   */
  numbers: list(record({ value: text, failures: count, isSuspect: flag })),
  /** The reserved numbers that the counter has jumped past. A document may have them, so they must not become free. */
  inUse: list(text),
  runs: list(runField),
})
type FailuresRow = TypeOf<typeof failuresField>

/**
 * The reason why a reserved number is given back.
 *
 * - `rollback`: an ordinary rollback.
 * - `duplicateKey`: a rollback after a violation of a unique key that contains this number. This is no proof that a
 *   document has the number, because two equal lines of one order violate such a key too.
 * - `batch`: a rollback of many numbers together, or while the database refuses all writes. It says little about each
 *   number.
 * - `lost`: the holder of the reservation was lost.
 */
export type Failure = 'rollback' | 'duplicateKey' | 'batch' | 'lost'

/**
 * The recent failures of one counter's numbers whose cause is not known. A number that a document already has fails for
 * every holder, and is always the first to be issued again. A faulty document causes the same pattern, so failures only
 * change the order in which numbers are issued, and never discard a number. The order changes only if there is also a
 * violated unique key, a lost holder, or a larger number in use.
 */
export class Failures {
  readonly passedOver: PassedOver
  readonly #counter: OpenNumbers
  #inARow: number
  #rounds: number
  #hasDrawn: boolean
  #lastBefore: string
  #successes: number
  #draws: number
  #numbers: FailuresRow['numbers']
  #inUse: FailuresRow['inUse']

  constructor(counter: OpenNumbers, row: Partial<FailuresRow> = {}) {
    this.passedOver = new PassedOver(counter, row.runs ?? [])
    this.#counter = counter
    this.#inARow = row.inARow ?? 0
    this.#rounds = row.rounds ?? this.#inARow
    this.#hasDrawn = row.hasDrawn ?? false
    this.#lastBefore = row.lastBefore ?? counter.last
    this.#successes = row.successes ?? 0
    this.#draws = row.draws ?? 0
    this.#numbers = row.numbers ?? []
    this.#inUse = row.inUse ?? []
  }

  get isEmpty(): boolean {
    return this.#inARow + this.#numbers.length + this.#inUse.length + this.passedOver.runs.length === 0
  }

  get isFailing(): boolean {
    return this.#rounds >= FAILING_AFTER
  }

  /**
   * Returns the free number in `from`..`to` that the next reservation gets; undefined if it should get a larger number.
   */
  nextIn(from: string, to: string): string | undefined {
    const due = this.passedOver.due().find((value) => from <= value && value <= to)
    if (due !== undefined) return due
    let skips = this.#skips()
    for (const value of this.passedOver.others(from, to)) if (skips-- === 0) return value
    return undefined
  }

  noteDraw(value: string, id: number): void {
    this.passedOver.noteDraw(value, id, this.#draws, this.#successes)
    this.#draws += 1
    this.#hasDrawn = true
  }

  /**
   * Counts a failure of a number, and begins to skip the number if a document seems to have it. Call it after the
   * number has been added to the free numbers again.
   *
   * @param sinceLoss how many times the number has been given back since its first holder was lost
   */
  noteFailure(value: string, failure: Failure, sinceLoss = 0): void {
    if (this.passedOver.has(value)) {
      this.passedOver.noteFailure(value)
      return
    }
    const isAbandoned = sinceLoss >= FAILURES_MAX
    if (!isAbandoned && (failure === 'lost' || failure === 'batch')) return
    if (this.#inARow === 0) this.#lastBefore = this.#counter.last
    if (this.#inARow === 0 || this.#hasDrawn) this.#rounds += 1
    this.#hasDrawn = false
    this.#inARow += 1
    this.#successes = 0
    const before = this.#numbers.find((one) => one.value === value)
    const failures = (before?.failures ?? 0) + 1
    const isSuspect = isAbandoned || failure === 'duplicateKey' || before?.isSuspect === true
    // Fewer failures are needed to skip a number that is suspect or directly follows a skipped number, because an
    // import of documents uses consecutive numbers.
    const needed = isSuspect || this.passedOver.follows(value) ? FAILURES_OF_SUSPECT : FAILURES
    // A number that keeps failing after an earlier holder was lost (`isAbandoned`) may have been committed by that
    // holder, so it is to be skipped. The exception is a number that was first issued during the current series of
    // failures, and whose current holder was lost too. The cause may then be a document that crashes its program each
    // time, and skipping would advance the counter forever.
    const mayBeCommitted = isAbandoned && (failure !== 'lost' || value <= this.#lastBefore)
    if (mayBeCommitted || (failures >= needed && this.#isOvertaken(value))) {
      this.#passOver(value)
      return
    }
    this.#numbers = [...this.#numbers.filter((one) => one !== before), { value, failures, isSuspect }]
      .sort((a, b) => (a.value < b.value ? -1 : 1))
      .slice(0, NUMBERS_MAX)
  }

  noteConfirmation(value: string): void {
    this.#inARow = 0
    this.#rounds = 0
    this.#draws = 0
    this.#successes += 1
    this.forget(value, value)
    this.passedOver.noteConfirmation(this.#successes)
  }

  /**
   * Begins to skip the numbers below `largest` that have failed at least twice. A program reports its largest used
   * number either because smaller numbers keep failing, or simply at each start.
   */
  noteLargest(largest: string): void {
    for (const { value, failures } of this.#numbers) {
      if (value < largest && failures >= FAILURES_OF_SUSPECT) this.#passOver(value)
    }
  }

  /** Marks a reserved number that a document may already have, so that it does not become free on a rollback. */
  noteInUse(value: string): void {
    this.#inUse = [...new Set([...this.#inUse, value])].sort().slice(0, NUMBERS_MAX)
  }

  isInUse(value: string): boolean {
    return this.#inUse.includes(value)
  }

  /**
   * Resets the count of consecutive failures after the counter has jumped, because earlier failures say nothing about
   * the next number.
   */
  noteJump(): void {
    this.#inARow = 0
    this.#rounds = 0
  }

  /**
   * Deletes the failure records of the numbers `from`..`to`. Call it when these numbers are neither free nor reserved
   * any more.
   */
  forget(from: string, to: string): void {
    const isKept = (value: string) => value < from || value > to
    this.#numbers = this.#numbers.filter(({ value }) => isKept(value))
    this.#inUse = this.#inUse.filter(isKept)
    this.passedOver.forget(from, to)
  }

  rowValue(): FailuresRow {
    return {
      inARow: this.#inARow,
      rounds: this.#rounds,
      hasDrawn: this.#hasDrawn,
      lastBefore: this.#lastBefore,
      successes: this.#successes,
      draws: this.#draws,
      numbers: this.#numbers,
      inUse: this.#inUse,
      runs: this.passedOver.runs.map((run) => ({ ...run })),
    }
  }

  #passOver(value: string): void {
    this.#numbers = this.#numbers.filter((one) => one.value !== value)
    this.passedOver.add(value)
  }

  /**
   * Returns how many free numbers the next reservation skips. If every number fails, imported documents may already
   * have a block of numbers, so some reservations search for the end of that block. They skip one number after 2
   * failures, up to two after 4, and up to four after 8. The other reservations skip none, so that failures caused by a
   * faulty document rarely give the next good document a number far ahead.
   */
  #skips(): number {
    const hasSuspect = this.passedOver.runs.length > 0 || this.#numbers.some(({ isSuspect }) => isSuspect)
    if (!hasSuspect || this.#inARow < FAILURES_OF_SUSPECT) return 0
    const cycle = 1 << (31 - Math.clz32(Math.min(this.#inARow, SEARCH_CYCLE)))
    const step = this.#inARow % cycle
    return step < Math.min(cycle / 2, NUMBERS_MAX) ? step + 1 : 0
  }

  /** Returns true if the counter has issued a number above `value` that is neither free nor reserved. */
  #isOvertaken(value: string): boolean {
    const { last, free, reserved } = this.#counter
    const open = free.countIn(value, last) + [...reserved.values()].filter((one) => one.value > value).length
    return countBetween(value, last, free.digits) > BigInt(open)
  }
}
