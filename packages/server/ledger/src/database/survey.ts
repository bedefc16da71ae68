import { counterKey, isAllDigits } from '@tranca/protocol'
import type { NewCounter } from '../core.ts'
import { limitTable } from '../limits.ts'
import { byCodeUnits, nameOf, namespaceOf } from '../names.ts'
import { advance, countBetween, successor } from '../sequence/digits.ts'
import { scopeOf } from '../sequence/locate.ts'
import type { Counter } from '../sequence/sequence.ts'
import type { Sequences } from '../sequence/sequences.ts'
import type { State } from '../state.ts'
import type { Database, DatabaseRow } from './database.ts'
import { divide, type Range, Ranges } from './ranges.ts'
import { NUMBER_SPANS_MAX } from './report.ts'
import { CHECKED, markText, type TableCheckResult, type Task } from './task.ts'

// A survey finds which numbers of the held counters (stopped after a restore of the cluster) have rows in a table
// `tranca_numbers`. It follows a normal check of the table. Clients only count ranges of rows, so clients of every
// release can do it. Only numbers made of digits are surveyed, because collations disagree on the order of letters.

type Surveyed = NonNullable<DatabaseRow['survey']>['counters'][number]

/**
 * The tag that identifies the row ranges of a survey (a count of the rows of counters stopped after a restore). The
 * tags of a normal table check grow by one every 30 days, and never reach this value.
 */
const TAG = 1_000_000
const PARTS = 8
const COUNTERS_MAX = limitTable.surveyedMax.max
/**
 * The limits on the ranges of numbers that a survey (a count of the rows of counters stopped after a restore) stores,
 * for one counter and for all. Beyond them, the survey stays incomplete.
 */
const RANGES_MAX = 500
const ALL_RANGES_MAX = 20_000
/**
 * After this time, the rows above a counter's largest found number are counted again, because a transaction may commit
 * late.
 */
const RECOUNT_MS = 30_000
/**
 * The time for which a finished count of a counter's rows stays valid. It is longer than a minute, the interval at
 * which an idle client checks its table.
 */
const VALID_MS = 180_000

/**
 * Discards the surveys (counts of the rows of held counters) of these databases, and requests new checks. Call this
 * function when counters become held, because earlier counts do not cover the time that the cluster has lost.
 */
export function resetSurveys({ databases }: Sequences, affected: Iterable<Database>): void {
  for (const database of affected) {
    const timeline = database.value.checkedBy?.timeline ?? '-'
    databases.change(database, { survey: { timeline, counters: [] }, isAsked: true })
  }
}

/** Returns the largest number of a held counter that a survey has found in a table `tranca_numbers`, or ''. */
export function largestSurveyed({ databases }: Sequences, held: NewCounter): string {
  const key = tableKeyOf(held)
  return databases
    .in(namespaceOf(held.sequenceKey))
    .filter(({ value }) => value.aliasOf === undefined)
    .map(({ value }) => value.survey?.counters.find(({ counter }) => counter === key)?.used.at(-1)?.to ?? '')
    .reduce((one, other) => (other > one ? other : one), '')
}

export function askForSurveys({ databases }: Sequences, namespace: string): void {
  for (const database of databases.in(namespace)) databases.change(database, { isAsked: true })
}

export function isSurveyTask(task: Task): boolean {
  return task.spans[0]?.tag === TAG
}

/**
 * Continues a successful table check with a survey, which counts the rows of the counters that are stopped after a
 * restore. The survey reuses the check's mark (marker row). The client deletes old marks only after the survey, so the
 * survey's tasks carry the limit for that deletion in their field `beganMs`.
 */
export function beginSurvey(
  state: State,
  database: Database,
  task: Task,
  checked: TableCheckResult,
  stepsMax: number,
): TableCheckResult {
  if (checked.verdict !== 'checked') return checked
  const { core, sequences } = state
  const { namespace, survey } = database.value
  const held = heldIn(sequences, namespace)
  if (held.length === 0 && !survey?.counters.length) return checked
  const known = new Map(survey?.counters.map((one) => [one.counter, one]))
  const counters = held.map((one) => {
    const before = known.get(tableKeyOf(one))
    if (before === undefined) return firstSurvey(sequences, one)
    const isDue = before.todo.length === 0 && Math.abs(core.wallMs - before.countedMs) >= RECOUNT_MS
    return isDue ? { ...before, todo: endOf(before) } : before
  })
  counters.sort((a, b) => byCodeUnits(a.counter, b.counter))
  return nextSurveyStep(
    state,
    database,
    counters,
    { ...task, beganMs: Number(checked.prune?.mark ?? 0) },
    stepsMax,
  )
}

