import type { Holding } from './holding.ts'
import { type HeldLossReason, reasonOf } from './loss.ts'

/**
 * The base class for a resource that the program holds: a lock, semaphore permits, a reserved code, a license or a
 * reserved number.
 */
export class Held {
  readonly #holding: Holding | undefined

  /** @param holding the tracked state of the grant, or undefined if the session does not track the resource */
  constructor(holding: Holding | undefined) {
    this.#holding = holding
  }

  /**
   * True while the program holds the resource, and false after the resource was released or lost. Also false after this
   * machine has been suspended, until the cluster has responded again.
   */
  get isHeld(): boolean {
    return this.#holding?.isHeld ?? false
  }

  /**
   * A signal that aborts when the held resource is lost, alone or together with the session. Pass it to the work that
   * depends on the resource. Its `reason` is a `TrancaError`.
   */
  get signal(): AbortSignal {
    return this.#holding?.signal ?? new AbortController().signal
  }

  /** The reason why the held resource was lost, or undefined if it was not lost. */
  get lossReason(): HeldLossReason | undefined {
    const error = this.#holding?.error
    return error === undefined ? undefined : reasonOf(error)
  }
}
