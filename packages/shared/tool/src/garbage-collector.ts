import { PerformanceObserver } from 'node:perf_hooks'
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8'

/**
 * An option of Node. During a full collection V8's threads work for seconds, and the usual four would leave the main thread a fifth
 * of two cores. They must not have a lower priority, because the main thread waits for them.
 */
export const V8_POOL_OPTION = '--v8-pool-size=1'
/** The size of V8's old space from which a short pause matters more than the memory of the young generation. */
const LARGE_OLD_SPACE_BYTES = 128 * 2 ** 20

/**
 * Keeps the garbage collector from stopping a member for as long as an election time-out, and from taking needless memory.
 * It changes no size that a user can set with NODE_OPTIONS.
 *
 * Call it when all threads have loaded their code, because V8 rejects the code cache after a flag has changed.
 */
export function tuneGarbageCollector(): void {
  // Under light load, V8 lets the heap grow by only 8 MiB, so a leader would have a full collection every 20 s.
  setFlagsFromString('--heap-growing-percent=100')
  // A collection of young objects takes as long as there are survivors. While the ledger grows, all of them survive.
  setFlagsFromString('--minor-gc-task-trigger=20')
  promotePagesOnlyInLargeHeap()
}

/**
 * With page promotion, a full collection moves whole pages from the young generation to the old one, and does not copy their
 * objects. That shortens the pause of a large heap. But other pages then take their place, so in time all 128 MiB of the young
 * generation become resident, although only the first fifth is in use.
 */
function promotePagesOnlyInLargeHeap(): void {
  let isPromoting = true
  const decide = (): void => {
    const old = getHeapSpaceStatistics().find(({ space_name }) => space_name === 'old_space')
    const isLarge = (old?.space_used_size ?? 0) >= LARGE_OLD_SPACE_BYTES
    if (isLarge !== isPromoting) setFlagsFromString(isLarge ? '--page-promotion' : '--no-page-promotion')
    isPromoting = isLarge
  }
  decide()
  new PerformanceObserver(decide).observe({ type: 'gc' })
}
