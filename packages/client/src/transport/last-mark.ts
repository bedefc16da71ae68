import type { Clock } from '../runtime/clock.ts'

/**
 * Stores the last mark that a cluster sent to this process. A mark is a signed record of the cluster's progress. The
 * client sends it back later, so that the cluster can detect that it was reset to older data.
 */
export interface LastMark {
  bytes: Uint8Array | undefined
}

const CLUSTERS_MAX = 64

/**
 * The last mark (signed record of progress) of each cluster, stored for each process. The clock object identifies the
 * process, because a simulation runs many simulated processes in one real process.
 */
const processes = new WeakMap<Clock, Map<string, LastMark>>()

/**
 * Returns the object that stores the last mark (signed record of progress) of the cluster at these addresses. All
 * sessions with the same addresses share the object, so a new session can send the mark that a lost session received.
 */
export function lastMarkOf(clock: Clock, addresses: readonly string[]): LastMark {
  const clusters = processes.getOrInsert(clock, new Map<string, LastMark>())
  const key = addresses.toSorted().join()
  const mark = clusters.get(key) ?? { bytes: undefined }
  // Move this cluster's entry to the end of the map, so that the least recently used entry is evicted first.
  clusters.delete(key)
  clusters.set(key, mark)
  if (clusters.size > CLUSTERS_MAX) clusters.delete(clusters.keys().next().value!)
  return mark
}
