import { counterKey, type RequestOf, type ResultOf } from '@tranca/protocol'
import { countBetween, isValue } from '../sequence/digits.ts'
import type { State } from '../state.ts'
import { type Confirmed, confirmedKey, type Database } from './database.ts'
import type { Range } from './ranges.ts'

// The steps of a check: a client writes a mark and counts spans of rows. It sends the task back, so the ledger stores none.

export type Request = RequestOf<'sequence.checkTable'>
export type Answer = ResultOf<'sequence.checkTable'>
export type Task = NonNullable<Request['task']>
export type Span = Task['spans'][number]

export const WAIT_MS = 500
/** For this many steps, a check waits for a replica, or for a sign of another table. */
export const WAITS_MAX = 10
export const STEPS_MAX = 100
export const CHECKED: Answer = { verdict: 'checked' }

/** Numbers that are to be counted. */
export interface Wanted extends Range {
  readonly confirmed: Confirmed
}

/** `unclear`: the count proves nothing, and smaller ranges must be counted. */
export interface Counted extends Wanted {
  readonly found: 'all' | 'some' | 'none' | 'unclear'
}

/** Clients of all releases leave the rows of a counter alone that begins with `#`. */
export function markCounter(namespace: string, id?: number): string {
  const key = counterKey(namespace, '#mark', { company: String(id ?? ''), branch: '', period: '' })
  return `#mark${key.slice(key.lastIndexOf('#'))}`
}

export function markText(mark: number): string {
  return String(mark).padStart(15, '0')
}

/** 0: this ledger has not made the task. */
export function markOf({ mark }: Task): number {
  return /^\d{15}$/.test(mark) ? Number(mark) : 0
}

export function markSpan(counter: string, tag: number, from: number, to = from): Span {
  return { counter, from: markText(from), to: markText(to), tag }
}

/** Gives out a new mark, with the spans that `spansOf` makes for it. */
export function issueTask(
  { core, sequences }: State,
  database: Database,
  {
    before,
    counter,
    waitMs,
  }: { readonly before: Task | undefined; readonly counter: string; readonly waitMs: number },
  spansOf: (mark: number) => Span[],
): Answer {
  const step = before === undefined ? 0 : before.step + 1
  if (step >= STEPS_MAX) return { verdict: 'unread' }
  const next = Math.max(database.value.issued + 1, Math.floor(core.wallMs))
  const spans = spansOf(next)
  sequences.databases.change(database, { issued: next })
  return { task: { counter, mark: markText(next), waitMs, spans, beganMs: before?.beganMs ?? next, step } }
}

/** The client's reads do not show its mark yet. */
export function waitForMark(task: Task): Answer {
  return task.step >= WAITS_MAX
    ? { verdict: 'unread' }
    : { task: { ...task, waitMs: WAIT_MS, step: task.step + 1 } }
}

/** The spans of `parts`, or else of the unchecked numbers. The tag of each is `firstTag` plus its generation. */
export function numberSpans(
  database: Database,
  parts: readonly Wanted[],
  firstTag: number,
  max: number,
): Span[] {
  const numbers = parts.length > 0 ? parts.slice(0, max) : uncheckedOf(database, max)
  return numbers.map(({ confirmed, from, to }) => ({
    counter: confirmed.counter.tableKey,
    from,
    to,
    tag: firstTag + confirmed.generation,
  }))
}

/** Spans that this ledger cannot have asked for are left out. */
export function countedOf(
  database: Database,
  spans: readonly Span[],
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

function uncheckedOf({ pending }: Database, max: number): Wanted[] {
  const wanted: Wanted[] = []
  for (const confirmed of pending) {
    const room = max - wanted.length
    if (room === 0) break
    for (const range of confirmed.unchecked.list.slice(-room)) wanted.push({ confirmed, ...range })
  }
  return wanted
}
