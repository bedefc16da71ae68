import { counterKey, isAllDigits } from '@tranca/protocol'
import type { NewCounter } from '../core.ts'
import { EVIDENCE_LEVEL } from '../levels.ts'
import { limitTable } from '../limits.ts'
import { byCodeUnits, nameOf, namespaceOf } from '../names.ts'
import { advance, countBetween, successor } from '../sequence/digits.ts'
import type { Counter } from '../sequence/sequence.ts'
import { type Sequences, scopeOf } from '../sequence/sequences.ts'
import type { State } from '../state.ts'
import type { Database, DatabaseRow } from './database.ts'
import { divide, type Range, Ranges } from './ranges.ts'
import { NUMBER_SPANS_MAX } from './report.ts'
import { type Answer, CHECKED, markText, type Task } from './task.ts'

// While counters are held, a check goes on to find their rows in the table. Clients only count spans, so those of every release
// can do it. Only digits are surveyed, because collations disagree on the order of letters.

type Surveyed = NonNullable<DatabaseRow['survey']>['counters'][number]

/** No generation reaches it. */
const TAG = 1_000_000
const PARTS = 8
const COUNTERS_MAX = limitTable.surveyedMax.max
/** With more ranges of one counter, or of all, a survey stays incomplete. */
const RANGES_MAX = 500
const ALL_RANGES_MAX = 20_000
/** A transaction may commit late, so the end of each counter is counted again. */
const AGAIN_MS = 30_000
/** An idle client checks once a minute. */
const VALID_MS = 180_000

/** Call it when counters are held: what was counted before says nothing of the time that is lost. */
export function resetSurveys({ core, databases }: Sequences, affected: Iterable<Database>): void {
  if (core.level < EVIDENCE_LEVEL) return
  for (const database of affected) {
    const timeline = database.value.checkedBy?.timeline ?? '-'
    databases.change(database, { survey: { timeline, counters: [] }, isAsked: true })
  }
}

export function askForSurveys({ databases }: Sequences, namespace: string): void {
  for (const database of databases.in(namespace)) databases.change(database, { isAsked: true })
}

export function isSurveyTask(task: Task): boolean {
  return task.spans[0]?.tag === TAG
}

/** Follows a check that has counted. Its tasks keep the mark, and carry the mark to prune in `beganMs`. */
export function beginSurvey(
  state: State,
  database: Database,
  task: Task,
  checked: Answer,
  stepsMax: number,
): Answer {
  if (checked.verdict !== 'checked') return checked
  const { core, sequences } = state
  const { namespace, survey } = database.value
  const held = heldIn(sequences, namespace)
  if (held.length === 0 && !survey?.counters.length) return checked
  const known = new Map(survey?.counters.map((one) => [one.counter, one]))
  const counters = held.map((one) => {
    const before = known.get(tableKeyOf(one))
    if (before === undefined) return firstSurvey(sequences, one)
    const isDue = before.todo.length === 0 && Math.abs(core.wallMs - before.countedMs) >= AGAIN_MS
    return isDue ? { ...before, todo: endOf(before) } : before
  })
  counters.sort((a, b) => byCodeUnits(a.counter, b.counter))
  return goOn(state, database, counters, { ...task, beganMs: Number(checked.prune?.mark ?? 0) }, stepsMax)
}

export function continueSurvey(
  state: State,
  database: Database,
  task: Task,
  counts: readonly number[],
  stepsMax: number,
): Answer {
  const counters = new Map(database.value.survey?.counters.map((one) => [one.counter, one]))
  for (const [at, span] of task.spans.entries()) {
    const before = counters.get(span.counter)
    if (before !== undefined)
      counters.set(span.counter, counted(before, span, counts[at]!, state.core.wallMs))
  }
  return goOn(state, database, [...counters.values()], task, stepsMax)
}

/** What the table of one database has of a counter. */
export function surveyOf(
  { core, sequences, sessions }: State,
  { value }: Database,
  asked: NewCounter,
  nowMs: number,
) {
  const { survey, checkedBy } = value
  const key = tableKeyOf(asked)
  const isWanted = core.level >= EVIDENCE_LEVEL && isSurveyed(sequences, asked)
  const found = isWanted ? survey?.counters.find(({ counter }) => counter === key) : undefined
  const isDone = found?.todo.length === 0
  // Letters may follow the last number of digits.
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

function goOn(
  { sequences }: State,
  database: Database,
  counters: Surveyed[],
  task: Task,
  stepsMax: number,
): Answer {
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
    // The rows are most likely the first ones of the span.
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
  // A seed may have letters.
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

/** A table that lacks this number does not record all numbers of the counter. */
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
