import type { Timer } from '../clock.ts'
import type { HeldKind } from './loss.ts'

/** What a new grant consists of. */
export interface Granted {
  readonly kind: HeldKind
  readonly owner: string
  /** Its names, or the number of a grant or reservation. */
  readonly keys: readonly (string | number)[]
  /** Only of a license. */
  readonly token?: number
  readonly lockToken?: number
  /** For each key: the owner had nothing of it before this grant. */
  readonly isFirst?: (at: number) => boolean
  /** A lock that re-entrant calls of its owner do not enter. */
  readonly isAlone?: boolean
  /** Such a lock, if the client cannot see which task holds it. */
  readonly isPlain?: boolean
  readonly expiresInMs?: number | undefined
}

/** The part of the table that one entry needs. */
interface Table {
  readonly sessionSignal: AbortSignal
  isGuaranteed(holding: Holding): boolean
  remove(holding: Holding): void
}

/** The state of one grant. Most programs never read its signal, so the controller is made on first use. */
export class Holding {
  readonly granted: Granted
  /** When a reservation ends by itself. */
  expiresMs = Number.POSITIVE_INFINITY
  timer: Timer | undefined
  readonly #table: Table
  #status: 'held' | 'givenBack' | 'lost' = 'held'
  #error: unknown
  #controller: AbortController | undefined

  constructor(granted: Granted, table: Table) {
    this.granted = granted
    this.#table = table
  }

  get isHeld(): boolean {
    return this.#status === 'held' && this.#table.isGuaranteed(this)
  }

  /** It was neither given back nor lost. */
  get isOpen(): boolean {
    return this.#status === 'held'
  }

  /** Why it was lost; undefined if it was not. */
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

  /** The program gives it back. From now on only the answer says what became of it. */
  giveBack(): void {
    if (this.#status === 'held') this.#status = 'givenBack'
    this.#table.remove(this)
  }
}
