import type { Session } from '../graph.ts'
import type { SessionCommand } from '../operation.ts'
import { hasServedSince } from '../recovery/interruptions.ts'
import type { State } from '../state.ts'
import { applyReport } from './apply-report.ts'
import { noteCommitted } from './committed.ts'
import { noteTableAheadOfCluster, noteTimeline } from './counts.ts'
import type { Database } from './database.ts'
import { isDatabaseInFormerPlace } from './former-place.ts'
import { noteUncommitted } from './held-doubts.ts'
import { changeOfPlace, isInFormerPlace } from './moves.ts'
import { renamingsOf } from './renamings.ts'
import { isComplete, isEmptied, nextTask, ownMarkCounter, type Report, reportOf } from './report.ts'
import { awaitOtherDatabases, changeOfSessions } from './second-database.ts'
import { beginSurvey, continueSurvey, isSurveyTask } from './survey.ts'
import {
  CHECKED,
  IDLE_MS,
  markOf,
  markText,
  STEPS_MAX,
  type TableCheckRequest,
  type TableCheckResult,
  type Task,
  waitForMark,
} from './task.ts'
import { changeOfTables, examineStart, isDatabase, noteOtherTable } from './two-tables.ts'

// The command `sequence.checkTable`, which detects that an ERP database has lost commits. A client inserts a new mark
// (a marker row) into the table `tranca_numbers`. It then looks for the previous mark, and counts the rows of the
// numbers that were confirmed since. A database loses only its latest commits, so a table that has the previous mark
// also has all rows that earlier checks found.

/**
 * The minimum time between two checks of a table while numbers are being confirmed. Each client asks every two seconds
 * whether a check is due, and one check in that time is enough.
 */
const BUSY_MS = 1_500
/**
 * For this time after rows were first missed, or a second table with the same id was found, the table is checked as
 * often as a table that gets new rows.
 */
const FREQUENT_CHECKS_MS = 600_000
/**
 * The limit on the steps of the table check that a program runs when it starts. The program must not wait for a long
 * count. But it does several steps, because it may be the only program, and may exit at once.
 */
const START_STEPS_MAX = 20

export const sequenceCheckTable: SessionCommand<'sequence.checkTable'> = {
  // Refuse a report of committed numbers while the namespace is at its memory limit. The client repeats the report
  // until the cluster accepts it.
  look: ({ core }, { namespace }, { committed }) =>
    (committed && core.namespaces.check(namespace, 'reports')) || { ok: true },

  take(state, session, request) {
    const { committed, uncommitted, failure } = request
    const database = state.sequences.databases.open(session, request.database)
    if ((committed ?? uncommitted ?? failure) !== undefined) {
      if (committed) noteCommitted(state, session, database?.value.id ?? request.database, committed)
      if (database && uncommitted) noteUncommitted(state, database, uncommitted)
      if (database && failure) noteCheckAttempt(state, session, database, failure)
      return { ok: true, value: {} }
    }
    const isUnknown = request.start === 'otherServer' && database?.value.mark === undefined
    if (isUnknown) return { ok: true, value: { verdict: 'copy' } }
    if (database === undefined) return { ok: true, value: {} }
    const result = answer(state, session, database, request)
    const lastTask = request.start !== undefined && result.verdict === 'checked' ? request.task : undefined
    return { ok: true, value: (lastTask && awaitOtherDatabases(state, database, lastTask)) ?? result }
  },
}

/**
 * Returns true if the database's table is due for a check for lost rows. A client gets this flag when it asks for the
 * database's numbers in doubt.
 */
export function isCheckDue(database: Database | undefined, wallMs: number): boolean {
  if (database === undefined || database.value.isAsked) return true
  const { issued, mark = issued, other, failing, askedUntilMs = 0, missingSinceMs } = database.value
  if (wallMs < askedUntilMs) return true
  // Choose the time from which the interval to the next table check is measured. It is normally the start of the last
  // check (`issued`). While checks keep failing or come from a second table, it is the last accepted check (`mark`), so
  // that useless checks do not delay those of other clients.
  const lastMs = other !== undefined || (failing?.tries ?? 0) > 1 ? mark : issued
  const changedMs = missingSinceMs ?? other?.sinceMs
  const isBusy =
    database.pending.size > 0 || (changedMs !== undefined && wallMs - changedMs < FREQUENT_CHECKS_MS)
  return Math.abs(wallMs - lastMs) >= (isBusy ? BUSY_MS : IDLE_MS)
}

