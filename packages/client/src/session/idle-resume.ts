import type { SessionSettings } from '../options.ts'
import type { Timer } from '../runtime/clock.ts'
import { Pacer } from '../runtime/pacer.ts'
import { pauseBefore } from '../transport/endpoint.ts'
import type { Link } from '../transport/link.ts'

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
   * The time at which this idle session may resume after a failover, or undefined if it has no such delay. The idle
   * sessions of a process get different times, to spread the load. Until its time, a session only listens on its open
   * connections to followers, and does not search for the leader.
   */
  get turnAtMs(): number | undefined {
    return this.#turnAtMs
  }

  /**
   * Reserves a time slot in which an idle session will resume, after it has lost its leader. The slots keep the idle
   * sessions of a process from all resuming at once. Reserves no slot if the session could expire while it waits.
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
   * Resumes an idle session on the connection to a new leader. If that connection was already open before the failover,
   * the resume is delayed so that busy sessions go first, unless the session is close to expiring.
   *
   * @param remainingMs how long the session is still guaranteed to live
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
