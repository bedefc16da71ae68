import { isDatabaseAtLevel7 } from '../frozen/table-rule.ts'
import type { Session } from '../graph.ts'
import { CAPACITY_LEVEL, LONE_TABLE_LEVEL, PROOF_LEVEL } from '../levels.ts'
import type { SessionCommand } from '../operation.ts'
import { hasServedSince } from '../recovery/interruptions.ts'
import type { State } from '../state.ts'
import { applyReport } from './apply-report.ts'
import { noteCommitted } from './committed.ts'
import { noteAhead, noteTimeline } from './counts.ts'
import type { Database } from './database.ts'
import { noteUncommitted } from './held-doubts.ts'
import { checkAtLevel6 } from './level6-check.ts'
import { changeOfPlace, isInFormerPlace } from './moves.ts'
import { renamingsOf } from './renamings.ts'
import { isComplete, isEmptied, nextTask, ownMarkCounter, type Report, reportOf } from './report.ts'
import { beginSurvey, continueSurvey, isSurveyTask } from './survey.ts'
import {
  type Answer,
  CHECKED,
  markOf,
  markText,
  type Request,
  STEPS_MAX,
  type Task,
  waitForMark,
} from './task.ts'
import { changeOfTables, examineStart, isDatabase, noteOtherTable } from './two-tables.ts'

// sequence.checkTable: a client writes a new mark into its table, and then counts the last mark and the numbers that were
// confirmed since. A database loses only the end of its history. So a table with the last mark has all that was found before.

/** Clients ask every two seconds, and one of them is enough. */
const BUSY_MS = 1_500
const IDLE_MS = 60_000
/** For this time, missing rows are looked for as often as new ones. */
const EXPECTED_MS = 600_000
/** A program does not wait for a long count before it starts. But it may be the only one, and end at once. */
const START_STEPS_MAX = 20

export const sequenceCheckTable: SessionCommand<'sequence.checkTable'> = {
  // A client repeats what it has seen committed until the cluster has room for it.
  look: ({ core }, { namespace }, { committed }) =>
    (committed && core.namespaces.check(namespace, 'reports')) || { ok: true },

  take(state, session, request) {
    const { committed, uncommitted, failure } = request
    const database = state.sequences.databases.open(session, request.database)
    if ((committed ?? uncommitted ?? failure) !== undefined) {
      if (committed && (database || state.core.level >= CAPACITY_LEVEL))
        noteCommitted(state, session, database?.value.id ?? request.database, committed)
      if (database && uncommitted) noteUncommitted(state, database, uncommitted)
      if (database && failure) noteTry(state, session, database, failure)
      return { ok: true, value: {} }
    }
    const isUnknown = request.start === 'otherServer' && database?.value.mark === undefined
    if (isUnknown) return { ok: true, value: { verdict: 'copy' } }
    if (database === undefined) return { ok: true, value: state.core.level < CAPACITY_LEVEL ? CHECKED : {} }
    if (state.core.level < PROOF_LEVEL) return { ok: true, value: checkAtLevel6(state, database, request) }
    return { ok: true, value: answer(state, session, database, request) }
  },
}

/** Whether a client that asks for the doubts of this database should check its table first. */
export function isCheckDue(database: Database | undefined, wallMs: number): boolean {
  if (database === undefined || database.value.isAsked) return true
  const { issued, mark = issued, other, failing, askedUntilMs = 0, missingSinceMs } = database.value
  if (wallMs < askedUntilMs) return true
  // A client whose checks fail or do not count must not take the turns of the others.
  const lastMs = other !== undefined || (failing?.tries ?? 0) > 1 ? mark : issued
  const changedMs = missingSinceMs ?? other?.sinceMs
  const isBusy = database.pending.size > 0 || (changedMs !== undefined && wallMs - changedMs < EXPECTED_MS)
  return Math.abs(wallMs - lastMs) >= (isBusy ? BUSY_MS : IDLE_MS)
}

