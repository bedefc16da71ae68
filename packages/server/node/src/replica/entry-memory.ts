const SLAB_SIZE = 64 * 1024
/** The largest entry that shares a slab. It limits the space that stays unused at the end of a slab. */
const SHARED_SIZE_MAX = SLAB_SIZE / 8

let slab = Buffer.allocUnsafeSlow(0)
let used = 0

/**
 * Returns uninitialized memory for the data of a Raft entry. The log keeps an entry for a long time, and a buffer keeps
 * its whole slab alive. In Node's own pool, that slab would be full of requests and responses. Here an entry shares it
 * only with its neighbors in the log, which are dropped at the same time.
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
