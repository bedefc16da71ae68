import type { State } from '../state.ts'
import { type Database, type DatabaseChange, type DatabaseRow, differ, type Observer } from './database.ts'
import { isHeld, isReservedForDatabase } from './held-doubts.ts'
import { changeOfOtherPlace } from './moves.ts'
import { isBehind, isComplete, nextTask, ownMarkCounter, type Report } from './report.ts'
import {
  CHECKED,
  markText,
  type TableCheckRequest,
  type TableCheckResult,
  type Task,
  WAIT_MS,
  WAITS_MAX,
} from './task.ts'

// Decides which of several tables with the same database id is the real database. The others may be a copy, the old
// server of a moved database, or a lagging server. The real database is the table that gets the new documents. Rows
// that another table lacks do not count as lost.

/** A second table with the same database id is ignored when no client has checked it for this time. */
export const OTHER_TABLE_TIMEOUT_MS = 600_000
/** The time within which every client asks whether a table check is due. Clients ask every two seconds. */
const ROUND_MS = 2_500
/**
 * Old marks (marker rows) are deleted from a second table only after it has lacked the newest rows for this time. By
 * then it cannot be the real database in the middle of a restore, so its old marks are not needed as evidence.
 */
const OTHER_TABLE_PRUNE_MS = 60_000
/**
 * The time that database servers which replicate to each other get to deliver a row, before the row is reported as
 * missing.
 */
const LAG_MS = 15_000

/**
 * Returns the second table with this database's id. Returns undefined unless a client has checked that table within
 * `OTHER_TABLE_TIMEOUT_MS` and is still connected.
 */
export function otherTable(
  { sessions }: State,
  { value: { other } }: Database,
  wallMs: number,
): DatabaseRow['other'] {
  if (other === undefined || wallMs - other.checkedBy.seenMs >= OTHER_TABLE_TIMEOUT_MS) return undefined
  return sessions.table.has(other.checkedBy.session) ? other : undefined
}

/**
 * Returns true if the rows that a table lacks may still arrive, because two database servers replicate to each other
 * and the time allowed for lag has not passed.
 */
export function mayLag({ value: { replicatedMs, missingSinceMs = 0 } }: Database, wallMs: number): boolean {
  return (
    isReplicated(replicatedMs, missingSinceMs) && wallMs - Math.max(replicatedMs!, missingSinceMs) < LAG_MS
  )
}

/**
 * Returns true if the table that a client has checked is the real database, and not a second table with the same id.
 * Two tables are assumed only while clients report from both.
 *
 * @param start the client's task if the client is starting, else undefined
 */
export function isDatabase(state: State, database: Database, report: Report, start?: Task): boolean {
  const { observer, latest, lacksLast, hasLost } = report
  const { checkedBy, other, mark = 0, servers = [] } = database.value
  if (!isBehind(report) || checkedBy === undefined) return true
  // The checked table is the real database, and not a copy, if it has the latest confirmed number, and that number is
  // new since the last check or the table also has a number that was recorded as lost. It is also the real database if
  // the client itself committed the latest number and cannot find it any more.
  if (latest && (latest.isFound ? latest.isNew || hasLost : database.latest?.session === observer.session))
    return true
  // If the checked table is on a database server that no recent accepted check has reported, assume a failover to that
  // server. Its table then counts as the real database.
  if (!servers.includes(observer.timeline)) return true
  // If the same session made the last check and cannot find the mark (marker row) that it inserted then, its table is
  // the real database, which has lost rows, and not a copy.
  if (lacksLast && checkedBy.session === observer.session) return true
  // A starting client's table counts as the real database if the client has waited the full time, and no other client
  // has meanwhile checked the table that counted as the real database until now. All clients were asked to check during
  // that wait.
  if (start !== undefined && start.step >= WAITS_MAX && mark <= start.beganMs) return true
  if (differ(checkedBy, observer, 'timeline')) return false
  // A table at another location may become the real database if the client of the last accepted check has ended, and
  // the two tables were never in use at the same time. The second condition keeps an old table with a forgotten worker
  // from taking over at night, when the other programs are stopped.
  const isAlone =
    !state.sessions.table.has(checkedBy.session) && (other === undefined || other.sinceMs > checkedBy.seenMs)
  if (differ(checkedBy, observer, 'address', 'catalog')) return isAlone
  // The checked table lacks rows, and is in the same location as at the last check, so the real database seems to have
  // lost them. But a client that does not report its catalog (database name) may see another table. So its report
  // counts only if it is starting, or if the client of the last accepted check has ended (`isAlone`).
  return (
    start !== undefined || (lacksLast && (isAlone || (checkedBy.catalog !== '-' && observer.catalog !== '-')))
  )
}

/**
 * Records a second table that has the database's id but is not the real database, and returns the response for the
 * client that checked it.
 */