function answer(
  state: State,
  session: Session,
  database: Database,
  request: TableCheckRequest,
): TableCheckResult {
  const { task, counts = [], start, timeline = '-', address = '-', catalog = '-' } = request
  const { core, sequences } = state
  const { mark, issued } = database.value
  // Several clients may have been asked to check the table at the same moment. Begin no check if another client has
  // already taken this turn.
  if (task === undefined && request.ifDue && !isCheckDue(database, core.wallMs)) return {}
  if (task === undefined) noteCheckAttempt(state, session, database)
  // Send the client a new task (one step of the table check) if the request includes none, or if the task uses an
  // outdated name for its marker row. The name changes when the table's id changes during the check.
  if (task?.counter !== ownMarkCounter(database)) return nextTask(state, database, task)
  const stepsMax = start === undefined ? STEPS_MAX : START_STEPS_MAX
  const survey = (checked: TableCheckResult) => beginSurvey(state, database, task, checked, stepsMax)
  if (isSurveyTask(task)) {
    return counts.length < task.spans.length
      ? nextTask(state, database, { ...task, beganMs: markOf(task) })
      : continueSurvey(state, database, task, counts, stepsMax)
  }
  const isLatest = markOf(task) > (mark ?? 0) && markOf(task) <= issued
  // The client has returned too few row counts, because its queries did not see the mark (marker row) that it inserted
  // into the table. Let it wait if the mark is still current. An outdated mark may have been deleted by other clients,
  // so send a new task in that case.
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
    else noteTableAheadOfCluster(state, database)
  }
  if (!isLatest || report.last !== (mark === undefined ? undefined : markText(mark))) {
    // Another client has finished a check of the table meanwhile, so this report is outdated. Repeat the check if the
    // report shows missing rows, or if the client is starting on another database server.
    if (!isComplete(report) || start === 'otherServer') return nextTask(state, database, task)
    noteTimeline(state, database, timeline)
    return CHECKED
  }
  const objection = start && examineStart(state, database, start, task, report)
  if (objection !== undefined) return objection
  // Decide whether the checked table is the real database, and not a copy. A table can become the real database when no
  // client reports from the previous table. That must not happen for an old table that remained after the database
  // moved away, so a stricter rule applies there.
  const isOwn = isInFormerPlace(database, observer)
    ? isDatabaseInFormerPlace(state, database, report, start !== undefined)
    : isDatabase(state, database, report, start && task)
  if (!isEmptied(report) && !isOwn) return noteOtherTable(state, database, report)
  noteTimeline(state, database, timeline)
  return survey(accept(state, database, task, report, start !== undefined))
}

/**
 * Applies a client's row counts, after the counted table was found to be the real database and not a copy. Returns the
 * next task, or the end of the check.
 */
function accept(
  state: State,
  database: Database,
  task: Task,
  report: Report,
  isStart: boolean,
): TableCheckResult {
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

/**
 * Applies the row counts of a client that inserts no mark (marker row), as on SQLite. This client checks before it
 * writes its first document, so a missing row of the latest confirmed number shows that the table has lost commits.
 */
function acceptUnmarked(state: State, database: Database, task: Task, report: Report): TableCheckResult {
  const lacksLast = task.step === 0 && report.latest?.isFound === false
  const parts = applyReport(state, database, { ...report, last: undefined, lacksLast })
  return parts !== undefined && task.step + 1 < STEPS_MAX
    ? nextTask(state, database, task, { parts })
    : CHECKED
}

/**
 * Records that a table check has begun or failed. Each check counts as failing until its result arrives, so failures
 * are also detected for clients that do not report them.
 */
function noteCheckAttempt(state: State, { id, client }: Session, database: Database, failure?: string): void {
  const { core, sequences } = state
  const { failing } = database.value
  const cause = failure === undefined && failing !== undefined ? failing : { client, failure: failure ?? '-' }
  sequences.databases.change(database, {
    ...changeOfSessions(state, database, id),
    failing: {
      ...cause,
      tries: (failing?.tries ?? 0) + 1,
      sinceMs: failing?.sinceMs ?? core.wallMs,
      seenMs: core.wallMs,
    },
  })
}
