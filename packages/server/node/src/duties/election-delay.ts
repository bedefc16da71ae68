import type { RawNode } from '@tranca/raft-ts'
import type { Logger } from 'pino'
import { limits } from '../limits.ts'

/**
 * Extends a follower's election timeout if the leader recently stalled and then recovered. Such a leader is on a busy
 * machine, and will probably recover from its next stall too. A failover would take longer than the stall, because a
 * busy machine is slow to move the virtual IP address.
 *
 * This class only withholds ticks from Raft, which is always safe. A dead process or a lost machine is detected without
 * the election timeout.
 */
export class ElectionDelay {
  readonly #electionTick: number
  readonly #logger: Pick<Logger, 'info'>
  /**
   * The term of the leader if it has been silent for at least `slowLeader.afterElections` election timeouts. Reset to
   * undefined when a leader's message arrives.
   */
  #lateTerm: number | undefined
  /** The number of remaining ticks during which the leader is treated as slow, and gets a longer election timeout. */
  #slowTicks = 0
  /** The number of ticks that were withheld from Raft during the leader's current silence. */
  #skippedTicks = 0

  constructor(electionTick: number, logger: Pick<Logger, 'info'>) {
    this.#electionTick = electionTick
    this.#logger = logger
  }

  /**
   * Returns true if the next tick must be withheld from Raft, which delays the election timeout. Called once before
   * each tick.
   */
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
      // Treat the leader as slow only if it has recovered from its silence in the same term. A leader that was replaced
      // may really have hung.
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
    // Withhold ticks from Raft only if the leader is known to be slow, and only one tick before the election timeout.
    // Raft then still follows the leader, and refuses its vote to members that start an election sooner.
    if (this.#slowTicks === 0 || silentTicks !== electionTick - 1) return false
    return ++this.#skippedTicks <= limits.slowLeader.extraElections * electionTick
  }
}
