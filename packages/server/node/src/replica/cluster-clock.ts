import type { Clock } from '../environment/clock.ts'

/**
 * The source of the cluster time that a leader writes into Raft entries: the milliseconds during which the cluster has
 * had a leader. In each term, it continues from the ledger's time and follows the monotonic clock. So neither a jump of
 * the wall clock nor a failover makes anything expire early (rules O2 and O11 in docs/internals/invariants.md).
 */
export class ClusterClock {
  readonly #clock: Clock
  #ledgerMs = 0
  #startedMs = 0
  /**
   * The monotonic time at which this process's next timer tick is due. The cluster time does not advance beyond it
   * until that tick has run.
   */
  #nextTickMs = Number.POSITIVE_INFINITY

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /**
   * Starts the cluster clock for a new term. `ledgerMs` is the ledger's time after the first entry of the term was
   * applied.
   */
  start(ledgerMs: number): void {
    this.#ledgerMs = ledgerMs
    this.#startedMs = this.#clock.nowMs()
  }

  /** Returns the cluster time in whole milliseconds. The value never decreases within a term. */
  nowMs(): number {
    const nowMs = Math.min(this.#clock.nowMs(), this.#nextTickMs)
    return this.#ledgerMs + Math.max(0, Math.floor(nowMs - this.#startedMs))
  }

  /**
   * Records a timer tick, and lets the cluster time advance only up to the next one, at `nextTickMs`. This limit keeps
   * a pause of the process out of the cluster time. After a pause, requests may be read and proposed before a tick
   * detects the pause, and a time that is in the log cannot be taken back.
   */
  ticked(nextTickMs: number): void {
    this.#nextTickMs = nextTickMs
  }

  /**
   * Excludes a pause of this process, `ms` long, from the cluster time, because no client could reach the process
   * during the pause.
   */
  forget(ms: number): void {
    this.#startedMs += ms
  }
}
