import type { Caller } from '../caller.ts'
import type { Reservation } from '../sequence.ts'
import { type Epoch, hasLostNothing, type IntactEpoch } from './epoch.ts'
import { keepInDoubt, type Result, type Settlement } from './settle.ts'

/** The key of the document, in the cluster's list of numbers in doubt. */
const UNPROVEN = 'commitUnproven'

/** What the holder has seen inside its transaction. */
export interface Observation {
  readonly epoch: Epoch | undefined
  /** `verify` has passed, and has not missed the row. */
  readonly isVerified: boolean
}

interface Parts {
  readonly caller: Caller
  report(result: Result): Promise<Settlement>
  onError(error: unknown): void
}

/**
 * A number whose caller says that COMMIT has succeeded. If its row is missing, a savepoint has undone it or the database has
 * lost it. Only an unchanged epoch proves the first.
 */
export class ReportedCommit {
  /** Never rejects. */
  readonly result: Promise<Settlement>
  readonly #number: Reservation
  readonly #seen: Observation
  readonly #parts: Parts
  #resolve!: (result: Promise<Settlement>) => void
  #state: 'open' | 'inDoubt' | 'reported' = 'open'
  #isRowMissing = false

  constructor(number: Reservation, seen: Observation, parts: Parts) {
    this.#number = number
    this.#seen = seen
    this.#parts = parts
    this.result = new Promise((resolve) => {
      this.#resolve = resolve
    })
  }

  get isReported(): boolean {
    return this.#state === 'reported'
  }

  report(result: Result): void {
    if (this.isReported) return
    this.#state = 'reported'
    this.#resolve(this.#parts.report(result))
  }

  /** Whether the caller's report is enough to confirm the number if the table gives no answer. */
  get isCredible(): boolean {
    return !this.#isRowMissing && (this.#seen.isVerified || this.#seen.epoch?.isOutermost === true)
  }

  /** Takes the result of a read of the row. A missing row decides nothing yet, because the read may come from a replica. */
  noteRow(isPresent: boolean): void {
    if (isPresent) this.report('used')
    else this.#isRowMissing = true
  }

  /** Settles a number whose row is missing for good. It returns only if the database cannot have lost its COMMIT. */
  reportMissing(now: IntactEpoch | undefined): void {
    this.#isRowMissing = true
    if (this.#state === 'open' && hasLostNothing(this.#seen.epoch, now)) this.report('aborted')
    else this.reportUnproven()
  }

  /** Other clients know nothing of the COMMIT, so the number must not be left to them: they would return it. */
  reportUnproven(): void {
    if (this.#seen.isVerified || this.isCredible) this.report('used')
    if (this.#state !== 'open') return
    this.#state = 'inDoubt'
    const { caller, onError } = this.#parts
    this.#resolve(
      keepInDoubt(caller, this.#number, UNPROVEN)
        .catch(onError)
        .then(() => 'pending'),
    )
  }
}
