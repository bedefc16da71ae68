const SLAB_SIZE = 64 * 1024
/**
 * The size of the largest Raft entry that is stored in a slab (a block of memory that several entries share). The limit
 * keeps the unused space at the end of a slab small.
 */
const SHARED_SIZE_MAX = SLAB_SIZE / 8

let slab = Buffer.allocUnsafeSlow(0)
let used = 0

/**
 * Returns uninitialized memory for the data of a Raft entry. Small buffers are slices of a larger block (a slab), and
 * one live buffer keeps its whole slab in memory. The log keeps an entry for a long time, so a slab of Node's own pool
 * would stay in memory with all the old requests and responses in it. Here an entry shares its slab only with its
 * neighbors in the log, which are dropped at the same time.
 */
export function allocateEntryData(size: number): Buffer {
  if (size > SHARED_SIZE_MAX) return Buffer.allocUnsafeSlow(size)
  if (used + size > slab.length) {
    slab = Buffer.allocUnsafeSlow(SLAB_SIZE)
    used = 0
  }
  used += size
  return slab.subarray(used - size, used)
}
