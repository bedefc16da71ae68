import type { Cancel, Clock } from '../environment/clock.ts'
import { limits } from '../limits.ts'

/**
 * Decides when the leader proposes the queued commands as one Raft entry. Even a small entry costs each member a disk
 * write, messages and wake-ups. So commands are queued while an entry is in flight: a single client never waits, and
 * many clients share few entries.
 *
 * On a fast disk, that time is too short to collect many commands. So if many clients are active, the leader pauses
 * briefly, to let the clients that just got a response send their next request. If they do not, because their users are
 * idle or have left, the leader pauses less and less often.
 */
export class Gathering {
  readonly #clock: Clock
  readonly #wake: () => void
  /** The number of queued commands at which the current batching pause ends early. 0 if there is no pause. */
  #targetCommands = 0
  /** The number of commands that were queued when the current batching pause began. */
  #queuedAtPauseStart = 0
  #isOver = false
  #cancelPause: Cancel | undefined
  /**
   * The current backoff: the number of Raft entries to propose without a batching pause. It grows after a pause that
   * collected too few commands. `#backoffEntriesLeft` counts it down.
   */
  #backoffEntries = 0
  #backoffEntriesLeft = 0

  /** @param wake called when a batching pause has timed out; the caller must then call {@link mayPropose} again */
  constructor(clock: Clock, wake: () => void) {
    this.#clock = clock
    this.#wake = wake
  }

  /**
   * Returns whether the queued commands should be proposed to Raft now.
   *
   * @param commands counts of commands: `queued` are not proposed yet, `inFlight` are proposed but not yet applied, and
   *   `applied` were applied since the last call
   * @param proposedMs the time at which the oldest entry in flight was proposed
   */
  mayPropose(
    { queued, inFlight, applied }: { queued: number; inFlight: number; applied: number },
    proposedMs: number,
  ): boolean {
    if (inFlight > 0) {
      // Network latency must not limit throughput. If an entry has been in flight for long, allow another entry once at
      // least as many commands are queued as are in flight.
      return queued >= inFlight && this.#clock.nowMs() - proposedMs > limits.entryAloneMs
    }
    if (applied > 0 && this.#targetCommands === 0) this.#pause(applied, queued)
    if (this.#targetCommands > 0) {
      if (queued < this.#targetCommands && !this.#isOver) return false
      this.#endPauseAndAdjustBackoff(queued)
    }
    return queued > 0
  }

  /** Ends the current batching pause, and resets the backoff that skips pauses. */
  reset(): void {
    this.#end(0)
  }

  #pause(applied: number, queued: number): void {
    const active = applied + queued
    if (active < limits.gatherMin) return
    if (this.#backoffEntriesLeft > 0) {
      this.#backoffEntriesLeft--
      return
    }
    this.#targetCommands = Math.ceil(active * limits.gatherShare)
    this.#queuedAtPauseStart = queued
    this.#cancelPause = this.#clock.after(limits.gatherMs, () => {
      this.#isOver = true
      this.#wake()
    })
  }

  /**
   * Ends a batching pause and adjusts the backoff. If fewer than half of the expected commands arrived, the number of
   * entries without a pause doubles; otherwise it is halved.
   */
  #endPauseAndAdjustBackoff(queued: number): void {
    const wasUseless =
      2 * (queued - this.#queuedAtPauseStart) < this.#targetCommands - this.#queuedAtPauseStart
    this.#end(
      wasUseless ? Math.min(2 * this.#backoffEntries + 1, limits.gatherSparedMax) : this.#backoffEntries >> 1,
    )
  }

  #end(spared: number): void {
    this.#targetCommands = 0
    this.#isOver = false
    this.#cancelPause?.()
    this.#cancelPause = undefined
    this.#backoffEntries = spared
    this.#backoffEntriesLeft = spared
  }
}
