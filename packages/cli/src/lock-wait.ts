import { setTimeout as delay } from 'node:timers/promises'
import { exitCodeFor, exitCodes, isLostInOutage } from './exit-codes.ts'

/** The pause between two attempts to reach the cluster during an outage. */
const PAUSE_MS = 500

/**
 * Waits for a lock, and asks again in a new session if an outage ends the old one.
 * It throws if the cluster cannot be reached at the start, or at the end of the wait.
 * @param acquire opens a session, and waits for the lock for the given time. -1 means no limit.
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

/**
 * Returns true if an error means that the cluster was unreachable.
 * A timeout counts, because a leader may have appeared just after it.
 */
function isAway(error: unknown): boolean {
  const { code } = error as { readonly code?: string }
  return code === 'deadline' || exitCodeFor(code, true) === exitCodes.unreachable
}
