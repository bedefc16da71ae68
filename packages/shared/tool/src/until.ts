import { setTimeout as delay } from 'node:timers/promises'

export interface UntilOptions {
  /** The default only ends what hangs: a cluster takes a minute to start where ten programs want each core. */
  readonly timeoutMs?: number | undefined
  readonly pollMs?: number | undefined
  readonly signal?: AbortSignal | undefined
}

export class NotInTimeError extends Error {
  override readonly name = 'NotInTimeError'
  readonly code = 'NOT_IN_TIME'
}

/**
 * Looks until `look` returns something else than `undefined` or `false`, and returns that. For tests and drills.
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
