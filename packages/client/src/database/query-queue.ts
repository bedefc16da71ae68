import type { Foreign } from './shape.ts'

/**
 * Delays the queries that others send to a `pg` client until the library's `read`, which is already sent, has finished.
 * pg 9 refuses a query while another one runs, and the application cannot know of that read. Returns the read's result.
 */
export function delayQueries<T>(client: Foreign, read: Promise<T>): Promise<T> {
  const { query } = client
  const isOwn = Object.hasOwn(client, 'query')
  const finished = Promise.allSettled([read])
  const result = finished.then(() => {
    if (isOwn) client.query = query
    else delete client.query
    return read
  })
  client.query = (config: Foreign, ...rest: unknown[]) => {
    const sent = finished.then(() => query.call(client, config, ...rest))
    // Return what pg returns: a cursor or stream itself, nothing for a query with a callback, and otherwise a promise.
    if (typeof config?.submit === 'function') return config
    return [config?.callback, ...rest].some((one) => typeof one === 'function') ? undefined : sent
  }
  return result
}
