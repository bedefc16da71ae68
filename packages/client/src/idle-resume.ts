import type { Timer } from './clock.ts'
import type { Link } from './link.ts'
import type { SessionSettings } from './options.ts'
import { pauseBefore } from './spot.ts'

/** A session waits only if it is this many pauses away from the warning `atRisk`. */
const reserve = 10

/**
 * After a failover all sessions hear of the new leader at once. One without a request lets the others go first: it is resumed
 * after a short pause, or as soon as it gets a request.
 */
export class IdleResume {
  readonly #settings: SessionSettings
  readonly #resume: (link: Link) => void
  #waiting: { readonly link: Link; readonly timer: Timer } | undefined
  #lostMs = Number.NEGATIVE_INFINITY

  constructor(settings: SessionSettings, resume: (link: Link) => void) {
    this.#settings = settings
    this.#resume = resume
  }

  /** The connection to the leader is gone, or the session has ended. */
  cancel(): void {
    this.#lostMs = this.#settings.clock.now()
    this.#take()
  }

  /** @param remainingMs how long the session is still guaranteed */
  begin(link: Link, remainingMs: number): void {
    const { clock, limits, random, riskMs } = this.#settings
    const { idleResumeMs } = limits
    const hasStoodBy = link.dialedMs < this.#lostMs
    if (!hasStoodBy || remainingMs - riskMs < reserve * idleResumeMs) return this.#resume(link)
    const pauseMs = pauseBefore(0, idleResumeMs, idleResumeMs, random)
    this.#waiting = { link, timer: clock.setTimer(() => this.hurry(), pauseMs) }
  }

  hurry(): void {
    const link = this.#take()
    if (link !== undefined) this.#resume(link)
  }

  #take(): Link | undefined {
    const waiting = this.#waiting
    this.#waiting = undefined
    if (waiting !== undefined) this.#settings.clock.clearTimer(waiting.timer)
    return waiting?.link
  }
}
