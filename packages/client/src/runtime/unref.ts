import { delayMaxMs } from '../limits.ts'
import type { Transport } from '../transport/transport.ts'
import type { Clock, Timer } from './clock.ts'

const unrefClocks = new WeakMap<Clock, Clock>()

/**
 * Returns a wrapper of the clock whose timers do not keep the Node.js process running. The same clock always gets the
 * same wrapper, because the rate limiter `Pacer` groups sessions by their clock object.
 */
export function unrefClock(clock: Clock): Clock {
  if (!unrefClocks.has(clock)) unrefClocks.set(clock, withUnrefTimers(clock))
  return unrefClocks.get(clock)!
}

function withUnrefTimers(clock: Clock): Clock {
  return {
    now: () => clock.now(),
    ...(clock.wallNow && { wallNow: clock.wallNow.bind(clock) }),
    ...(clock.bootNow && { bootNow: clock.bootNow.bind(clock) }),
    defer: (callback) => clock.defer(callback),
    ...(clock.endOfTurn && { endOfTurn: clock.endOfTurn.bind(clock) }),
    clearTimer: (timer) => clock.clearTimer(timer),
    setTimer(callback, delayMs) {
      const timer = clock.setTimer(callback, delayMs)
      ;(timer as Partial<NodeJS.Timeout> | undefined)?.unref?.()
      return timer
    },
  }
}

/** Returns a wrapper of the transport whose connections do not keep the Node.js process running. */
export function unrefTransport(transport: Transport): Transport {
  return {
    isPlain: transport.isPlain === true,
    dial(address, handlers, attempt) {
      const wire = transport.dial(address, handlers, attempt)
      wire.unref?.()
      return wire
    },
  }
}

/** Keeps the Node.js process from exiting while any promise that was passed to `during` is pending. */
export class KeepRunning {
  readonly #clock: Clock
  #count = 0
  #timer: Timer

  constructor(clock: Clock) {
    this.#clock = clock
  }

  during<T>(promise: Promise<T>): Promise<T> {
    if (this.#count++ === 0) this.#timer = this.#clock.setTimer(() => undefined, delayMaxMs)
    return promise.finally(() => {
      if (--this.#count === 0) this.#clock.clearTimer(this.#timer)
    })
  }
}
