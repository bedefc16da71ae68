import type { Logger } from 'pino'
import type { Clock } from '../environment/clock.ts'
import { limits } from '../limits.ts'
import type { Replica } from '../replica/replica.ts'
import type { SessionKeeper } from './session-keeper.ts'

/**
 * Does the periodic work of a leader on every tick: expires silent sessions, fires the ledger's due timers, and detects
 * when the leader's own process was paused.
 */
export class LeaderDuties {
  readonly #replica: Replica
  readonly #keeper: SessionKeeper
  readonly #clock: Clock
  readonly #logger: Logger
  readonly #tickMs: number
  readonly #isSilent: ((session: number) => boolean) | undefined
  #lastTickMs: number
  /**
   * The timer deadline, and the term, for which an empty log entry was last proposed. This prevents a second entry for
   * the same deadline.
   */
  #proposedFor = { deadlineMs: -1, term: -1 }

  constructor(options: {
    replica: Replica
    keeper: SessionKeeper
    clock: Clock
    logger: Logger
    tickMs: number
    isSilent?: (session: number) => boolean
  }) {
    this.#isSilent = options.isSilent
    this.#replica = options.replica
    this.#keeper = options.keeper
    this.#clock = options.clock
    this.#logger = options.logger
    this.#tickMs = options.tickMs
    this.#lastTickMs = options.clock.nowMs()
  }

  tick(): void {
    const now = this.#clock.nowMs()
    const stalledMs = now - this.#lastTickMs - this.#tickMs
    this.#lastTickMs = now
    this.#replica.clusterClock.ticked(now + this.#tickMs)
    if (!this.#replica.isServing) return
    if (stalledMs > limits.stallMs) {
      // This process was paused, and messages from that time still wait unread in its sockets. So the pause must not
      // count toward the expiry of any session.
      this.#logger.warn({ stalledMs: Math.round(stalledMs) }, 'this process was paused')
      this.#keeper.forgive(stalledMs)
      this.#replica.clusterClock.forget(Math.floor(stalledMs))
      return
    }
    this.#expireSessions()
    this.#fireTimers()
  }

  #expireSessions(): void {
    const term = this.#replica.leadership.term
    for (const { session, generation } of this.#keeper.expired()) {
      this.#logger.info({ session, generation }, 'session expired')
      this.#replica.proposeDuty({
        op: 'session.expire',
        session,
        generation,
        term,
        ...(this.#isSilent?.(session) && { isSilent: true }),
      })
    }
  }

  #fireTimers(): void {
    const { ledger } = this.#replica
    // While a session has a minimum lifetime, write the cluster time to the log periodically. A new leader continues
    // from the time of the last entry, so in an idle cluster the minimum lifetime would otherwise start again.
    const noteMs = this.#keeper.hasMinLife ? ledger.timeMs + limits.timeNoteMs : Number.POSITIVE_INFINITY
    const deadline = Math.min(ledger.nextDeadlineMs() ?? noteMs, noteMs)
    if (deadline > this.#replica.clusterClock.nowMs()) return
    const { term } = this.#replica.leadership
    if (deadline === this.#proposedFor.deadlineMs && term === this.#proposedFor.term) return
    if (this.#replica.proposeTime()) this.#proposedFor = { deadlineMs: deadline, term }
  }
}