export function continueSurvey(
  state: State,
  database: Database,
  task: Task,
  counts: readonly number[],
  stepsMax: number,
): TableCheckResult {
  const counters = new Map(database.value.survey?.counters.map((one) => [one.counter, one]))
  for (const [at, span] of task.spans.entries()) {
    const before = counters.get(span.counter)
    if (before !== undefined)
      counters.set(span.counter, counted(before, span, counts[at]!, state.core.wallMs))
  }
  return nextSurveyStep(state, database, [...counters.values()], task, stepsMax)
}

/**
 * Returns the numbers of a held (stopped) counter that have rows in one database's table, and whether the count of
 * those rows is finished.
 */
export function surveyOf(
  { sequences, sessions }: State,
  { value }: Database,
  asked: NewCounter,
  nowMs: number,
) {
  const { survey, checkedBy } = value
  const key = tableKeyOf(asked)
  const isWanted = isSurveyed(sequences, asked)
  const found = isWanted ? survey?.counters.find(({ counter }) => counter === key) : undefined
  const isDone = found?.todo.length === 0
  // If the largest number found is all nines, the counter may have continued with letters, which are not counted. The
  // count is then incomplete.
  const isAtEnd = /^9+$/.test(found?.used.at(-1)?.to ?? '')
  const isConnected = checkedBy !== undefined && sessions.table.has(checkedBy.session)
  return {
    used: found?.used ?? [],
    ...(found?.anchor !== undefined && { anchor: found.anchor }),
    isCounted: isDone && !isAtEnd && Math.abs(nowMs - found.countedMs) < VALID_MS,
    isCounting: isWanted && isConnected && !isDone && (found === undefined || sizeOf(found) <= RANGES_MAX),
    hasMoved: survey !== undefined && survey.timeline !== '-' && survey.timeline !== checkedBy?.timeline,
  }
}

function nextSurveyStep(
  { sequences }: State,
  database: Database,
  counters: Surveyed[],
  task: Task,
  stepsMax: number,
): TableCheckResult {
  const hasRoom = counters.reduce((sum, one) => sum + sizeOf(one), 0) <= ALL_RANGES_MAX
  const spans = counters
    .filter((one) => hasRoom && sizeOf(one) <= RANGES_MAX)
    .flatMap(({ counter, todo }) => todo.map((range) => ({ counter, ...range, tag: TAG })))
    .slice(0, NUMBER_SPANS_MAX)
  const goesOn = spans.length > 0 && task.step + 1 < stepsMax
  sequences.databases.change(database, {
    survey: { timeline: database.value.survey?.timeline ?? '-', counters },
    ...(spans.length > 0 && !goesOn && { isAsked: true }),
  })
  if (goesOn) return { task: { ...task, spans, waitMs: 0, step: task.step + 1 } }
  return task.beganMs === 0
    ? CHECKED
    : { ...CHECKED, prune: { counter: task.counter, mark: markText(task.beganMs) } }
}

function counted(before: Surveyed, { from, to }: Range, count: number, countedMs: number): Surveyed {
  const todo = before.todo.filter((one) => one.from !== from || one.to !== to)
  if (todo.length === before.todo.length) return before
  if (count === 0) return { ...before, todo, countedMs }
  if (BigInt(count) < countBetween(from, to, 'decimal')) {
    // Only `count` numbers of the range have rows in the table, and it is unknown which ones. Most likely they are the
    // first `count` numbers, so split the range there before its parts are counted again.
    const end = advance(from, BigInt(count - 1), 'decimal')!
    const halves = [
      { from, to: end },
      { from: successor(end, 'decimal')!, to },
    ]
    return { ...before, todo: [...todo, ...halves.flatMap((half) => divide(half, PARTS / 2, 'decimal'))] }
  }
  const used = new Ranges(
    'decimal',
    before.used.flatMap((one) => [one.from, one.to]),
  )
  used.add({ from, to })
  return { ...before, todo, used: [...used.list], countedMs }
}

