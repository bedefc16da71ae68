import { type Foreign, has } from './shape.ts'

// Pools do not show who has a connection. But as long as it is not released, its user is the same.

/** How often each connection was released, and for each pool how often any of its connections was. */
const releases = new WeakMap<object, number>()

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

function countReleases(pool: Foreign): void {
  releases.set(pool, 0)
  // mysql2 gives a connection to a waiting user without an event, and older versions of pg have no event for a release.
  const method = has(pool, 'releaseConnection') ? 'releaseConnection' : '_release'
  const release = pool[method]
  pool[method] = (connection: object, ...rest: unknown[]) => {
    for (const one of [pool, connection]) releases.set(one, (releases.get(one) ?? 0) + 1)
    return release.call(pool, connection, ...rest)
  }
}
