// How feature level 7 tells the database from another table. Its entries are still replayed, so this file never changes.
// From level 9 on, it also judges a table in a place that the database has left.
import { type Database, differ } from '../database/database.ts'
import { isBehind, type Report } from '../database/report.ts'
import { otherTable } from '../database/two-tables.ts'
import type { State } from '../state.ts'

/** Whether the table of this report is the database. */
export function isDatabaseAtLevel7(
  state: State,
  database: Database,
  report: Report,
  isStart: boolean,
): boolean {
  const { observer, latest, lacksLast } = report
  const { checkedBy, servers = [] } = database.value
  if (!isBehind(report) || checkedBy === undefined) return true
  // It has got the latest document, or the program that has stored that document misses it.
  if (latest && (latest.isFound ? latest.isNew : database.latest?.session === observer.session)) return true
  // A server that was never seen has taken over.
  if (!servers.includes(observer.timeline)) return true
  // This program has itself seen the mark that it misses now.
  if (lacksLast && checkedBy.session === observer.session) return true
  if (differ(checkedBy, observer, 'timeline', 'address', 'catalog')) return false
  // The same table has gone back. A client of 0.3.0 does not name its catalog, so the one that has seen the mark decides, if it runs.
  const isAlone =
    !state.sessions.table.has(checkedBy.session) && otherTable(state, database, observer.seenMs) === undefined
  return isStart || (lacksLast && (isAlone || (checkedBy.catalog !== '-' && observer.catalog !== '-')))
}