function heldIn(sequences: Sequences, namespace: string): NewCounter[] {
  const { core, heldCounters, table } = sequences
  const held = heldCounters.table.in(namespace)
  const existing = (held.size > COUNTERS_MAX ? [] : [...held.values()]).map(({ sequence, scopeKey }) => ({
    sequenceKey: sequence.key,
    scopeKey,
  }))
  const refused = (core.loss?.refused ?? []).filter(
    (one) => !table.get(one.sequenceKey)?.counters.has(one.scopeKey),
  )
  return [...existing, ...refused].filter(
    (one) => namespaceOf(one.sequenceKey) === namespace && isSurveyed(sequences, one),
  )
}

function isSurveyed(
  { core, table, heldCounters }: Sequences,
  { sequenceKey, scopeKey }: NewCounter,
): boolean {
  const sequence = table.get(sequenceKey)
  const held = heldCounters.table.in(namespaceOf(sequenceKey)).size
  if (sequence?.spec.kind !== 'gapless' || held > COUNTERS_MAX) return false
  const counter = sequence.counters.get(scopeKey)
  if (counter !== undefined) return counter.heldFrom > 0 && isAllDigits(counter.last)
  const isRefused = core.loss?.refused?.some(
    (one) => one.sequenceKey === sequenceKey && one.scopeKey === scopeKey,
  )
  // The rows of a counter that does not exist yet are counted only if its sequence is decimal. In other sequences, the
  // counter's initial value may contain letters, which cannot be counted reliably.
  return isRefused === true && sequence.spec.digits === 'decimal'
}

function firstSurvey(sequences: Sequences, asked: NewCounter): Surveyed {
  const { spec, counters } = sequences.table.get(asked.sequenceKey)!
  const counter = counters.get(asked.scopeKey)
  const anchor = counter && lastConfirmed(sequences, counter)
  const from = anchor ?? '0'.repeat(spec.width)
  const lost = (counter?.gaps ?? [])
    .map(({ record }) => record)
    .filter(
      (gap) =>
        gap.kind === 'lost' && gap.filing === undefined && gap.to < from && isAllDigits(gap.from + gap.to),
    )
    .map((gap) => ({ from: gap.from, to: gap.to }))
    .sort((a, b) => byCodeUnits(a.from, b.from))
  const todo = [...lost.slice(-RANGES_MAX / 2), { from, to: '9'.repeat(spec.width) }]
  return {
    counter: tableKeyOf(asked),
    from,
    todo,
    used: [],
    countedMs: 0,
    ...(anchor !== undefined && { anchor }),
  }
}

/**
 * Returns the counter's largest confirmed number: the last one that is not a gap and not in doubt. If a table lacks the
 * row of this number, that table does not record all numbers of the counter.
 */
function lastConfirmed({ doubts }: Sequences, counter: Counter): string | undefined {
  const { first = counter.sequence.spec.start, last, gaps } = counter
  if (first > last || !isAllDigits(first)) return undefined
  const confirmed = new Ranges('decimal', [first, last])
  const open = doubts.of(counter)
  const others = [
    ...gaps
      .map(({ record }) => record)
      .filter(({ kind, filing }) => kind !== 'lost' || filing?.state !== 'used'),
    ...open.map(({ value }) => ({ from: value, to: value })),
  ]
  for (const range of others) if (isAllDigits(range.from + range.to)) confirmed.take(range)
  return confirmed.list.at(-1)?.to
}

function endOf({ from, used }: Surveyed): Range[] {
  const largest = used.at(-1)?.to ?? ''
  const next = largest < from ? from : successor(largest, 'decimal')
  return next === undefined ? [] : [{ from: next, to: '9'.repeat(from.length) }]
}

function sizeOf({ todo, used }: Surveyed): number {
  return todo.length + used.length
}

function tableKeyOf(counter: NewCounter): string {
  return counterKey(namespaceOf(counter.sequenceKey), nameOf(counter.sequenceKey), scopeOf(counter))
}
