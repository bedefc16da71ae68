import type { RequestOf, ResultOf } from '@tranca/protocol'
import type { SessionCommand } from '../operation.ts'
import { holdCounter } from '../recovery/hold.ts'
import type { State } from '../state.ts'
import { noteCommitted } from './committed.ts'
import type { Database } from './database.ts'
import { isExpired } from './databases.ts'
import { isHeld } from './held-doubts.ts'
import { divide } from './ranges.ts'
import {
  markCounter,
  markText,
  NUMBER_SPANS_MAX,
  type Report,
  reportOf,
  spansOf,
  type Task,
  type Wanted,
} from './task.ts'

// sequence.checkTable: a client writes a new mark into its table, and then counts the last mark and the numbers that were
// confirmed since. A database loses only the end of its history. So a table with the last mark has all that was found before.

type Request = RequestOf<'sequence.checkTable'>
type Answer = ResultOf<'sequence.checkTable'>

/** Clients ask every two seconds, and one of them is enough. */
const BUSY_MS = 1_500
const IDLE_MS = 60_000
const WAIT_MS = 500
/** For this many steps, a check waits for a replica, or for a sign of another table. */
const WAITS_MAX = 10
const STEPS_MAX = 100
const PARTS = 16
/** Servers that report within this time of each other hold the database together. */
const TIMELINE_MS = 300_000
const TIMELINES_MAX = 16

const CHECKED: Answer = { verdict: 'checked' }

export const sequenceCheckTable: SessionCommand<'sequence.checkTable'> = {
  look: () => ({ ok: true }),

  take(state, session, request) {
    const database = state.sequences.databases.open(session, request.database)
    if (request.committed !== undefined) {
      if (database !== undefined) noteCommitted(state, session, request.database, request.committed)
      return { ok: true, value: {} }
    }
    const isUnknown = request.start === 'otherServer' && database?.value.mark === undefined
    if (isUnknown) return { ok: true, value: { verdict: 'copy' } }
    return { ok: true, value: database === undefined ? CHECKED : answer(state, database, request) }
  },
}

/** Whether a client that asks for the doubts of this database should check its table first. */
export function isCheckDue(database: Database | undefined, wallMs: number): boolean {
  if (database === undefined || database.value.isAsked) return true
  return Math.abs(wallMs - database.value.issued) >= (database.pending.size > 0 ? BUSY_MS : IDLE_MS)
}

function answer(state: State, database: Database, request: Request): Answer {
  const { task, counts = [], start } = request
  const { mark, issued } = database.value
  if (task === undefined) return nextTask(state, database, undefined)
  const reported = /^\d{15}$/.test(task.mark) ? Number(task.mark) : 0
  const isLatest = reported > (mark ?? 0) && reported <= issued
  if (counts.length < task.spans.length) {
    // Other clients may have pruned the mark.
    if (!isLatest) return nextTask(state, database, task)
    if (task.step >= WAITS_MAX) return { verdict: 'unread' }
    return { task: { ...task, waitMs: WAIT_MS, step: task.step + 1 } }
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
 * The members went back in time. The table refuses each number that it has, but it does not know the numbers of another
 * database.
 */
function noteAhead(state: State, database: Database): void {
  const { core, sequences } = state
  sequences.databases.change(database, { aheadMs: core.wallMs })
  for (const counter of sequences.databases.sharedCounters(database)) holdCounter(state, counter)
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

/** Lost numbers are counted again too, because the right backup may be restored by now. */
function countAgain({ core, sequences: { databases } }: State, database: Database, report: Report): void {
  const { mark = 0, aheadMs = 0 } = database.value
  databases.change(database, {
    abandoned: mark,
    // A table that is ahead of the cluster has replaced the last mark with newer ones.
    isEmptied: !report.hasOlder && !report.hasAbandoned && aheadMs <= mark,
    ...(report.hasAbandoned && { twinMs: core.wallMs }),
  })
  for (const confirmed of database.confirmed.values()) {
    if (isExpired(confirmed.generation, core.wallMs)) continue
    for (const range of [...confirmed.found.takeAll(), ...confirmed.lost.list]) confirmed.unchecked.add(range)
    databases.changed(confirmed)
  }
}

function hasMissing({ sequences }: State, { confirmed, value }: Database): boolean {
  return (
    [...confirmed.values()].some(({ lost }) => lost.list.length > 0) ||
    [...sequences.doubts.all()].some((doubt) => isHeld(doubt) && doubt.binding?.database === value.id)
  )
}

/** Returns the parts that must be counted to find the missing numbers. */
function noteCount(
  { sequences }: State,
  { confirmed, found, ...range }: Report['numbers'][number],
): Wanted[] {
  if (found === 'some') {
    return divide(range, PARTS, confirmed.counter.sequence.spec.digits).map((part) => ({
      confirmed,
      ...part,
    }))
  }
  for (const counted of confirmed.unchecked.take(range)) {
    if (found === 'none') confirmed.lost.add(counted)
    else {
      confirmed.lost.take(counted)
      confirmed.found.add(counted)
    }
  }
  sequences.databases.changed(confirmed)
  return []
}

/** A server that takes over may lack a commit of which no mark and no confirmation tells. */
function noteTimeline({ core, sequences }: State, database: Database, name: string | undefined): void {
  if (name === undefined || name === '-') return
  const { timelines } = database.value
  const latestMs = timelines.at(-1)?.seenMs ?? 0
  const recent = timelines.filter(({ seenMs }) => seenMs >= latestMs - TIMELINE_MS)
  const others = recent.filter((one) => one.name !== name)
  sequences.databases.change(database, {
    timelines: [...others, { name, seenMs: core.wallMs }].slice(-TIMELINES_MAX),
    ...(recent.length > 0 && others.length === recent.length && { heldUpTo: core.order }),
  })
}

function nextTask(
  { core, sequences }: State,
  database: Database,
  before: Task | undefined,
  { waitMs = 0, parts = [] }: { readonly waitMs?: number; readonly parts?: readonly Wanted[] } = {},
): Answer {
  const step = before === undefined ? 0 : before.step + 1
  if (step >= STEPS_MAX) return { verdict: 'unread' }
  const next = Math.max(database.value.issued + 1, Math.floor(core.wallMs))
  const spans = spansOf(database, next, core.loss?.wallMs ?? 0, parts)
  sequences.databases.change(database, { issued: next })
  const counter = markCounter(database.value.namespace)
  return { task: { counter, mark: markText(next), waitMs, spans, beganMs: before?.beganMs ?? next, step } }
}

function isComplete({ last, hasLast, numbers }: Report): boolean {
  return (last === undefined || hasLast) && numbers.every(({ found }) => found === 'all')
}