function answer(state: State, session: Session, database: Database, request: Request): Answer {
  const { task, counts = [], start, timeline = '-', address = '-', catalog = '-' } = request
  const { core, sequences } = state
  const { mark, issued } = database.value
  // All clients that have asked for doubts at the same moment were told to check.
  if (task === undefined && request.ifDue && !isCheckDue(database, core.wallMs)) return {}
  if (task === undefined) noteTry(state, session, database)
  // The feature level or the table's id has changed during the check.
  if (task?.counter !== ownMarkCounter(database)) return nextTask(state, database, task)
  const stepsMax = start === undefined ? STEPS_MAX : START_STEPS_MAX
  const survey = (checked: Answer) => beginSurvey(state, database, task, checked, stepsMax)
  if (isSurveyTask(task)) {
    return counts.length < task.spans.length
      ? nextTask(state, database, { ...task, beganMs: markOf(task) })
      : continueSurvey(state, database, task, counts, stepsMax)
  }
  const isLatest = markOf(task) > (mark ?? 0) && markOf(task) <= issued
  // Other clients may have pruned the mark.
  if (counts.length < task.spans.length) return isLatest ? waitForMark(task) : nextTask(state, database, task)
  const observer = {
    session: session.id,
    client: session.client,
    timeline,
    address,
    catalog,
    seenMs: core.wallMs,
  }
  const report = reportOf(state, database, observer, task, counts)
  sequences.databases.change(database, { failing: undefined })
  if (request.readsOnly) return survey(acceptUnmarked(state, database, task, report))
  if (report.unissuedFromMs !== undefined) {
    if (hasServedSince(core, report.unissuedFromMs))
      sequences.databases.change(database, { foreignMarkMs: core.wallMs })
    else noteAhead(state, database)
  }
  if (!isLatest || report.last !== (mark === undefined ? undefined : markText(mark))) {
    // Another client was quicker, and its check counts.
    if (!isComplete(report) || start === 'otherServer') return nextTask(state, database, task)
    noteTimeline(state, database, timeline)
    return CHECKED
  }
  const objection = start && examineStart(state, database, start, task, report)
  if (objection !== undefined) return objection
  // From level 8 on, a table can take over because the first one is silent. A table that was left behind must not.
  const isOwn =
    core.level < LONE_TABLE_LEVEL || isInFormerPlace(database, observer)
      ? isDatabaseAtLevel7(state, database, report, start !== undefined)
      : isDatabase(state, database, report, start && task)
  if (!isEmptied(report) && !isOwn) return noteOtherTable(state, database, report)
  noteTimeline(state, database, timeline)
  return survey(accept(state, database, task, report, start !== undefined))
}

/** The table of this report is the database. */
function accept(state: State, database: Database, task: Task, report: Report, isStart: boolean): Answer {
  const { databases } = state.sequences
  const { mark, hasOwnMark, olderMarks } = database.value
  const change = { ...changeOfTables(state, database, report), ...changeOfPlace(state, database, report) }
  const toCount = applyReport(state, database, report)
  const mayBeRenamed = (isEmptied(report) || mark === undefined) && renamingsOf(state, database).length > 0
  const parts = toCount ?? (mayBeRenamed ? [] : undefined)
  const goesOn = parts !== undefined && task.step + 1 < (isStart ? START_STEPS_MAX : STEPS_MAX)
  const hasGrown = olderMarks !== undefined && report.olderMarks > olderMarks.count
  databases.change(database, {
    ...change,
    mark: report.mark,
    hasOwnMark: true,
    ...(!hasOwnMark && { sharedMark: mark }),
    isAsked: parts !== undefined && !goesOn,
    ...(task.step === 0 && {
      olderMarks: { count: report.olderMarks, growths: hasGrown ? olderMarks.growths + 1 : 0 },
    }),
  })
  if (report.renaming !== undefined && !report.hasDeletedMarks) {
    databases.merge(report.renaming.former, report.renaming.present)
    return nextTask(state, report.renaming.present, task)
  }
  if (goesOn) return nextTask(state, database, task, { parts })
  if (mark === undefined || report.lacksLast) return CHECKED
  return { ...CHECKED, prune: { counter: task.counter, mark: markText(mark) } }
}

/** The client writes no mark, and checks before its first document. So the latest number shows whether the table went back. */
function acceptUnmarked(state: State, database: Database, task: Task, report: Report): Answer {
  const lacksLast = task.step === 0 && report.latest?.isFound === false
  const parts = applyReport(state, database, { ...report, last: undefined, lacksLast })
  return parts !== undefined && task.step + 1 < STEPS_MAX
    ? nextTask(state, database, task, { parts })
    : CHECKED
}

/** Each check counts as failing until its report has come. So a client of 0.3.0, which reports no failure, is noticed too. */
function noteTry(
  { core, sequences }: State,
  { client }: Session,
  database: Database,
  failure?: string,
): void {
  const { failing } = database.value
  const cause = failure === undefined && failing !== undefined ? failing : { client, failure: failure ?? '-' }
  sequences.databases.change(database, {
    failing: {
      ...cause,
      tries: (failing?.tries ?? 0) + 1,
      sinceMs: failing?.sinceMs ?? core.wallMs,
      seenMs: core.wallMs,
    },
  })
}
