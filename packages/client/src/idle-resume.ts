import type { Timer } from './clock.ts'
import type { Link } from './link.ts'
import type { SessionSettings } from './options.ts'
import { Pacer } from './pacer.ts'
import { pauseBefore } from './spot.ts'

/** A session waits only if it is this many pauses away from the warning `atRisk`. */
const reserve = 10
/** A session waits for its turn for at most so many pauses. */
const turnPausesMax = 3
const turnIntervalMs = 3
const turns = new Pacer(turnIntervalMs)

/**
 * After a failover all sessions hear of the new leader at once. One without a request lets the others go first: it is resumed
 * after a short pause, or as soon as it gets a request. Many sessions in one process also wait for their turns.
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

  /** Until then the session only listens for the next leader. */
  get turnAtMs(): number | undefined {
    return this.#turnAtMs
  }

  /** A session without a request has lost its leader. */
  takeTurn(remainingMs: number): void {
    const { clock, limits, riskMs } = this.#settings
    if (remainingMs - riskMs < reserve * limits.idleResumeMs) return
    const waitMs = turns.reserve(clock, turnPausesMax * limits.idleResumeMs)
    if (waitMs > 0) this.#turnAtMs = clock.now() + waitMs
  }

  /** The connection to the leader is gone, or the session has ended. */
  cancel(): void {
    this.#lostMs = this.#settings.clock.now()
    this.#turnAtMs = undefined
    this.#take()
  }

  /** @param remainingMs how long the session is still guaranteed */
  begin(link: Link, remainingMs: number): void {
    const { clock, limits, random, riskMs } = this.#settings
    const { idleResumeMs } = limits
    const untilTurnMs = this.#turnAtMs === undefined ? 0 : Math.max(0, this.#turnAtMs - clock.now())
    this.#turnAtMs = undefined
    const hasStoodBy = link.dialedMs < this.#lostMs
    if (!hasStoodBy || remainingMs - riskMs < reserve * idleResumeMs) return this.#resume(link)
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
