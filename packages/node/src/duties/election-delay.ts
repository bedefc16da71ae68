import type { RawNode } from '@tranca/raft-ts'
import type { Logger } from 'pino'
import { limits } from '../limits.ts'

/**
 * Makes a follower wait longer for a leader that was slow a short time ago. On a busy machine the next stall is probably a
 * false alarm too, and a failover there costs more than the stall, because the virtual address then moves slowly.
 *
 * It only takes ticks away from Raft, which is always safe. A dead process or a lost machine is noticed without the time-out.
 */
export class ElectionDelay {
  readonly #electionTick: number
  readonly #logger: Pick<Logger, 'info'>
  /** The term whose leader is late now. */
  #lateTerm: number | undefined
  /** For so many more ticks, the leader counts as slow. */
  #slowTicks = 0
  /** During this silence. */
  #skippedTicks = 0

  constructor(electionTick: number, logger: Pick<Logger, 'info'>) {
    this.#electionTick = electionTick
    this.#logger = logger
  }

  /** Called once before each tick. Returns whether Raft must not count that tick. */
  skipsTick({
    role,
    leader,
    term,
    silentTicks,
  }: Pick<RawNode, 'role' | 'leader' | 'term' | 'silentTicks'>): boolean {
    const electionTick = this.#electionTick
    if (this.#slowTicks > 0) this.#slowTicks--
    if (role !== 'follower' || leader === 0) return false
    if (silentTicks < limits.slowLeader.afterElections * electionTick) {
      // A leader that was replaced may really have hung.
      if (this.#lateTerm === term) {
        if (this.#slowTicks === 0)
          this.#logger.info({ leader }, 'the leader is slow: an election waits longer')
        this.#slowTicks = limits.slowLeader.forElections * electionTick
      }
      this.#lateTerm = undefined
      this.#skippedTicks = 0
      return false
    }
    this.#lateTerm = term
    // One tick before the time-out, Raft still refuses its vote to members that have waited less.
    if (this.#slowTicks === 0 || silentTicks !== electionTick - 1) return false
    return ++this.#skippedTicks <= limits.slowLeader.extraElections * electionTick
  }
}
