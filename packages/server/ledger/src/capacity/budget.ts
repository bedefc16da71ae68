/** The memory that a member needs with an empty ledger, for its code, buffers and caches. */
const BASE_BYTES = 32 * 2 ** 20
/**
 * The share of the heap that the ledger may use. It is less than half, because a member that receives a snapshot holds
 * its old ledger, the snapshot's rows and the new ledger at the same time.
 */
const HEAP_SHARE = 0.4
/**
 * A new memory budget is at least this factor times the ledger's current size, so that small namespaces can keep
 * working.
 */
const HEADROOM = 1.1

/** Returns how many bytes of ledger data fit into a heap of this size. */
export function budgetBytesOf(heapBytes: number, usedBytes: number): number {
  return Math.floor(
    Math.max(Math.max(heapBytes - BASE_BYTES, heapBytes / 4) * HEAP_SHARE, usedBytes * HEADROOM),
  )
}
