import type { Admin } from '@tranca/client'
import { type Asked, type Page, pageOf } from '@tranca/web/server'
import { type Connection, connections, connectionsOf } from './lists/connections.ts'
import type { Aged } from './reading.ts'
import type { Readings } from './readings.ts'

/**
 * Returns a page of the latest connections without a filter. This needs one request to the cluster, even with ten
 * thousand connections. Returns undefined if the page needs the whole list.
 */
export async function latestConnections(
  readings: Readings,
  admin: Admin,
  asked: Asked,
): Promise<Aged<Page<Connection>> | undefined> {
  const { sort, find, filters, page, size, keep } = asked
  if (sort !== connections.sort || find !== '' || filters.size > 0) return undefined
  // A tenant cannot use this shortcut, because the products' totals count the connections of all namespaces.
  if (readings.isTenant) return undefined
  const [latest, licenses, key] = await Promise.all([
    readings.latestGrants.get(admin),
    readings.licenses.get(admin),
    readings.key.get(admin),
  ])
  const { value: grants, atMs } = latest
  const counts = { inUse: 0, waived: 0, query: 0 }
  for (const { inUse, waived, query } of licenses.value.products) {
    counts.inUse += inUse
    counts.waived += waived
    counts.query += query
  }
  const total = counts.inUse + counts.waived + counts.query
  const oldest = grants.at(-1)?.grant ?? 0
  // The totals and the grants were read at slightly different times, so there may be more grants than the total.
  const isWhole = total <= grants.length
  const isHere = [...keep].every((id) => Number(id) >= oldest)
  if (!isWhole && (page * size > grants.length || !isHere)) return undefined
  const own = pageOf(connectionsOf(grants, key.value), connections, asked)
  return { value: isWhole ? own : { ...own, total, all: total, counts: { status: counts } }, atMs }
}
