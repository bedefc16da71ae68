/** How many requests are sent at once. The leader combines them into few log entries. */
export const BATCH_SIZE = 1_000

/** Session options with a long TTL, for a command that holds nothing and may be too busy to renew its session. */
export const LONG_WORK = { ttlMs: 600_000 } as const

/**
 * Runs `work` for many items at once, batch after batch. It stops after a batch with a failure, and throws the first one.
 *
 * @param onBatch gets the count of items that are done
 */
export async function inBatches<T>(
  items: readonly T[],
  work: (item: T) => Promise<unknown>,
  onBatch?: (done: number) => void,
): Promise<void> {
  for (let from = 0; from < items.length; from += BATCH_SIZE) {
    const batch = items.slice(from, from + BATCH_SIZE)
    for (const result of await Promise.allSettled(batch.map(work))) {
      if (result.status === 'rejected') throw result.reason
    }
    onBatch?.(from + batch.length)
  }
}
