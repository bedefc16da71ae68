import type { Caller } from '../caller.ts'
import type { Reservation } from '../sequence.ts'
import { keepInDoubt, type Result, type Settlement } from './settle.ts'

/** The key of the document, in the cluster's list of numbers in doubt. */
const UNPROVEN = 'commitUnproven'

/** What the holder has seen inside its transaction. */
export interface Observation {
  /** Of the server, at the draw. */
  readonly epoch: string | undefined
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

  /** The row is missing in a table that has every COMMIT of this epoch. */
  reportMissing(epoch: string | undefined): void {
    if (this.#state === 'open' && epoch !== undefined && epoch === this.#seen.epoch) this.report('aborted')
    else this.reportUnproven()
  }

  /** Other clients know nothing of the COMMIT, so the number must not be left to them: they would return it. */
  reportUnproven(): void {
    if (this.#seen.isVerified) this.report('used')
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
