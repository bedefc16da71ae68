import { counterKey, type RequestOf, type ResultOf } from '@tranca/protocol'
import { countBetween, isValue } from '../sequence/digits.ts'
import type { State } from '../state.ts'
import { type Confirmed, confirmedKey, type Database } from './database.ts'
import type { Range } from './ranges.ts'

// A task is one step of a table check: the client inserts a mark (marker row) and counts spans (ranges of rows). The
// client sends the task back with the counts, so the ledger stores no tasks.

export type TableCheckRequest = RequestOf<'sequence.checkTable'>
export type TableCheckResult = ResultOf<'sequence.checkTable'>
export type Task = NonNullable<TableCheckRequest['task']>
export type TaskSpan = Task['spans'][number]

/** The time between two checks of a table that gets no new rows. */
export const IDLE_MS = 60_000
export const WAIT_MS = 500
/**
 * The limit on the steps in which a table check waits, either for a lagging replica or for a client to report from
 * another table.
 */
export const WAITS_MAX = 10
export const STEPS_MAX = 100
export const CHECKED: TableCheckResult = { verdict: 'checked' }

/** A range of confirmed numbers whose rows a client must count. */
export interface RangeToCount extends Range {
  readonly confirmed: Confirmed
}

/**
 * A range of confirmed numbers, and how many of their rows a client has found. `unclear` means that the count proves
 * nothing, and smaller ranges must be counted.
 */
export interface Counted extends RangeToCount {
  readonly found: 'all' | 'some' | 'none' | 'unclear'
}

/**
 * Returns the value of the column `counter` for marks (marker rows) in the table `tranca_numbers`. It begins with `#`,
 * because clients of all releases do not treat such rows as issued numbers.
 */
export function markCounter(namespace: string, id?: number): string {
  const key = counterKey(namespace, '#mark', { company: String(id ?? ''), branch: '', period: '' })
  return `#mark${key.slice(key.lastIndexOf('#'))}`
}

export function markText(mark: number): string {
  return String(mark).padStart(15, '0')
}

/**
 * Returns the mark (the time that identifies a marker row) of a task as a number. Returns 0 if the mark is malformed,
 * so this ledger cannot have made the task.
 */
export function markOf({ mark }: Task): number {
  return /^\d{15}$/.test(mark) ? Number(mark) : 0
}

export function markSpan(counter: string, tag: number, from: number, to = from): TaskSpan {
  return { counter, from: markText(from), to: markText(to), tag }
}

/**
 * Returns the next task of a table check: a new mark (marker row) to insert, and the row ranges to count, which
 * `spansOf` builds. After `STEPS_MAX` steps, it ends the check as `unread`.
 */
export function issueTask(
  { core, sequences }: State,
  database: Database,
  {
    before,
    counter,
    waitMs,
  }: { readonly before: Task | undefined; readonly counter: string; readonly waitMs: number },
  spansOf: (mark: number) => TaskSpan[],
): TableCheckResult {
  const step = before === undefined ? 0 : before.step + 1
  if (step >= STEPS_MAX) return { verdict: 'unread' }
  const next = Math.max(database.value.issued + 1, Math.floor(core.wallMs))
  const spans = spansOf(next)
  sequences.databases.change(database, { issued: next })
  return { task: { counter, mark: markText(next), waitMs, spans, beganMs: before?.beganMs ?? next, step } }
}

/**
 * Asks the client to wait and repeat the task, because its queries do not show the mark (marker row) that it inserted
 * yet. After `WAITS_MAX` steps, the check ends as `unread`.
 */
export function waitForMark(task: Task): TableCheckResult {
  return task.step >= WAITS_MAX
    ? { verdict: 'unread' }
    : { task: { ...task, waitMs: WAIT_MS, step: task.step + 1 } }
}

/**
 * Returns the row ranges that a client must count: those of `parts`, or those of the unchecked numbers if `parts` is
 * empty. The tag of each range is `firstTag` plus its generation (the index of its 30-day period).
 */
export function numberSpans(
  database: Database,
  parts: readonly RangeToCount[],
  firstTag: number,
  max: number,
): TaskSpan[] {
  const numbers = parts.length > 0 ? parts.slice(0, max) : uncheckedOf(database, max)
  return numbers.map(({ confirmed, from, to }) => ({
    counter: confirmed.counter.tableKey,
    from,
    to,
    tag: firstTag + confirmed.generation,
  }))
}

/**
 * Returns, for each range of confirmed numbers that a client has counted, whether it found all, some or none of the
 * rows. Ranges that this ledger cannot have requested are ignored.
 */
export function countedOf(
  database: Database,
  spans: readonly TaskSpan[],
  counts: readonly number[],
  firstTag: number,
): Counted[] {
  return spans.flatMap(({ counter, from, to, tag }, at) => {
    const confirmed = database.confirmed.get(confirmedKey(counter, tag - firstTag))
    if (confirmed === undefined) return []
    const { digits, width } = confirmed.counter.sequence.spec
    if (!isValue(from, digits, width) || !isValue(to, digits, width) || to < from) return []
    const isWhole = BigInt(counts[at]!) >= countBetween(from, to, digits)
    return [{ confirmed, from, to, found: isWhole ? 'all' : counts[at] === 0 ? 'none' : 'some' } as const]
  })
}

function uncheckedOf({ pending }: Database, max: number): RangeToCount[] {
  const wanted: RangeToCount[] = []
  for (const confirmed of pending) {
    const room = max - wanted.length
    if (room === 0) break
    for (const range of confirmed.unchecked.list.slice(-room)) wanted.push({ confirmed, ...range })
  }
  return wanted
}
