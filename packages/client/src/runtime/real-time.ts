// The real clocks and timers, for use while an application's tests have installed fake ones. The cluster keeps real
// time, so a client that followed the fake time would lose its session, or wait forever. The functions are saved when
// this module loads.

export const setTimeout = realOf(globalThis.setTimeout, 'setTimeout')
export const clearTimeout = realOf(globalThis.clearTimeout, 'clearTimeout')
export const setImmediate = realOf(globalThis.setImmediate, 'setImmediate')
export const queueMicrotask = realOf(globalThis.queueMicrotask, 'queueMicrotask')
export const nextTick = realOf(process.nextTick, 'nextTick')
export const performance = realOf(globalThis.performance, 'performance')
const RealDate = realOf(Date, 'Date')

/** Returns the real wall-clock time in epoch milliseconds. */
export function wallNow(): number {
  return RealDate.now()
}

export function delay(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms))
}

/**
 * Returns the original of a global that is already faked, or else the global itself. Jest and Vitest use the library
 * `@sinonjs/fake-timers`, which stores the original of a fake in `fake.clock`, under its name with a leading `_`.
 */
function realOf<T>(current: T, name: string): T {
  return (current as { clock?: Record<string, T> } | undefined)?.clock?.[`_${name}`] ?? current
}
