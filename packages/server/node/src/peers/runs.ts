/** The process that the local member has verified as the current holder of another member's id. */
export interface CurrentRun {
  readonly run: string
  /** The address at which the local member connected to the process and verified it. */
  readonly address: string
  /** The time at which the last message from the process was received. */
  heardMs: number
}

/**
 * Records which process currently runs as each member. A member id belongs to one process run (one start of a member)
 * at a time (docs/internals/members.md, "Which process is a member"). A run is recorded only after the local member has
 * connected to an address and that run has responded there.
 */
export class CurrentRuns {
  readonly #known = new Map<number, CurrentRun>()
  readonly #startedMs: number
  readonly #goneMs: number

  /**
   * @param options.goneMs the silence after which a member's process is considered dead, if it also does not respond at
   *   its last address
   */
  constructor(options: { startedMs: number; goneMs: number }) {
    this.#startedMs = options.startedMs
    this.#goneMs = options.goneMs
  }

  of(id: number): CurrentRun | undefined {
    return this.#known.get(id)
  }

  isCurrent(id: number, run: string): boolean {
    return this.#known.get(id)?.run === run
  }

  /**
   * Returns true if nothing was received from the member for `goneMs`. For a member that was never contacted, the time
   * is counted from the start of the local process.
   */
  isSilent(id: number, nowMs: number): boolean {
    return nowMs - (this.#known.get(id)?.heardMs ?? this.#startedMs) >= this.#goneMs
  }

  /** Records the verified process of member `id`. Returns true if it replaces a different process. */
  take(id: number, now: CurrentRun): boolean {
    const before = this.#known.get(id)
    this.#known.set(id, now)
    return before !== undefined && before.run !== now.run
  }

  forget(id: number): void {
    this.#known.delete(id)
  }
}
