import { setTimeout as delay } from 'node:timers/promises'

export interface UntilOptions {
  /**
   * How long to wait. The default is five minutes, because a cluster can take a minute to start on an overloaded
   * machine.
   */
  readonly timeoutMs?: number | undefined
  readonly pollMs?: number | undefined
  readonly signal?: AbortSignal | undefined
}

export class NotInTimeError extends Error {
  override readonly name = 'NotInTimeError'
  readonly code = 'NOT_IN_TIME'
}

/**
 * Calls `look` repeatedly until it returns neither `undefined` nor `false`, and returns that value. For tests and drills.
 *
 * @throws NotInTimeError that names `what`
 */
export async function until<T>(
  what: string,
  look: () => T | undefined | false | Promise<T | undefined | false>,
  { timeoutMs = 300_000, pollMs = 10, signal }: UntilOptions = {},
): Promise<T> {
  const endMs = performance.now() + timeoutMs
  for (;;) {
    const found = await look()
    if (found !== undefined && found !== false) return found
    if (performance.now() >= endMs) throw new NotInTimeError(`${what}: not within ${timeoutMs} ms`)
    await delay(pollMs, undefined, { signal })
  }
}
