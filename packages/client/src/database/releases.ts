import { type Foreign, has } from './shape.ts'

// mysql2 does not show who has a connection, and gives it to a waiting user without an event. So its releases are counted.

const releases = new WeakMap<object, number>()
const watchedPools = new WeakSet<object>()

/**
 * Returns a function that says whether the connection's present user still has it.
 *
 * @param connection that of mysql2's interface with callbacks
 */
export function watchRelease(connection: Foreign): () => boolean {
  const pool = connection?._pool
  if (!has(pool, 'releaseConnection')) return () => false
  if (!watchedPools.has(pool)) {
    watchedPools.add(pool)
    const { releaseConnection } = pool
    pool.releaseConnection = (released: object) => {
      releases.set(released, (releases.get(released) ?? 0) + 1)
      return releaseConnection.call(pool, released)
    }
  }
  const before = releases.get(connection)
  return () => releases.get(connection) === before
}
