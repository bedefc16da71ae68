import { count, flag, list, optional, record, type TypeOf, text } from '../row-shape.ts'
import { countBetween } from '../sequence/digits.ts'
import { FAILURES_MAX } from '../sequence/suspects.ts'
import { type OpenNumbers, PassedOver, runField } from './passed-over.ts'
import { FAILING_AFTER, NUMBERS_MAX, type Rollbacks } from './rollbacks.ts'

/** After so many failures, a number below a used one is passed over. */
const FAILURES = 5
/** The same, if something else also suggests that a document has the number. */
const FAILURES_OF_SUSPECT = 2
/** While nothing succeeds, larger numbers are tried at least once in so many failures. */
const SEARCH_CYCLE = 256

export const failuresField = record({
  /** Failures since the last confirmation, without those of numbers that are passed over. */
  inARow: count,
  /** The same, but failures without a draw between them count as one: their numbers were open together. */
  rounds: optional(count),
  /** A number was drawn since the last of them. */
  hasDrawn: optional(flag),
  /** The counter's last number at the first of them. */
  lastBefore: text,
  /** Confirmations since the last of them. */
  successes: count,
  /** Draws since the last confirmation. */
  draws: count,
  /** Ascending, and not passed over. */
  numbers: list(record({ value: text, failures: count, isSuspect: flag })),
  /** Reserved numbers that a jump has passed. */
  inUse: list(text),
  runs: list(runField),
})
type FailuresRow = TypeOf<typeof failuresField>

/**
 * Why a reserved number comes back.
 *
 * - `duplicateKey`: a rollback for a violated unique key with this value. Two equal lines of one order violate such a key too.
 * - `batch`: a rollback of many numbers together, or while the database refuses all writes. It says little about each.
 * - `lost`: its holder is gone.
 */
export type Failure = 'rollback' | 'duplicateKey' | 'batch' | 'lost'

/**
 * The recent failures of one counter. A number that a document already has fails for each holder, and is the first to be issued
 * again. A faulty document looks the same, so failures change only the order in which numbers are issued, and use none up.
 * Without a violated key, a lost holder or a larger number in use, the order stays too.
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

  /** Continues what feature level 6 has counted. */
  static after(counter: OpenNumbers, before: Rollbacks): Failures {
    const { inARow, numbers } = before.rowValue()
    return new Failures(counter, {
      inARow,
      numbers: numbers.map(({ value, rollbacks }) => ({ value, failures: rollbacks, isSuspect: false })),
      inUse: numbers.filter(({ isInUse }) => isInUse).map(({ value }) => value),
    })
  }

  get isEmpty(): boolean {
    return this.#inARow + this.#numbers.length + this.#inUse.length + this.passedOver.runs.length === 0
  }

  get isFailing(): boolean {
    return this.#rounds >= FAILING_AFTER
  }

  /** The free number of `from` .. `to` for the next draw. Undefined: it should take a larger one. */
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
   * Call it when the number is free again.
   *
   * @param sinceLoss how often it has come back after its first lost holder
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
    // An import takes numbers in a row.
    const needed = isSuspect || this.passedOver.follows(value) ? FAILURES_OF_SUSPECT : FAILURES
    // A document that kills its program each time would otherwise move the counter on without end.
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

  /** A program has named its largest number. It may do so because smaller ones keep failing, or at each start. */
  noteLargest(largest: string): void {
    for (const { value, failures } of this.#numbers) {
      if (value < largest && failures >= FAILURES_OF_SUSPECT) this.#passOver(value)
    }
  }

  /** A document may have this reserved number, so it must not become free. */
  noteInUse(value: string): void {
    this.#inUse = [...new Set([...this.#inUse, value])].sort().slice(0, NUMBERS_MAX)
  }

  isInUse(value: string): boolean {
    return this.#inUse.includes(value)
  }

  /** Somebody has moved the counter, so earlier failures say nothing about the next number. */
  noteJump(): void {
    this.#inARow = 0
    this.#rounds = 0
  }

  /** These numbers are neither free nor reserved any more. */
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
   * While nothing succeeds, draws search for the end of an import: one number ahead after 2 failures, up to two after 4, up to
   * four after 8. In between they take the smallest number, so a faulty document rarely leaves the next good one far ahead.
   */
  #skips(): number {
    const hasSuspect = this.passedOver.runs.length > 0 || this.#numbers.some(({ isSuspect }) => isSuspect)
    if (!hasSuspect || this.#inARow < FAILURES_OF_SUSPECT) return 0
    const cycle = 1 << (31 - Math.clz32(Math.min(this.#inARow, SEARCH_CYCLE)))
    const step = this.#inARow % cycle
    return step < Math.min(cycle / 2, NUMBERS_MAX) ? step + 1 : 0
  }

  /** Whether a larger number is neither free nor reserved. */
  #isOvertaken(value: string): boolean {
    const { last, free, reserved } = this.#counter
    const open = free.countIn(value, last) + [...reserved.values()].filter((one) => one.value > value).length
    return countBetween(value, last, free.digits) > BigInt(open)
  }
}
