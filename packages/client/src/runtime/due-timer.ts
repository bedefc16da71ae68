import type { Clock, Timer } from './clock.ts'

/** The delay above which a timer is considered late. A late timer shows that the process was busy. */
const lateMs = 10

/**
 * A single resettable timer for the next timeout.
 *
 * Node.js runs timers before it reads sockets. If the process was busy, the awaited message may already be unread in a
 * socket, and acting on the timeout would only cause needless connections and pings. So a timer that fires late lets
 * the event loop read the sockets once before the action runs.
 */
export class DueTimer {
  readonly #clock: Clock
  readonly #action: () => void
  #timer: Timer | undefined
  #dueMs = Number.POSITIVE_INFINITY

  constructor(clock: Clock, action: () => void) {
    this.#clock = clock
    this.#action = action
  }

  get dueMs(): number {
    return this.#dueMs
  }

  /** Sets the time at which the timer fires, and replaces any earlier setting. Infinity cancels the timer. */
  set(dueMs: number): void {
    if (dueMs === this.#dueMs) return
    if (this.#timer !== undefined) this.#clock.clearTimer(this.#timer)
    this.#timer = undefined
    this.#dueMs = dueMs
    if (dueMs === Number.POSITIVE_INFINITY) return
    this.#timer = this.#clock.setTimer(this.#onTimer, Math.max(0, dueMs - this.#clock.now()))
  }

  readonly #onTimer = (): void => {
    if (this.#clock.now() - this.#dueMs > lateMs) this.#timer = this.#clock.setTimer(this.#onDue, 1)
    else this.#onDue()
  }

  readonly #onDue = (): void => {
    this.#timer = undefined
    this.#dueMs = Number.POSITIVE_INFINITY
    this.#action()
  }
}
