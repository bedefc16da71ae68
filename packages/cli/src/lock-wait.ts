import { setTimeout as delay } from 'node:timers/promises'
import { exitCodeFor, exitCodes, isLostInOutage } from './exit-codes.ts'

/** Between two attempts to reach the cluster. */
const PAUSE_MS = 500

/**
 * Waits for a lock through outages. A session that only waited has lost nothing but its place in the queue, so a new one asks
 * again. A cluster that cannot be reached at the start, or at the end of the wait, is an error.
 *
 * @param acquire opens a session, and waits for the given time; -1: without an end
 */
export async function throughOutages<T>(
  acquire: (waitMs: number) => Promise<T>,
  { waitMs, signal, onOutage }: { readonly waitMs: number; readonly signal: AbortSignal; onOutage(): void },
): Promise<T> {
  const untilMs = waitMs < 0 ? Number.POSITIVE_INFINITY : performance.now() + waitMs
  let hasWaited = false
  for (let leftMs = waitMs; ;) {
    try {
      return await acquire(leftMs)
    } catch (error) {
      const isLost = isLostInOutage(error)
      const isOutage = isLost || (hasWaited && isAway(error))
      if (!isOutage || performance.now() + PAUSE_MS >= untilMs) throw error
      if (isLost) onOutage()
      hasWaited = true
    }
    await delay(PAUSE_MS, undefined, { signal })
    if (waitMs >= 0) leftMs = Math.max(1, Math.ceil(untilMs - performance.now()))
  }
}

/** `deadline`: a leader has appeared just after the attempt. */
function isAway(error: unknown): boolean {
  const { code } = error as { readonly code?: string }
  return code === 'deadline' || exitCodeFor(code, true) === exitCodes.unreachable
}
