import type { State } from '../state.ts'
import { type Database, type DatabaseChange, type DatabaseRow, differ, type Observer } from './database.ts'
import { isHeld, isOf } from './held-doubts.ts'
import { changeOfOtherPlace } from './moves.ts'
import { isBehind, isComplete, nextTask, ownMarkCounter, type Report } from './report.ts'
import { type Answer, CHECKED, markText, type Request, type Task, WAIT_MS, WAITS_MAX } from './task.ts'

// Several tables can have one id: a copy, the old server of a database that was moved, a server that lags. The database is the
// table that gets the documents. What another table lacks is no loss.

/** Another table is forgotten when it has not answered for this time. */
export const TWIN_MS = 600_000
/** Clients ask every two seconds. */
const ROUND_MS = 2_500
/** A table that is behind for this time is not the database in the middle of a restore, so its old marks prove nothing. */
const APART_MS = 60_000
/** Servers that get each other's rows have this time for it. */
const LAG_MS = 15_000

/** The other table, while the program that has seen it is connected. */
export function otherTable(
  { sessions }: State,
  { value: { other } }: Database,
  wallMs: number,
): DatabaseRow['other'] {
  if (other === undefined || wallMs - other.checkedBy.seenMs >= TWIN_MS) return undefined
  return sessions.table.has(other.checkedBy.session) ? other : undefined
}

/** Missing rows may be on their way from one server to another. */
export function mayLag({ value: { replicatedMs, missingSinceMs = 0 } }: Database, wallMs: number): boolean {
  return (
    isReplicated(replicatedMs, missingSinceMs) && wallMs - Math.max(replicatedMs!, missingSinceMs) < LAG_MS
  )
}

/**
 * Whether the table of this report is the database. There are two tables only while both answer.
 *
 * @param start the task, if the program is starting
 */
export function isDatabase(state: State, database: Database, report: Report, start?: Task): boolean {
  const { observer, latest, lacksLast, hasLost } = report
  const { checkedBy, other, mark = 0, servers = [] } = database.value
  if (!isBehind(report) || checkedBy === undefined) return true
  // Only it has the latest document, or the program that has stored that document misses it.
  if (latest && (latest.isFound ? latest.isNew || hasLost : database.latest?.session === observer.session))
    return true
  // A server that was never seen has taken over.
  if (!servers.includes(observer.timeline)) return true
  // This program has itself seen the mark that it misses now.
  if (lacksLast && checkedBy.session === observer.session) return true
  // All programs were asked to check, and none has answered for the first table.
  if (start !== undefined && start.step >= WAITS_MAX && mark <= start.beganMs) return true
  if (differ(checkedBy, observer, 'timeline')) return false
  // A worker that has answered beside the database does not take over in the night.
  const isAlone =
    !state.sessions.table.has(checkedBy.session) && (other === undefined || other.sinceMs > checkedBy.seenMs)
  if (differ(checkedBy, observer, 'address', 'catalog')) return isAlone
  // The same table has gone back. A client of 0.3.0 does not name its catalog, so the one that has seen the mark decides, if it runs.
  return (
    start !== undefined || (lacksLast && (isAlone || (checkedBy.catalog !== '-' && observer.catalog !== '-')))
  )
}

/** Remembers a table that is not the database. */
export function noteOtherTable(
  state: State,
  database: Database,
  { observer, mark, hasOtherMark }: Report,
): Answer {
  const { core, sequences } = state
  const { namespace, id } = database.value
  const known = otherTable(state, database, core.wallMs)
  sequences.databases.change(database, {
    other: { checkedBy: observer, mark, sinceMs: known?.sinceMs ?? core.wallMs },
    ...changeOfOtherPlace(state, database, observer),
    // It may still turn out to be the database.
    ...(known === undefined && { heldUpTo: core.order, askedUntilMs: core.wallMs + ROUND_MS }),
  })
  // After `checked`, the client would return the numbers that this table lacks.
  const ids = sequences.databases.idsLike(id)
  const open = [
    ...sequences.doubts.bound.of(ids),
    ...sequences.bound.of(ids).filter(({ owner }) => owner.session.id === observer.session),
  ]
  if (open.some((one) => !isHeld(one) && isOf(state, one, namespace, id))) return { verdict: 'unread' }
  if (known === undefined || !hasOtherMark || core.wallMs - known.sinceMs < APART_MS) return CHECKED
  return { ...CHECKED, prune: { counter: ownMarkCounter(database), mark: markText(known.mark) } }
}

/** What a report of the database itself says about other tables and servers. */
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
    // It was the database before, so the one in between was another table.
    ...(lacksLast &&
      report.hasAbandoned &&
      checkedBy && { other: { checkedBy, mark, sinceMs: core.wallMs } }),
    ...((lacksLast || (hasMoved && !hasReturned)) && { askedUntilMs: core.wallMs + ROUND_MS }),
    ...(hasReturned &&
      (isComplete(report) || isReplicated(replicatedMs, core.wallMs)) && { replicatedMs: core.wallMs }),
  }
}

/**
 * A copy looks like a restored or promoted database, except that its original still gets the new marks. So a starting client
 * waits for that sign, and changes nothing meanwhile. Undefined: it may use the table.
 */
export function examineStart(
  state: State,
  database: Database,
  start: NonNullable<Request['start']>,
  task: Task,
  report: Report,
): Answer | undefined {
  const { mark } = database.value
  if (mark === undefined || (start === 'samePlace' && isNoCopy(database, report))) return undefined
  if (mark > task.beganMs) return report.lacksLast ? { verdict: 'copy' } : undefined
  if (task.step < WAITS_MAX) {
    state.sequences.databases.change(database, { isAsked: true })
    return nextTask(state, database, task, { waitMs: WAIT_MS })
  }
  return start === 'samePlace' || isComplete(report) ? undefined : { verdict: 'copy' }
}

/** For a table that is in its recorded place. */
function isNoCopy({ value: { checkedBy, servers, replicatedMs } }: Database, report: Report): boolean {
  const { observer, latest } = report
  // A copy must not shut its original out.
  if (!report.lacksLast || report.hasAbandoned) return true
  if (checkedBy === undefined) return false
  const isElsewhere = differ(serverOf(checkedBy), serverOf(observer), 'timeline', 'catalog')
  const isPeer = servers?.includes(observer.timeline) === true && isReplicated(replicatedMs, observer.seenMs)
  // An administrator has recorded that other place, and no document has stayed behind.
  return isElsewhere && (latest?.isFound !== false || isPeer)
}

function isReplicated(replicatedMs: number | undefined, wallMs: number): boolean {
  return replicatedMs !== undefined && wallMs - replicatedMs < TWIN_MS
}

/** A physical copy of PostgreSQL has the server of its original, with another number behind it. */
function serverOf(observer: Observer): Observer {
  return { ...observer, timeline: observer.timeline.replace(/\/[0-9A-F]{8}$/, '') }
}
