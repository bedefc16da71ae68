import { PerformanceObserver } from 'node:perf_hooks'
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8'

/**
 * The option of Node that gives V8 one helper thread. During a full garbage collection, the usual four would leave the
 * main thread a fifth of two cores for seconds. A lower priority would not help, because the main thread waits for
 * them.
 */
export const V8_POOL_OPTION = '--v8-pool-size=1'
/**
 * The size of V8's long-lived objects (the old space) from which the heap counts as large. In a large heap, the garbage
 * collector is tuned for short pauses, at the cost of more memory.
 */
const LARGE_OLD_SPACE_BYTES = 128 * 2 ** 20

/**
 * Sets V8's flags so that garbage collection takes no needless memory, and does not pause a cluster member for so long
 * that the others elect a new leader. Heap sizes that a user can set with NODE_OPTIONS are not changed.
 *
 * Call this function after all threads have loaded their code, because V8 rejects its cache of compiled code once a
 * flag has changed.
 */
export function tuneGarbageCollector(): void {
  // Under light load, V8 lets the heap grow by only 8 MiB, so a leader would have a full collection every 20 s.
  setFlagsFromString('--heap-growing-percent=100')
  // Collect young objects early. Such a collection takes longer the more objects survive, and all of them do while the
  // ledger grows.
  setFlagsFromString('--minor-gc-task-trigger=20')
  promotePagesOnlyInLargeHeap()
}

/**
 * Turns V8's page promotion on only while the heap is large. With page promotion, a full garbage collection hands whole
 * memory pages from the young generation to the old one instead of copying their objects, which shortens the pause of a
 * large heap. But the young generation then gets other pages, so in time all its 128 MiB occupy physical memory,
 * although only the first fifth is in use.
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
