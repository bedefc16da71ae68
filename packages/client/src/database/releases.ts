import { type Foreign, has } from './shape.ts'

// This file counts how often the connections of a database pool are released. A pool does not show who holds a
// connection, but a connection that has not been released still has the same user.

/** The count of releases for each database connection, and for each pool the total over its connections. */
const releases = new WeakMap<object, number>()
/**
 * For each database connection, the library's pending read that must finish before the connection returns to its pool.
 */
const reads = new WeakMap<object, Promise<unknown>>()

/**
 * Returns a function that gives true as long as the watched connection has not been released to its pool since this
 * call.
 *
 * @param pool a pool of `pg`, or a pool of the callback API of `mysql2`
 * @param watched a connection of that pool; or, if the connection is unknown, the pool itself, to watch all its
 *   connections
 */
export function watchReleases(pool: Foreign, watched: object = pool): () => boolean {
  if (!has(pool, 'releaseConnection') && !has(pool, '_release')) return () => false
  if (!releases.has(pool)) countReleases(pool)
  const before = releases.get(watched)
  return () => releases.get(watched) === before
}

/**
 * Delays the return of a connection to its `pg` pool until a read has finished. `pool.end()` would abort a statement
 * that runs on a returned connection.
 *
 * @param read the pending read; it must have a timeout, and must never reject
 */
export function delayRelease(pool: Foreign, connection: object, read: Promise<unknown>): void {
  if (!has(pool, '_release')) return
  if (!releases.has(pool)) countReleases(pool)
  reads.set(connection, read)
  void read.then(() => reads.get(connection) === read && reads.delete(connection))
}

function countReleases(pool: Foreign): void {
  releases.set(pool, 0)
  // Wrap the pool's release method instead of listening for an event. mysql2 passes a connection to a waiting caller
  // without an event, and older versions of pg have no release event.
  const method = has(pool, 'releaseConnection') ? 'releaseConnection' : '_release'
  const release = pool[method]
  pool[method] = (connection: object, ...rest: unknown[]) => {
    for (const one of [pool, connection]) releases.set(one, (releases.get(one) ?? 0) + 1)
    const giveBack = () => release.call(pool, connection, ...rest)
    return reads.has(connection) ? void reads.get(connection)!.then(giveBack) : giveBack()
  }
}
