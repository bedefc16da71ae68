import type { State } from '../state.ts'
import { noteAhead, noteCount, noteTimeline, uncheckAll } from './counts.ts'
import type { Database } from './database.ts'
import { isHeld } from './held-doubts.ts'
import {
  type Answer,
  CHECKED,
  type Counted,
  countedOf,
  issueTask,
  markCounter,
  markOf,
  markSpan,
  markText,
  numberSpans,
  type Request,
  type Span,
  STEPS_MAX,
  type Task,
  WAIT_MS,
  WAITS_MAX,
  type Wanted,
  waitForMark,
} from './task.ts'

// The check of a table at feature level 6, which is frozen: members of 0.3.0 must decide the same. All databases of a namespace
// share the name of their marks, and the table that has reported last counts as the database.

const TAG = { last: 0, older: 1, abandoned: 2, unissued: 3, numbers: 4 } as const
const NUMBER_SPANS_MAX = 96

interface Report {
  /** The mark that was the last one when the task was made. */
  readonly last: string | undefined
  readonly hasLast: boolean
  readonly hasOlder: boolean
  readonly hasAbandoned: boolean
  readonly hasUnissued: boolean
  readonly numbers: readonly Counted[]
}

export function checkAtLevel6(state: State, database: Database, request: Request): Answer {
  const { task, counts = [], start } = request
  const { mark, issued } = database.value
  if (task === undefined) return nextTask(state, database, undefined)
  const reported = markOf(task)
  const isLatest = reported > (mark ?? 0) && reported <= issued
  if (counts.length < task.spans.length) {
    // Other clients may have pruned the mark.
    return isLatest ? waitForMark(task) : nextTask(state, database, task)
  }
  const report = reportOf(database, task, counts)
  if (report.hasUnissued) noteAhead(state, database)
  if (!isLatest || report.last !== (mark === undefined ? undefined : markText(mark))) {
    // Another client was quicker, and its check counts.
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
 * A copy looks like a restored or promoted database, except that its original still gets the new marks. So a starting client
 * waits for that sign, and changes nothing meanwhile. Undefined: it may use the table.
 */
function examineStart(
  state: State,
  database: Database,
  start: NonNullable<Request['start']>,
  task: Task,
  report: Report,
): Answer | undefined {
  const { mark } = database.value
  if (mark === undefined) return undefined
  // It was the database before another table took its place. A copy must not shut its original out.
  if (report.hasAbandoned && start === 'samePlace') return undefined
  if (mark > task.beganMs) return report.hasLast ? undefined : { verdict: 'copy' }
  if (report.hasLast && start === 'samePlace') return undefined
  if (task.step < WAITS_MAX) {
    state.sequences.databases.change(database, { isAsked: true })
    return nextTask(state, database, task, { waitMs: WAIT_MS })
  }
  return start === 'samePlace' || isComplete(report) ? undefined : { verdict: 'copy' }
}

/** The table of this report is the database from now on. */
function accept(
  state: State,
  database: Database,
  { reported, task, report, isStart }: { reported: number; task: Task; report: Report; isStart: boolean },
): Answer {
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
  // Otherwise a later loss would be blamed on the new table.
  if (database.value.isEmptied && isComplete(report) && !goesOn && !hasMissing(state, database))
    sequences.databases.change(database, { isEmptied: false })
  // A program does not wait for a long count before it starts.
  if (goesOn && !isStart && task.step + 1 < STEPS_MAX) return nextTask(state, database, task, { parts })
  if (goesOn) sequences.databases.change(database, { isAsked: true })
  if (mark === undefined || isBehind) return CHECKED
  return { ...CHECKED, prune: { counter: markCounter(namespace), mark: markText(mark) } }
}

function countAgain(state: State, database: Database, report: Report): void {
  const { mark = 0, aheadMs = 0 } = database.value
  state.sequences.databases.change(database, {
    abandoned: mark,
    // A table that is ahead of the cluster has replaced the last mark with newer ones.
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
  { waitMs = 0, parts = [] }: { readonly waitMs?: number; readonly parts?: readonly Wanted[] } = {},
): Answer {
  const { namespace, mark, abandoned, issued } = database.value
  const counter = markCounter(namespace)
  const knownSinceMs = state.core.loss?.wallMs ?? 0
  const marks = (tag: number, from: number, to = from): Span => markSpan(counter, tag, from, to)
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
