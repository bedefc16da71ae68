import { constants, PerformanceObserver } from 'node:perf_hooks'
import { getHeapSpaceStatistics } from 'node:v8'
import { measureMemory } from 'node:vm'

/**
 * Access to the garbage collector, for measuring memory. The heap size shows the memory that is really in use only
 * right after a full collection.
 */
export interface Collector {
  /** The heap that the process used before it loaded any data, in bytes. */
  readonly baseBytes: number
  /**
   * Calls the listener with the live heap size after each full garbage collection. Returns a function that removes the
   * listener.
   */
  watch(listener: (liveBytes: number) => void): () => void
  /** Resolves after the next full garbage collection, and triggers one if none happens by itself. */
  collect(): Promise<unknown>
}

export function ownCollector(): Collector {
  return {
    baseBytes: oldBytes(),
    watch(listener) {
      const observer = new PerformanceObserver((list) => {
        const entries = list.getEntries() as { detail?: { kind: number } }[]
        if (entries.some(({ detail }) => detail?.kind === constants.NODE_PERFORMANCE_GC_MAJOR))
          listener(oldBytes())
      })
      observer.observe({ entryTypes: ['gc'] })
      return () => observer.disconnect()
    },
    // `measureMemory` makes V8 start an incremental garbage collection within 20 s. With a large heap, a call to `gc()`
    // would block the member for longer than the election timeout.
    collect: async () => measureMemory(),
  }
}

function oldBytes(): number {
  return getHeapSpaceStatistics()
    .filter(({ space_name }) => !space_name.startsWith('new_'))
    .reduce((sum, { space_used_size }) => sum + space_used_size, 0)
}