export function noteOtherTable(
  state: State,
  database: Database,
  { observer, mark, hasOtherMark }: Report,
): TableCheckResult {
  const { core, sequences } = state
  const { namespace, id } = database.value
  const known = otherTable(state, database, core.wallMs)
  sequences.databases.change(database, {
    other: { checkedBy: observer, mark, sinceMs: known?.sinceMs ?? core.wallMs },
    ...changeOfOtherPlace(database, observer),
    // A newly found second table with the same database id may still turn out to be the real database. So a missing row
    // must not free the numbers that were reserved until now (`heldUpTo`), and all clients are asked to check their
    // tables.
    ...(known === undefined && { heldUpTo: core.order, askedUntilMs: core.wallMs + ROUND_MS }),
  })
  // This client uses a second table, not the real database. Find the unsettled numbers that it could try to settle.
  // While there are any, the response must be `unread`: after `checked`, the client would roll back the numbers whose
  // rows its table lacks.
  const ids = sequences.databases.idsLike(id)
  const open = [
    ...sequences.doubts.bound.of(ids),
    ...sequences.bound.of(ids).filter(({ owner }) => owner.session.id === observer.session),
  ]
  if (open.some((one) => !isHeld(one) && isReservedForDatabase(state, one, namespace, id)))
    return { verdict: 'unread' }
  if (known === undefined || !hasOtherMark || core.wallMs - known.sinceMs < OTHER_TABLE_PRUNE_MS)
    return CHECKED
  return { ...CHECKED, prune: { counter: ownMarkCounter(database), mark: markText(known.mark) } }
}

/**
 * Returns the updates to a database's row after a check of its real table: whether a second table with the same id
 * still exists, and whether two servers replicate to each other.
 */
export function changeOfTables({ core }: State, { value }: Database, report: Report): DatabaseChange {
  const { checkedBy, mark = 0, other, servers = [], replicatedMs } = value
  const { observer, lacksLast } = report
  const hasMoved = checkedBy !== undefined && differ(checkedBy, observer, 'timeline')
  const hasReturned = hasMoved && servers.includes(observer.timeline)
  const isGone = lacksLast || report.hasOtherMark || other?.checkedBy.session === observer.session
  return {
    twinMs: undefined,
    ...(isGone && { other: undefined }),
    ...(lacksLast && { abandoned: mark }),
    // If the checked table has the abandoned mark (a marker row that a later check did not find in another table), it
    // was the real database before and has become so again. Record the table that was accepted in between as the second
    // table with this database id.
    ...(lacksLast &&
      report.hasAbandoned &&
      checkedBy && { other: { checkedBy, mark, sinceMs: core.wallMs } }),
    ...((lacksLast || (hasMoved && !hasReturned)) && { askedUntilMs: core.wallMs + ROUND_MS }),
    ...(hasReturned &&
      (isComplete(report) || isReplicated(replicatedMs, core.wallMs)) && { replicatedMs: core.wallMs }),
  }
}

/**
 * Decides whether a starting client has connected to a copy of the database. A copy looks like a restored or promoted
 * database, except that other clients still insert new marks (marker rows) into the original. So the client waits for
 * such a mark, and its counts change nothing meanwhile. Returns undefined if the client may use the table.
 */
export function examineStart(
  state: State,
  database: Database,
  start: NonNullable<TableCheckRequest['start']>,
  task: Task,
  report: Report,
): TableCheckResult | undefined {
  const { mark } = database.value
  if (mark === undefined || (start === 'samePlace' && isNoCopy(database, report))) return undefined
  if (mark > task.beganMs) return report.lacksLast ? { verdict: 'copy' } : undefined
  if (task.step < WAITS_MAX) {
    state.sequences.databases.change(database, { isAsked: true })
    return nextTask(state, database, task, { waitMs: WAIT_MS })
  }
  return start === 'samePlace' || isComplete(report) ? undefined : { verdict: 'copy' }
}

/**
 * Returns true if the table `tranca_numbers` that a starting client reports is certainly in the real ERP database, and
 * not in a copy. Call it only if the server identity that is stored in that table matches the server on which the
 * client has found it.
 */
function isNoCopy({ value: { checkedBy, servers, replicatedMs } }: Database, report: Report): boolean {
  const { observer, latest } = report
  // The table is not a copy if it has the mark (marker row) of the last accepted check. The same holds for the
  // abandoned mark, which shows that the table was the real database before a copy replaced it. A copy must not lock
  // its original out.
  if (!report.lacksLast || report.hasAbandoned) return true
  if (checkedBy === undefined) return false
  const isElsewhere = differ(serverOf(checkedBy), serverOf(observer), 'timeline', 'catalog')
  const isPeer = servers?.includes(observer.timeline) === true && isReplicated(replicatedMs, observer.seenMs)
  // If the table is on another server than at the last check, and stores that server's identity, an administrator has
  // recorded a move. Accept the move if the table has the latest document, or if the two servers replicate to each
  // other.
  return isElsewhere && (latest?.isFound !== false || isPeer)
}

function isReplicated(replicatedMs: number | undefined, wallMs: number): boolean {
  return replicatedMs !== undefined && wallMs - replicatedMs < OTHER_TABLE_TIMEOUT_MS
}

/**
 * Removes PostgreSQL's timeline number from the server identity that a client has reported. A physical copy has the
 * same identity as its original, except for this number at the end.
 */
function serverOf(observer: Observer): Observer {
  return { ...observer, timeline: observer.timeline.replace(/\/[0-9A-F]{8}$/, '') }
}
