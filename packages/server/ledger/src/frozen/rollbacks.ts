import { count, flag, list, optional, record, type TypeOf, text } from '../row-shape.ts'

/**
 * After this many rollbacks of one number, a trial begins, if a larger number was confirmed in the meantime. The trial
 * tests whether the number keeps failing while other numbers succeed.
 */
const TRIAL_AFTER = 5
/**
 * The number of trial rounds in which a number must fail while other numbers succeed. After them, the number is set
 * aside (taken out of use).
 */
const ROUNDS = 7
/**
 * The smaller number of trial rounds for a failing number that directly follows a number that was set aside (taken out
 * of use). Fewer rounds are enough, because an import of documents uses consecutive numbers.
 */
const ROUNDS_OF_SUCCESSOR = 3
/** The limit on the failing numbers whose failures are counted for one counter. */
export const NUMBERS_MAX = 32
/**
 * After this many rollbacks without a confirmation, the counter counts as failing, because no number seems to work. At
 * feature level 6, the counter then stops skipping numbers and issues them in order again.
 */
export const FAILING_AFTER = TRIAL_AFTER + NUMBERS_MAX
/**
 * If a counter has many rollbacks and no confirmation, it stops testing whether one particular number is the cause. The
 * test can begin again each time the count of consecutive rollbacks reaches a multiple of this value.
 */
const CYCLE = 200

export const rollbacksField = record({
  /** The count of rollbacks since the counter's last confirmation or jump. */
  inARow: count,
  /**
   * The tracked numbers with their counts of rollbacks, in ascending order. `isInUse` means that the counter jumped
   * past the number while it was reserved. `isOvertaken` means that a larger number was confirmed after the number's
   * first rollback.
   */
  numbers: list(
    record({ value: text, rollbacks: count, isInUse: optional(flag), isOvertaken: optional(flag) }),
  ),
  /**
   * The running trial, which tests whether the number `value` keeps failing while other numbers succeed. `waitsFor` is
   * how many other numbers must be confirmed before `value` is issued again.
   */
  trial: optional(record({ value: text, rounds: count, waitsFor: count })),
})
type RollbacksRow = TypeOf<typeof rollbacksField>

/**
 * The recent rollbacks of one counter, under the rule of feature level 6. `Failures` replaces this class from level 7
 * on.
 *
 * A number that a document already has fails for every holder, and is always the first to be issued again. A faulty
 * document or a database outage causes the same pattern, so a trial tests which case it is. The rolled-back numbers
 * stay free but are skipped until another number is confirmed, and then the failing number is issued again. A trial
 * begins only after a larger number was confirmed, so an application that reserves one number at a time always gets its
 * numbers in order.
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

  /**
   * True if every number of the counter seems to fail. Either the database is down, or existing documents have more
   * numbers than the rule can skip.
   */
  get isFailing(): boolean {
    return this.#inARow >= FAILING_AFTER
  }

  /** Returns the free numbers that the next reservation must skip, because a failing number is being tested. */
  passedOver(): readonly string[] {
    const trial = this.#trial
    if (trial === undefined) return []
    return this.#numbers
      .map(({ value }) => value)
      .filter((value) => trial.waitsFor > 0 || value !== trial.value)
  }

  /** Returns the numbers that have been rolled back more than once. */
  repeated(): readonly string[] {
    return this.#numbers.filter(({ rollbacks }) => rollbacks > 1).map(({ value }) => value)
  }

  /**
   * Counts a rollback of `value`. Returns true if the number has failed in all rounds of its trial, and must be set
   * aside (taken out of use). `next` is the number after `value`.
   */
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
      // A trial tests whether one number keeps failing while others succeed. Another number has failed too, so the
      // cause may be a faulty document. Subtract one from the rounds that the tested number has failed.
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
      // Set how many other numbers must be confirmed before the failing number is issued again. The wait alternates
      // between one and two, so that a faulty document that is retried at a fixed interval does not always get this
      // number.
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

  /** Marks a reserved number that a document may already have, so that it does not become free on a rollback. */
  noteInUse(value: string): void {
    this.#remember({ value, rollbacks: 0, isInUse: true })
  }

  isInUse(value: string): boolean {
    return this.#find(value)?.isInUse === true
  }

  /**
   * Deletes the rollback counts of the numbers `from`..`to`. Call it when these numbers are neither free nor reserved
   * any more.
   */
  forget(from: string, to: string): void {
    this.#numbers = this.#numbers.filter(({ value }) => value < from || value > to)
    if (this.#trial !== undefined && this.#find(this.#trial.value) === undefined) this.#trial = undefined
  }

  /**
   * Resets the count of consecutive rollbacks after an administrator or a program has moved the counter, because
   * earlier failures say nothing about the next number.
   */
  noteJump(): void {
    this.#inARow = 0
  }

  rowValue(): RollbacksRow {
    return { inARow: this.#inARow, numbers: this.#numbers, ...(this.#trial && { trial: this.#trial }) }
  }

  #find(value: string) {
    return this.#numbers.find((one) => one.value === value)
  }

  /**
   * Adds or replaces the rollback record of one number. If there are too many records, it keeps those of the smallest
   * numbers, which are issued first, and that of the number being tested (`#trial`).
   */
  #remember(number: RollbacksRow['numbers'][number]): void {
    this.#numbers = [...this.#numbers.filter(({ value }) => value !== number.value), number]
      .sort((a, b) => (a.value < b.value ? -1 : 1))
      .filter(({ value }, at) => at < NUMBERS_MAX || value === this.#trial?.value)
  }
}
