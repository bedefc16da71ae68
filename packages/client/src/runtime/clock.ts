import { uptime } from 'node:os'
import { clearTimeout, nextTick, performance, setImmediate, setTimeout, wallNow } from './real-time.ts'

/**
 * The client's source of time and timers. The client uses only differences between values of `now`, so `now` must never
 * jump back. A simulator can pass its own implementation.
 */
export interface Clock {
  /** Returns the monotonic time in milliseconds. The value may have a fraction. */
  now(): number
  /**
   * Returns the wall-clock time in milliseconds. The client uses it only to detect that the machine has slept, because
   * this time then advances more than `now`.
   */
  wallNow?(): number
  /** Returns the milliseconds since the machine booted, including the time during which the machine slept. */
  bootNow?(): number
  setTimer(callback: () => void, delayMs: number): Timer
  clearTimer(timer: Timer): void
  /** Runs `callback` as soon as the program has finished handling the current event, like `process.nextTick`. */
  defer(callback: () => void): void
  /**
   * Runs `callback` after all events of the current turn of the event loop, so that the requests of all these events
   * are sent in one write. If this method is missing, `defer` is used.
   */
  endOfTurn?(callback: () => void): void
}

/** An opaque timer handle. Pass it only to the clock that created it. */
export type Timer = unknown

/**
 * The default clock. It uses `performance.now`, the standard timers of Node.js, and `setImmediate` for the end of an
 * event-loop turn. It keeps real time under the fake timers of Jest and Vitest.
 */
export const systemClock: Clock = {
  now: () => performance.now(),
  wallNow,
  bootNow: () => uptime() * 1_000,
  setTimer: (callback, delayMs) => setTimeout(callback, delayMs),
  clearTimer: (timer) => clearTimeout(timer as NodeJS.Timeout),
  // If `process.nextTick` is called inside a promise callback, its callback runs after all pending promise callbacks.
  defer: (callback) => nextTick(callback),
  endOfTurn: (callback) => void setImmediate(callback),
}
