import { type Foreign, has } from './shape.ts'

// Pools do not show who has a connection. But as long as it is not released, its user is the same.

/** How often each connection was released, and for each pool how often any of its connections was. */
const releases = new WeakMap<object, number>()
/** For each connection, the read of the library that its release waits for. */
const reads = new WeakMap<object, Promise<unknown>>()

/**
 * Returns a function that says whether nothing was released since this call.
 *
 * @param pool of pg, or of mysql2's interface with callbacks
 * @param watched a connection of that pool; the pool itself if the connection is unknown
 */
export function watchReleases(pool: Foreign, watched: object = pool): () => boolean {
  if (!has(pool, 'releaseConnection') && !has(pool, '_release')) return () => false
  if (!releases.has(pool)) countReleases(pool)
  const before = releases.get(watched)
  return () => releases.get(watched) === before
}

/**
 * Delays the return of a connection to its pg pool. `pool.end()` breaks off a statement on a returned connection.
 *
 * @param read has a time limit, and never rejects
 */
export function delayRelease(pool: Foreign, connection: object, read: Promise<unknown>): void {
  if (!has(pool, '_release')) return
  if (!releases.has(pool)) countReleases(pool)
  reads.set(connection, read)
  void read.then(() => reads.get(connection) === read && reads.delete(connection))
}

function countReleases(pool: Foreign): void {
  releases.set(pool, 0)
  // mysql2 gives a connection to a waiting user without an event, and older versions of pg have no event for a release.
  const method = has(pool, 'releaseConnection') ? 'releaseConnection' : '_release'
  const release = pool[method]
  pool[method] = (connection: object, ...rest: unknown[]) => {
    for (const one of [pool, connection]) releases.set(one, (releases.get(one) ?? 0) + 1)
    const giveBack = () => release.call(pool, connection, ...rest)
    return reads.has(connection) ? void reads.get(connection)!.then(giveBack) : giveBack()
  }
}
