import { constants, type NodeGCPerformanceDetail, PerformanceObserver } from 'node:perf_hooks'
import { getHeapSpaceStatistics } from 'node:v8'
import { measureMemory } from 'node:vm'

/** The garbage collector. Only the heap right after a full collection says how much is in use. */
export interface Collector {
  /** What the process took before it had read any data. */
  readonly baseBytes: number
  /** Calls the listener after each full collection. Returns a function that ends this. */
  watch(listener: (liveBytes: number) => void): () => void
  /** Resolves after the next full collection, and begins one if none comes by itself. */
  collect(): Promise<unknown>
}

export function ownCollector(): Collector {
  return {
    baseBytes: oldBytes(),
    watch(listener) {
      const observer = new PerformanceObserver((list) => {
        const entries = list.getEntries() as { detail?: NodeGCPerformanceDetail }[]
        if (entries.some(({ detail }) => detail?.kind === constants.NODE_PERFORMANCE_GC_MAJOR))
          listener(oldBytes())
      })
      observer.observe({ entryTypes: ['gc'] })
      return () => observer.disconnect()
    },
    // V8 begins an incremental collection within 20 s. With a large heap, `gc()` would stop the member for longer than an election takes.
    collect: async () => measureMemory(),
  }
}

function oldBytes(): number {
  return getHeapSpaceStatistics()
    .filter(({ space_name }) => !space_name.startsWith('new_'))
    .reduce((sum, { space_used_size }) => sum + space_used_size, 0)
}
