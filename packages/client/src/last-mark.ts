import type { Clock } from './clock.ts'

/** The last mark that a cluster gave to this process. It proves later how far the cluster had come. */
export interface LastMark {
  bytes: Uint8Array | undefined
}

const CLUSTERS_MAX = 64

/** A clock stands for a process, because a simulation runs many of them in one. */
const processes = new WeakMap<Clock, Map<string, LastMark>>()

/** All sessions with the same addresses share it, so a new session shows what a lost one has seen. */
export function lastMarkOf(clock: Clock, addresses: readonly string[]): LastMark {
  const clusters = processes.get(clock) ?? new Map<string, LastMark>()
  processes.set(clock, clusters)
  const key = addresses.toSorted().join()
  const mark = clusters.get(key) ?? { bytes: undefined }
  // The cluster that was asked for longest ago is forgotten first.
  clusters.delete(key)
  clusters.set(key, mark)
  if (clusters.size > CLUSTERS_MAX) clusters.delete(clusters.keys().next().value!)
  return mark
}
