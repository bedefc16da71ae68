import { count, flag, list, optional, record, type TypeOf, text } from '../row-shape.ts'

/** After this many rollbacks of one number, its trial begins, if a larger number was confirmed meanwhile. */
const TRIAL_AFTER = 5
/** In so many rounds of a trial the number must fail, and others succeed. Then it is set aside. */
const ROUNDS = 7
/** An import takes numbers in a row, so the successor of a number that was set aside needs fewer rounds. */
const ROUNDS_OF_SUCCESSOR = 3
/** How many numbers are remembered, and so how many a trial passes over. */
export const NUMBERS_MAX = 32
/** After so many rollbacks without a confirmation, no number seems to work. Numbers are issued in their order again. */
export const FAILING_AFTER = TRIAL_AFTER + NUMBERS_MAX
/** While nothing is confirmed, a new trial can begin after each such count of rollbacks. */
const CYCLE = 200

export const rollbacksField = record({
  /** Rollbacks since the last confirmation. */
  inARow: count,
  /**
   * Ascending. `isInUse`: a jump has passed the number while it was reserved. `isOvertaken`: a larger number was confirmed
   * after its first rollback.
   */
  numbers: list(
    record({ value: text, rollbacks: count, isInUse: optional(flag), isOvertaken: optional(flag) }),
  ),
  /** `waitsFor`: how many other numbers must be confirmed before this one is issued again. */
  trial: optional(record({ value: text, rounds: count, waitsFor: count })),
})
type RollbacksRow = TypeOf<typeof rollbacksField>

/**
 * The rule of feature level 6; `Failures` replaces it from level 7 on.
 *
 * The recent rollbacks of one counter. A number that a document already has fails for each holder, and is the first to be issued
 * again. A bad document and a database that is down look the same, so a trial tells them apart: the numbers that came back are
 * passed over until another one is confirmed, and then the failing number is issued again. They all stay free meanwhile.
 * Only a number that is already out of order gets a trial, so an application that draws one number at a time keeps its order.
 */
export class Rollbacks {
  #inARow: number
  #numbers: RollbacksRow['numbers']
  #trial: RollbacksRow['trial']

  constructor(row?: RollbacksRow) {
    this.#inARow = row?.inARow ?? 0
    this.#numbers = row?.numbers ?? []
    this.#trial = row?.trial
  }

  get isEmpty(): boolean {
    return this.#inARow === 0 && this.#numbers.length === 0
  }

  /** Every number fails, so the database is down, or documents have more numbers than a trial passes over. */
  get isFailing(): boolean {
    return this.#inARow >= FAILING_AFTER
  }

  /** The free numbers that the next draw leaves out. */
  passedOver(): readonly string[] {
    const trial = this.#trial
    if (trial === undefined) return []
    return this.#numbers
      .map(({ value }) => value)
      .filter((value) => trial.waitsFor > 0 || value !== trial.value)
  }

  /** The numbers that have failed more than once. */
  repeated(): readonly string[] {
    return this.#numbers.filter(({ rollbacks }) => rollbacks > 1).map(({ value }) => value)
  }

  /** Returns true if the number has lost its trial. `next` is its successor. */
  noteRollback(value: string, next: string | undefined): boolean {
    this.#inARow += 1
    if (this.#inARow % CYCLE >= FAILING_AFTER) {
      this.#trial = undefined
      this.#numbers = this.#numbers.filter(({ isInUse }) => isInUse)
      return false
    }
    const before = this.#find(value)
    const rollbacks = (before?.rollbacks ?? 0) + 1
    this.#remember({ ...before, value, rollbacks })
    const trial = this.#trial
    if (trial === undefined) {
      if (rollbacks >= TRIAL_AFTER && before?.isOvertaken) this.#trial = { value, rounds: 0, waitsFor: 1 }
    } else if (trial.value !== value) {
      // Other numbers fail too, so the cause may be the document.
      if (trial.waitsFor > 0) this.#trial = { ...trial, rounds: Math.max(0, trial.rounds - 1) }
    } else if (trial.waitsFor === 0) {
      const rounds = trial.rounds + 1
      if (rounds >= ROUNDS) {
        const hasFailed = next !== undefined && this.#find(next) !== undefined
        this.#trial = hasFailed
          ? { value: next, rounds: ROUNDS - ROUNDS_OF_SUCCESSOR, waitsFor: 1 }
          : undefined
        return true
      }
      // The wait varies, so that a bad document that is retried in a fixed rhythm does not always meet this number.
      this.#trial = { value, rounds, waitsFor: 1 + (rounds % 2) }
    }
    return false
  }

  noteConfirmation(value: string): void {
    this.#inARow = 0
    this.forget(value, value)
    this.#numbers = this.#numbers.map((one) => (one.value < value ? { ...one, isOvertaken: true } : one))
    const trial = this.#trial
    if (trial !== undefined && trial.waitsFor > 0) this.#trial = { ...trial, waitsFor: trial.waitsFor - 1 }
  }

  /** A document may have this reserved number, so it must not become free. */
  noteInUse(value: string): void {
    this.#remember({ value, rollbacks: 0, isInUse: true })
  }

  isInUse(value: string): boolean {
    return this.#find(value)?.isInUse === true
  }

  /** These numbers are neither free nor reserved any more. */
  forget(from: string, to: string): void {
    this.#numbers = this.#numbers.filter(({ value }) => value < from || value > to)
    if (this.#trial !== undefined && this.#find(this.#trial.value) === undefined) this.#trial = undefined
  }

  /** An administrator or a program has moved the counter, so earlier failures say nothing about the next number. */
  noteJump(): void {
    this.#inARow = 0
  }

  rowValue(): RollbacksRow {
    return { inARow: this.#inARow, numbers: this.#numbers, ...(this.#trial && { trial: this.#trial }) }
  }

  #find(value: string) {
    return this.#numbers.find((one) => one.value === value)
  }

  /** The smallest numbers are kept, because they are issued first, and so is the number on trial. */
  #remember(number: RollbacksRow['numbers'][number]): void {
    this.#numbers = [...this.#numbers.filter(({ value }) => value !== number.value), number]
      .sort((a, b) => (a.value < b.value ? -1 : 1))
      .filter(({ value }, at) => at < NUMBERS_MAX || value === this.#trial?.value)
  }
}
