/** The time functions that the node needs. The simulator provides its own. */
export interface Clock {
  /** Returns the monotonic time in milliseconds, from an arbitrary starting point. */
  nowMs(): number
  /** Returns the wall clock time in epoch milliseconds. Use it only for dates, never to measure a timeout. */
  wallMs(): number
  /** Calls `callback` once after `ms` milliseconds. Returns a function that cancels the timer. */
  after(ms: number, callback: () => void): Cancel
  /** Calls `callback` after the events of the current event loop turn have been handled. */
  endOfTurn(callback: () => void): void
}

export type Cancel = () => void

export const systemClock: Clock = {
  nowMs: () => performance.now(),
  wallMs: () => Date.now(),
  after(ms, callback) {
    const timer = setTimeout(callback, ms)
    return () => clearTimeout(timer)
  },
  endOfTurn(callback) {
    setImmediate(callback)
  },
}
