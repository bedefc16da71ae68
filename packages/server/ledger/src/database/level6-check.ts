import type { State } from '../state.ts'
import { noteCount, noteTableAheadOfCluster, noteTimeline, uncheckAll } from './counts.ts'
import type { Database } from './database.ts'
import { isHeld } from './held-doubts.ts'
import {
  CHECKED,
  type Counted,
  countedOf,
  issueTask,
  markCounter,
  markOf,
  markSpan,
  markText,
  numberSpans,
  type RangeToCount,
  STEPS_MAX,
  type TableCheckRequest,
  type TableCheckResult,
  type Task,
  type TaskSpan,
  WAIT_MS,
  WAITS_MAX,
  waitForMark,
} from './task.ts'

// The check of a table `tranca_numbers` at feature level 6. This code must not change, because it must decide exactly
// as members of release 0.3.0 do. At this level, the marks (marker rows) of all databases in a namespace have the same
// name, and the table that was checked last counts as the real database.

const TAG = { last: 0, older: 1, abandoned: 2, unissued: 3, numbers: 4 } as const
const NUMBER_SPANS_MAX = 96

interface Report {
  /**
   * The mark (marker row) of the last accepted check, as it was when the client got its task. Undefined if there was
   * none.
   */
  readonly last: string | undefined
  readonly hasLast: boolean
  readonly hasOlder: boolean
  readonly hasAbandoned: boolean
  readonly hasUnissued: boolean
  readonly numbers: readonly Counted[]
}

export function checkAtLevel6(
  state: State,
  database: Database,
  request: TableCheckRequest,
): TableCheckResult {
  const { task, counts = [], start } = request
  const { mark, issued } = database.value
  if (task === undefined) return nextTask(state, database, undefined)
  const reported = markOf(task)
  const isLatest = reported > (mark ?? 0) && reported <= issued
  if (counts.length < task.spans.length) {
    // The client has returned too few row counts, because its queries did not see the mark (marker row) that it
    // inserted into the table. Let it wait if the mark is still current. An outdated mark may have been deleted by
    // other clients, so send a new task in that case.
    return isLatest ? waitForMark(task) : nextTask(state, database, task)
  }
  const report = reportOf(database, task, counts)
  if (report.hasUnissued) noteTableAheadOfCluster(state, database)
  if (!isLatest || report.last !== (mark === undefined ? undefined : markText(mark))) {
    // Another client has finished a check of the table meanwhile, so this report is outdated. Repeat the check if the
    // report shows missing rows, or if the client is starting on another database server.
    if (!isComplete(report) || start === 'otherServer') return nextTask(state, database, task)
    noteTimeline(state, database, request.timeline)
    return CHECKED
  }
  const objection = start === undefined ? undefined : examineStart(state, database, start, task, report)
  if (objection !== undefined) return objection
  noteTimeline(state, database, request.timeline)
  return accept(state, database, { reported, task, report, isStart: start !== undefined })
}

/**
 * Decides whether a starting client has connected to a copy of the database. A copy looks like a restored or promoted
 * database, except that other clients still insert new marks (marker rows) into the original. So the client waits for
 * such a mark, and its counts change nothing meanwhile. Returns undefined if the client may use the table.
 */
function examineStart(
  state: State,
  database: Database,
  start: NonNullable<TableCheckRequest['start']>,
  task: Task,
  report: Report,
): TableCheckResult | undefined {
  const { mark } = database.value
  if (mark === undefined) return undefined
  // Let the starting client use its table if the table has the abandoned mark (a marker row that a later check did not
  // find in another table). That mark shows that this table is the original, and a copy that was accepted later must
  // not lock the original out.
  if (report.hasAbandoned && start === 'samePlace') return undefined
  if (mark > task.beganMs) return report.hasLast ? undefined : { verdict: 'copy' }
  if (report.hasLast && start === 'samePlace') return undefined
  if (task.step < WAITS_MAX) {
    state.sequences.databases.change(database, { isAsked: true })
    return nextTask(state, database, task, { waitMs: WAIT_MS })
  }
  return start === 'samePlace' || isComplete(report) ? undefined : { verdict: 'copy' }
}

/**
 * Applies a client's row counts. From now on, the table that the client has counted is treated as the real database.
 */
