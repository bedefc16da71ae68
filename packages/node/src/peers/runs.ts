/** The process that is a member now, as far as this node knows. */
export interface Current {
  readonly run: string
  /** Where this node dialed and met it. */
  readonly address: string
  /** When something came from it last. */
  heardMs: number
}

/**
 * The process that is each member. An id belongs to one run at a time (docs/internals/members.md, "Which process
 * is a member"). A run counts because this node connected to an address and met it there.
 */
export class CurrentRuns {
  readonly #known = new Map<number, Current>()
  readonly #startedMs: number
  readonly #goneMs: number

  /** @param options.goneMs silence after which a process that is not where it was is gone */
  constructor(options: { startedMs: number; goneMs: number }) {
    this.#startedMs = options.startedMs
    this.#goneMs = options.goneMs
  }

  of(id: number): Current | undefined {
    return this.#known.get(id)
  }

  isCurrent(id: number, run: string): boolean {
    return this.#known.get(id)?.run === run
  }

  /** Nothing came from the member for long; one that was never met may still be heard from at first. */
  isSilent(id: number, nowMs: number): boolean {
    return nowMs - (this.#known.get(id)?.heardMs ?? this.#startedMs) >= this.#goneMs
  }

  /** The run was met at the address. True: it is another than before. */
  take(id: number, now: Current): boolean {
    const before = this.#known.get(id)
    this.#known.set(id, now)
    return before !== undefined && before.run !== now.run
  }

  forget(id: number): void {
    this.#known.delete(id)
  }
}
