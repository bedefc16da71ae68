import type { Timer } from '../runtime/clock.ts'
import type { HeldKind } from './loss.ts'

/** The description of a resource that the cluster has just granted, such as a lock or a license. */
export interface Granted {
  readonly kind: HeldKind
  readonly owner: string
  /**
   * The keys that identify the granted resource: the names of a lock, code or semaphore, or the numeric id of a license
   * grant or a reservation.
   */
  readonly keys: readonly (string | number)[]
  readonly lockToken?: number
  /**
   * Returns true if, according to the cluster, the owner did not already hold the key at index `at` before this grant.
   */
  readonly isFirst?: (at: number) => boolean
  /** True for a lock that one call holds. Its owner can have several such locks on one shared name, told apart by token. */
  readonly isOfCall?: boolean
  readonly expiresInMs?: number | undefined
}

/** The operations that one tracked grant needs from `Holdings`, the registry of all grants of its session. */
interface HoldingRegistry {
  readonly sessionSignal: AbortSignal
  isGuaranteed(holding: Holding): boolean
  remove(holding: Holding): void
}

/**
 * The state of one grant, such as a lock or a license: held, released or lost. Most programs never read the grant's
 * abort signal, so the `AbortController` is created on first use.
 */
export class Holding {
  readonly granted: Granted
  /** The time on the client's clock at which a reserved number expires. Infinite for grants that do not expire. */
  expiresMs = Number.POSITIVE_INFINITY
  timer: Timer | undefined
  readonly #table: HoldingRegistry
  #status: 'held' | 'givenBack' | 'lost' = 'held'
  #error: unknown
  #controller: AbortController | undefined

  constructor(granted: Granted, table: HoldingRegistry) {
    this.granted = granted
    this.#table = table
  }

  get isHeld(): boolean {
    return this.#status === 'held' && this.#table.isGuaranteed(this)
  }

  /** True if the grant has been neither released nor lost. */
  get isOpen(): boolean {
    return this.#status === 'held'
  }

  /** The error that describes why the grant was lost, or undefined if it was not lost. */
  get error(): unknown {
    return this.#error
  }

  get signal(): AbortSignal {
    if (this.#controller === undefined) {
      if (this.#status === 'givenBack') return this.#table.sessionSignal
      this.#controller = new AbortController()
      if (this.#status === 'lost') this.#controller.abort(this.#error)
    }
    return this.#controller.signal
  }

  lose(error: unknown): void {
    if (this.#status !== 'held') return
    this.#status = 'lost'
    this.#error = error
    this.#controller?.abort(error)
  }

  /**
   * Marks the grant as released by the program, and stops tracking it. A later loss is reported only by the response to
   * the release request, and not by the grant's signal.
   */
  giveBack(): void {
    if (this.#status === 'held') this.#status = 'givenBack'
    this.#table.remove(this)
  }
}