function accept(
  state: State,
  database: Database,
  { reported, task, report, isStart }: { reported: number; task: Task; report: Report; isStart: boolean },
): TableCheckResult {
  const { core, sequences } = state
  const { mark, namespace } = database.value
  const isBehind = mark !== undefined && !report.hasLast
  if (isBehind) countAgain(state, database, report)
  const parts = report.numbers.flatMap((numbers) => noteCount(state, numbers))
  sequences.databases.change(database, {
    mark: reported,
    isAsked: false,
    ...(!isComplete(report) && { heldUpTo: core.order }),
  })
  const hasMore = isBehind || parts.length > 0 || report.numbers.some(({ found }) => found === 'none')
  const goesOn = database.pending.size > 0 && (hasMore || report.numbers.length === NUMBER_SPANS_MAX)
  // Clear the flag `isEmptied` once the table lacks nothing. If the flag stayed, a later loss of rows would be
  // attributed to the emptying of the table.
  if (database.value.isEmptied && isComplete(report) && !goesOn && !hasMissing(state, database))
    sequences.databases.change(database, { isEmptied: false })
  // Continue the count with another task, unless the client is starting: a program must not wait for a long count
  // before it starts.
  if (goesOn && !isStart && task.step + 1 < STEPS_MAX) return nextTask(state, database, task, { parts })
  if (goesOn) sequences.databases.change(database, { isAsked: true })
  if (mark === undefined || isBehind) return CHECKED
  return { ...CHECKED, prune: { counter: markCounter(namespace), mark: markText(mark) } }
}

function countAgain(state: State, database: Database, report: Report): void {
  const { mark = 0, aheadMs = 0 } = database.value
  state.sequences.databases.change(database, {
    abandoned: mark,
    // A table without old marks (marker rows from earlier checks) counts as emptied. The exception is a table with
    // newer marks that the cluster has no record of, because the cluster has lost data (`aheadMs`). The checks that
    // inserted these newer marks have deleted the old ones.
    isEmptied: !report.hasOlder && !report.hasAbandoned && aheadMs <= mark,
    ...(report.hasAbandoned && { twinMs: state.core.wallMs }),
  })
  uncheckAll(state, database)
}

function hasMissing({ sequences }: State, { lacking, value }: Database): boolean {
  return lacking.size > 0 || sequences.doubts.bound.of([value.id]).some(isHeld)
}

function nextTask(
  state: State,
  database: Database,
  before: Task | undefined,
  { waitMs = 0, parts = [] }: { readonly waitMs?: number; readonly parts?: readonly RangeToCount[] } = {},
): TableCheckResult {
  const { namespace, mark, abandoned, issued } = database.value
  const counter = markCounter(namespace)
  const knownSinceMs = state.core.loss?.wallMs ?? 0
  const marks = (tag: number, from: number, to = from): TaskSpan => markSpan(counter, tag, from, to)
  return issueTask(state, database, { before, counter, waitMs }, (next) => [
    ...(mark === undefined
      ? []
      : [marks(TAG.last, mark), marks(TAG.older, 0, Math.max(mark - 1, Math.floor(knownSinceMs)))]),
    ...(abandoned === undefined ? [] : [marks(TAG.abandoned, abandoned)]),
    issued > knownSinceMs ? marks(TAG.unissued, issued + 1, next - 1) : marks(TAG.unissued, 0),
    ...numberSpans(database, parts, TAG.numbers, NUMBER_SPANS_MAX),
  ])
}

function reportOf(database: Database, { spans }: Task, counts: readonly number[]): Report {
  const has = (wanted: number): boolean => spans.some(({ tag }, at) => tag === wanted && counts[at]! > 0)
  return {
    last: spans.find(({ tag }) => tag === TAG.last)?.from,
    hasLast: has(TAG.last),
    hasOlder: has(TAG.older),
    hasAbandoned: has(TAG.abandoned),
    hasUnissued: has(TAG.unissued),
    numbers: countedOf(database, spans, counts, TAG.numbers),
  }
}

function isComplete({ last, hasLast, numbers }: Report): boolean {
  return (last === undefined || hasLast) && numbers.every(({ found }) => found === 'all')
}
