import { setTimeout as delay } from 'node:timers/promises'
import { limits } from './limits.ts'

/** Waits for `ms` milliseconds. An abort ends the wait early, without an error. */
export async function pause(ms: number, signal?: AbortSignal): Promise<void> {
  await delay(Math.max(0, ms), undefined, signal && { signal }).catch(() => undefined)
}

/** Polls the condition until it holds. Returns false if the time has passed or the signal has fired before that. */
export async function waitFor(
  condition: () => boolean | Promise<boolean>,
  withinMs: number,
  signal?: AbortSignal,
): Promise<boolean> {
  const untilMs = performance.now() + withinMs
  while (!signal?.aborted) {
    if (await condition()) return true
    if (performance.now() >= untilMs) break
    await pause(limits.pollMs, signal)
  }
  return false
}
