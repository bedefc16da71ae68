import type { Clock } from '../environment/clock.ts'

/** The stages in which a command spends its time at the leader, in the order in which it passes them. */
export const stageNames = ['queue', 'log', 'replicate', 'apply', 'answer'] as const
export type StageName = (typeof stageNames)[number]

/**
 * Adds up the time that commands spend in each stage at the leader. It reads the clock only a few times per entry.
 * Times are in milliseconds, summed over all commands; divide them by `commands` to get means.
 *
 * - `queue`: from the request until it is proposed in an entry, including the wait for entries in flight
 * - `log`: from the proposal until the entry is on the leader's disk; this delays nothing if the followers are faster
 * - `replicate`: from the proposal to the commit, including the members' disks and the network
 * - `apply`: the execution of the entry's commands in the ledger
 * - `answer`: until the responses are passed to the operating system
 */
export class Stages {
  readonly totalMs: Record<StageName, number> = { queue: 0, log: 0, replicate: 0, apply: 0, answer: 0 }
  commands = 0
  readonly #clock: Clock
  /** The sum of the times at which the waiting commands were queued. */
  #queuedMs = 0
  #queued = 0
  /**
   * The number of commands applied in this event loop turn. `#appliedMs` is the sum of the times at which they were
   * applied.
   */
  #applied = 0
  #appliedMs = 0

  constructor(clock: Clock) {
    this.#clock = clock
  }

  queued(): void {
    this.#queued++
    this.#queuedMs += this.#clock.nowMs()
  }

  /**
   * Records the queue time of `count` commands that were proposed to Raft. If other commands remain queued, the
   * proposed ones are assumed to have waited the average time.
   */
  proposed(count: number): void {
    const share = this.#queued === 0 ? 0 : Math.min(1, count / this.#queued)
    const leftMs = this.#queuedMs * share
    this.totalMs.queue += this.#queued * share * this.#clock.nowMs() - leftMs
    this.#queued -= this.#queued * share
    this.#queuedMs -= leftMs
  }

  /** Resets the statistics of the waiting commands, because the queue of commands was discarded. */
  dropped(): void {
    this.#queued = 0
    this.#queuedMs = 0
  }

  /**
   * Records the time that the leader's disk needed to store entries with `count` commands. The write began at
   * `startedMs`.
   */
  durable(count: number, startedMs: number): void {
    if (count > 0) this.totalMs.log += count * (this.#clock.nowMs() - startedMs)
  }

  /**
   * Records the replication time and the execution time of an applied entry with `count` commands. The leader began to
   * apply the entry at `startedMs`.
   */
  applied(count: number, proposedMs: number, startedMs: number): void {
    const nowMs = this.#clock.nowMs()
    this.commands += count
    this.totalMs.replicate += count * (startedMs - proposedMs)
    this.totalMs.apply += count * (nowMs - startedMs)
    this.#applied += count
    this.#appliedMs += count * nowMs
  }

  /** Records the time needed to write the responses of this event loop turn. Called after they are written. */
  answered(): void {
    if (this.#applied === 0) return
    this.totalMs.answer += this.#applied * this.#clock.nowMs() - this.#appliedMs
    this.#applied = 0
    this.#appliedMs = 0
  }
}
