import type { Cancel, Clock } from '../environment/clock.ts'

/**
 * Calls back once every `tickMs` on average. Timers are late, and election time-outs that are counted in
 * ticks must not grow with this delay. If the process was paused, the missed ticks are not repeated. Messages
 * from that time still wait in its sockets, and the silence of others does not count before these are read.
 *
 * Waking the process costs far more than a tick. So ticks in which nothing can happen run together with the next one that
 * matters, or before the next message.
 */
export class Ticker {
  readonly #clock: Clock
  readonly #tickMs: number
  readonly #onTick: () => void
  readonly #ticksUntilDue: () => number
  /** The time of the next tick. */
  #dueMs: number
  /** The timer runs so many ticks; 0: the ticker has stopped. */
  #planned = 1
  #cancel: Cancel | undefined

  /** @param ticksUntilDue which of the next ticks is the first that must run on time, from 1 */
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

  /** Handles a message after the ticks that have passed. The tick that matters is left to the timer. */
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
