import { setFlagsFromString } from 'node:v8'

/** With a changed flag, V8 rejects the code cache. By this time a member and its gateway have loaded their code. */
export const TUNE_AFTER_MS = 5_000
/**
 * An option of Node. During a full collection V8's threads work for seconds, and the usual four would leave the main thread a fifth
 * of two cores. They must not have a lower priority, because the main thread waits for them.
 */
export const V8_POOL_OPTION = '--v8-pool-size=1'

/** Keeps the garbage collector from stopping a member for as long as an election time-out. */
export function tuneGarbageCollector(): void {
  // Under light load, V8 lets the heap grow by only 8 MiB, so a leader would have a full collection every 20 s.
  setFlagsFromString('--heap-growing-percent=100')
  // A collection of young objects takes as long as there are survivors. While the ledger grows, all of them survive.
  setFlagsFromString('--minor-gc-task-trigger=20')
}
