import type { State } from '../state.ts'
import { type Database, differ } from './database.ts'
import { isBehind, type Report } from './report.ts'
import { otherTable } from './two-tables.ts'

/**
 * Returns true if the table of numbers that a client has checked is the application's real database, and not a copy or
 * a lagging replica. This rule is for a table at a location from which the database has moved away. It is stricter than
 * `isDatabase`: such a table does not become the real database only because no client reports from the current one.
 */
export function isDatabaseInFormerPlace(
  state: State,
  database: Database,
  report: Report,
  isStart: boolean,
): boolean {
  const { observer, latest, lacksLast } = report
  const { checkedBy, servers = [] } = database.value
  if (!isBehind(report) || checkedBy === undefined) return true
  // The table that the client has checked is the real database, and not a copy, if it has the number that was confirmed
  // since the last check. It is also the real database if the client itself committed the latest number and cannot find
  // it any more: the database has then lost that row.
  if (latest && (latest.isFound ? latest.isNew : database.latest?.session === observer.session)) return true
  // The checked table is on a database server that no recent accepted check has reported. Assume that this server has
  // taken over as the real database.
  if (!servers.includes(observer.timeline)) return true
  // The same session made the previous check of the table, and cannot find the marker row of that check any more. So
  // the table is the real database, which has lost data, and not a copy.
  if (lacksLast && checkedBy.session === observer.session) return true
  if (differ(checkedBy, observer, 'timeline', 'address', 'catalog')) return false
  // The checked table lacks rows and is at the same location as in the previous check, so the real database seems to
  // have lost data. But a client that does not report its catalog (database name) may see another table. So its report
  // counts only if the client is starting, or if the session of the previous check has ended and no second table is in
  // use (`isAlone`).
  const isAlone =
    !state.sessions.table.has(checkedBy.session) && otherTable(state, database, observer.seenMs) === undefined
  return isStart || (lacksLast && (isAlone || (checkedBy.catalog !== '-' && observer.catalog !== '-')))
}
