import type { Cancel, Clock } from '../environment/clock.ts'

/**
 * Calls a callback once every `tickMs` on average. Timers fire late, and the ticker compensates, so that election
 * timeouts that are counted in ticks do not grow. Ticks that were missed while the process was paused are not made up:
 * messages from that time still wait in the sockets, and other members must not seem silent before these are read.
 *
 * Waking the process costs far more than a tick. So ticks in which nothing can happen are deferred. They run together
 * with the next tick that matters, or before the next message.
 */
export class Ticker {
  readonly #clock: Clock
  readonly #tickMs: number
  readonly #onTick: () => void
  readonly #ticksUntilDue: () => number
  /** The time at which the next tick is due. */
  #dueMs: number
  /** The number of ticks that run when the pending timer fires, or 0 if the ticker has stopped. */
  #planned = 1
  #cancel: Cancel | undefined

  /**
   * @param ticksUntilDue returns the position of the first upcoming tick that must run on time (1 is the next tick);
   *   earlier ticks may be deferred
   */
  constructor(clock: Clock, tickMs: number, onTick: () => void, ticksUntilDue: () => number = () => 1) {
    this.#clock = clock
    this.#tickMs = tickMs
    this.#onTick = onTick
    this.#ticksUntilDue = ticksUntilDue
    this.#dueMs = clock.nowMs() + tickMs
    this.#wait()
  }

  stop(): void {
    this.#planned = 0
    this.#cancel?.()
  }

  /**
   * Runs the ticks that were deferred to save wake-ups and whose time has passed, and then calls `handle` to process a
   * message. The last planned tick is not run here; it runs when the timer fires.
   */
  afterPassedTicks(handle: () => void): void {
    const nowMs = this.#clock.nowMs()
    this.#runQuietTicks(nowMs)
    handle()
    if (this.#planned === this.#ticksUntilDue()) return
    this.#dueMs = Math.max(this.#dueMs, nowMs)
    this.#cancel?.()
    this.#wait()
  }

  #runQuietTicks(untilMs: number): void {
    while (this.#planned > 1 && this.#dueMs <= untilMs) {
      this.#planned--
      this.#tick()
    }
  }

  #tick(): void {
    this.#dueMs += this.#tickMs
    this.#onTick()
  }

  #wait(): void {
    if (this.#planned === 0) return
    this.#planned = this.#ticksUntilDue()
    const wakeMs = this.#dueMs + (this.#planned - 1) * this.#tickMs
    this.#cancel = this.#clock.after(Math.max(0, wakeMs - this.#clock.nowMs()), () => {
      const nowMs = this.#clock.nowMs()
      this.#runQuietTicks(Number.POSITIVE_INFINITY)
      if (this.#planned > 0) this.#tick()
      if (this.#dueMs < nowMs) this.#dueMs = nowMs + this.#tickMs
      this.#wait()
    })
  }
}
