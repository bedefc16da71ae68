import type { Timer } from './clock.ts'
import { pauseBefore } from './endpoint.ts'
import type { Link } from './link.ts'
import type { SessionSettings } from './options.ts'
import { Pacer } from './pacer.ts'

/**
 * A safety factor. After a failover, an idle session delays its resume only if the time until its `atRisk` warning is
 * at least this many times `limits.idleResumeMs`.
 */
const safetyFactor = 10
/**
 * The longest time that an idle session waits for its turn to resume after a failover, as a multiple of
 * `limits.idleResumeMs`.
 */
const turnPausesMax = 3
const turnIntervalMs = 3
const turns = new Pacer(turnIntervalMs)

/**
 * Delays the resume of an idle session after a failover. All sessions learn of the new leader at once, so the sessions
 * with pending requests should resume first. An idle session resumes after a short pause, or as soon as it gets a
 * request. If one process has many idle sessions, they also take turns.
 */
export class IdleResume {
  readonly #settings: SessionSettings
  readonly #resume: (link: Link) => void
  #waiting: { readonly link: Link; readonly timer: Timer } | undefined
  #lostMs = Number.NEGATIVE_INFINITY
  #turnAtMs: number | undefined
  readonly #search: () => void

  constructor(settings: SessionSettings, resume: (link: Link) => void, search: () => void) {
    this.#search = search
    this.#settings = settings
    this.#resume = resume
  }

  /**
   * The time of this idle session's turn to resume, or undefined if it waits for no turn. Until that time, the session
   * does not search for the next leader, and only listens on its standby connections.
   */
  get turnAtMs(): number | undefined {
    return this.#turnAtMs
  }

  /**
   * Reserves a turn to resume for an idle session that has just lost its leader. Reserves none if the session is too
   * close to its deadline to wait.
   */
  takeTurn(remainingMs: number): void {
    const { clock, limits, riskMs } = this.#settings
    if (remainingMs - riskMs < safetyFactor * limits.idleResumeMs) return
    const waitMs = turns.reserve(clock, turnPausesMax * limits.idleResumeMs)
    if (waitMs > 0) this.#turnAtMs = clock.now() + waitMs
  }

  /**
   * Cancels the delayed resume of the session. Called when the connection to the leader is lost, or when the session
   * has ended.
   */
  cancel(): void {
    this.#lostMs = this.#settings.clock.now()
    this.#turnAtMs = undefined
    this.#take()
  }

  /**
   * Resumes an idle session on the connection to a new leader. The resume is delayed if that connection was a standby
   * connection and the session has enough time left.
   *
   * @param remainingMs how long the session is still guaranteed
   */
  begin(link: Link, remainingMs: number): void {
    const { clock, limits, random, riskMs } = this.#settings
    const { idleResumeMs } = limits
    const untilTurnMs = this.#turnAtMs === undefined ? 0 : Math.max(0, this.#turnAtMs - clock.now())
    this.#turnAtMs = undefined
    const hasStoodBy = link.dialedMs < this.#lostMs
    if (!hasStoodBy || remainingMs - riskMs < safetyFactor * idleResumeMs) return this.#resume(link)
    const pauseMs = untilTurnMs + pauseBefore(0, idleResumeMs, idleResumeMs, random)
    this.#waiting = { link, timer: clock.setTimer(() => this.hurry(), pauseMs) }
  }

  hurry(): void {
    const link = this.#take()
    if (link !== undefined) this.#resume(link)
    else if (this.#turnAtMs !== undefined) {
      this.#turnAtMs = undefined
      this.#settings.clock.defer(this.#search)
    }
  }

  #take(): Link | undefined {
    const waiting = this.#waiting
    this.#waiting = undefined
    if (waiting !== undefined) this.#settings.clock.clearTimer(waiting.timer)
    return waiting?.link
  }
}
