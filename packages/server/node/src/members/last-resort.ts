import type { Clock } from '../environment/clock.ts'

/**
 * The number of election timeouts without a leader after which even a drained member (one in maintenance) becomes a
 * candidate.
 */
const ELECTIONS = 3
/**
 * The gap between two calls of `mayStand`, in election timeouts, that marks a new period without a leader. While no
 * member leads, Raft calls `mayStand` every one to two timeouts.
 */
const PAUSE_ELECTIONS = 3

/**
 * Lets a drained member (one in maintenance) become a candidate if no other member has won for several election
 * timeouts, because the others are down or have shorter logs. Draining is a preference, not a veto (rule O42 in
 * docs/internals/invariants.md). The drained leader transfers leadership as soon as another member can take over.
 */
export class LastResort {
  readonly #clock: Clock
  readonly #electionMs: number
  #firstMs = Number.NEGATIVE_INFINITY
  #lastMs = Number.NEGATIVE_INFINITY

  constructor(clock: Clock, electionMs: number) {
    this.#clock = clock
    this.#electionMs = electionMs
  }

  /**
   * Returns true once the cluster has had no leader for long enough that a drained member may become a candidate. Raft
   * calls this method after each election timeout without a leader.
   */
  mayStand(): boolean {
    const nowMs = this.#clock.nowMs()
    if (nowMs - this.#lastMs > PAUSE_ELECTIONS * this.#electionMs) this.#firstMs = nowMs
    this.#lastMs = nowMs
    return nowMs - this.#firstMs >= (ELECTIONS - 1) * this.#electionMs
  }
}
