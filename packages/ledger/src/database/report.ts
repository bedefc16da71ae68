import type { State } from '../state.ts'
import type { Database, Observer } from './database.ts'
import { isExpired } from './databases.ts'
import type { Range } from './ranges.ts'
import { type Renaming, renamingsOf } from './renamings.ts'
import {
  type Answer,
  type Counted,
  countedOf,
  issueTask,
  markCounter,
  markOf,
  markSpan,
  numberSpans,
  type Span,
  type Task,
  type Wanted,
} from './task.ts'

// What a client is asked to count, and what its counts say.

/** A span of numbers has `numbers` plus its generation. */
const TAG = {
  last: 0,
  older: 1,
  abandoned: 2,
  unissued: 3,
  shared: 4,
  other: 5,
  deleted: 6,
  renamed: 7,
  latest: 8,
  newLatest: 9,
  oldest: 10,
  lost: 11,
  numbers: 12,
} as const
/** With the other spans, they must fit into a request. */
export const NUMBER_SPANS_MAX = 80

/** What one client has found in its table. */
export interface Report {
  readonly observer: Observer
  /** The mark that it has written. */
  readonly mark: number
  /** The mark that was the last one when the task was made. */
  readonly last: string | undefined
  readonly lacksLast: boolean
  readonly olderMarks: number
  /** The table has any mark of this database besides the last one. */
  readonly hasMarks: boolean
  readonly hasAbandoned: boolean
  readonly hasOtherMark: boolean
  /** It has marks from before it was emptied. */
  readonly hasDeletedMarks: boolean
  /** It has a mark from this time or later that the cluster has not issued. */
  readonly unissuedFromMs: number | undefined
  /** It has the marks of both of these ids. */
  readonly renaming: Renaming | undefined
  /** The latest confirmed number. */
  readonly latest:
    | { readonly counter: string; readonly value: string; readonly isNew: boolean; readonly isFound: boolean }
    | undefined
  /** Undefined: no number was found so far. */
  readonly hasOldest: boolean | undefined
  /** A number that was missing is there. */
  readonly hasLost: boolean
  readonly numbers: readonly Counted[]
}

export function ownMarkCounter({ value }: Database): string {
  return markCounter(value.namespace, value.id)
}

export function lastMarkCounter(database: Database): string {
  return database.value.hasOwnMark ? ownMarkCounter(database) : markCounter(database.value.namespace)
}

/** Collations agree on the order of digits, and on the equality of two values. Danish sorts AA after Z. */
export function hasSureOrder({ from, to }: Range): boolean {
  return from === to || /^\d+$/.test(from + to)
}

export function nextTask(
  state: State,
  database: Database,
  before: Task | undefined,
  { waitMs = 0, parts = [] }: { readonly waitMs?: number; readonly parts?: readonly Wanted[] } = {},
): Answer {
  return issueTask(state, database, { before, counter: ownMarkCounter(database), waitMs }, (next) => [
    ...markSpans(state, database, next),
    ...numberSpans(database, parts, TAG.numbers, NUMBER_SPANS_MAX),
    // The oldest numbers are counted last. So rows that are deleted during the check are not taken for a loss.
    ...sampleSpans(state, database, next),
  ])
}

export function reportOf(
  state: State,
  database: Database,
  observer: Observer,
  task: Task,
  counts: readonly number[],
): Report {
  const { spans } = task
  const spanOf = (wanted: number): Span | undefined => spans.find(({ tag }) => tag === wanted)
  const countOf = (wanted: number): number => counts[spans.findIndex(({ tag }) => tag === wanted)] ?? 0
  const has = (wanted: number): boolean => countOf(wanted) > 0
  const latest = spanOf(TAG.latest) ?? spanOf(TAG.newLatest)
  const isUnclear = (one: Counted): boolean =>
    one.found !== 'all' && !hasSureOrder(one) && !one.confirmed.emptied.covers(one)
  const numbers = countedOf(database, spans, counts, TAG.numbers).map(
    (one): Counted => (isUnclear(one) ? { ...one, found: 'unclear' } : one),
  )
  // Tests may empty a table again before any check has found a number in it.
  const isEmptyAgain =
    database.value.emptied !== undefined && latest?.tag === TAG.newLatest && !numbers.every(isExpected)
  return {
    observer,
    mark: markOf(task),
    last: spanOf(TAG.last)?.from,
    lacksLast: spanOf(TAG.last) !== undefined && !has(TAG.last),
    olderMarks: countOf(TAG.older),
    hasMarks: [TAG.older, TAG.abandoned, TAG.unissued, TAG.shared, TAG.other, TAG.deleted].some(has),
    hasAbandoned: has(TAG.abandoned),
    hasOtherMark: has(TAG.other),
    hasDeletedMarks: has(TAG.deleted),
    unissuedFromMs: has(TAG.unissued) ? Number(spanOf(TAG.unissued)!.from) : undefined,
    renaming: has(TAG.renamed)
      ? renamingsOf(state, database).find(
          ({ other }) => ownMarkCounter(other) === spanOf(TAG.renamed)!.counter,
        )
      : undefined,
    latest: latest && {
      counter: latest.counter,
      value: latest.from,
      isNew: latest.tag === TAG.newLatest,
      isFound: has(latest.tag),
    },
    hasOldest: spanOf(TAG.oldest) !== undefined || isEmptyAgain ? has(TAG.oldest) : undefined,
    hasLost: has(TAG.lost),
    numbers,
  }
}

/** The table lacks the newest rows of the database: the last mark, or the number that was confirmed since. */
export function isBehind({ lacksLast, latest }: Report): boolean {
  return lacksLast || (latest?.isNew === true && !latest.isFound)
}

/**
 * A database that goes back in time loses its newest rows, and keeps older ones. This table has lost its oldest numbers, and has
 * either the newest mark or none. So somebody has deleted the rows, or has created the table again.
 */
export function isEmptied({ last, lacksLast, hasMarks, hasOldest }: Report): boolean {
  if (last === undefined) return false
  return lacksLast ? !hasMarks && hasOldest !== true : hasOldest === false
}

/** The table lacks nothing that it was not already known to lack. */
export function isComplete(report: Report): boolean {
  return !isBehind(report) && !isEmptied(report) && report.numbers.every(isExpected)
}

function isExpected({ confirmed, found, ...range }: Counted): boolean {
  return (
    found === 'all' || found === 'unclear' || confirmed.emptied.covers(range) || confirmed.lost.covers(range)
  )
}

function markSpans(state: State, database: Database, next: number): Span[] {
  const { namespace, mark, sharedMark, abandoned, issued, other, emptied } = database.value
  const [own, last] = [ownMarkCounter(database), lastMarkCounter(database)]
  // A restore of the cluster has lost the marks that were issued before it.
  const knownSinceMs = Math.floor(state.core.loss?.wallMs ?? 0)
  const renamed = oneOf(renamingsOf(state, database), next)
  return [
    mark !== undefined && markSpan(last, TAG.last, mark),
    mark !== undefined && markSpan(last, TAG.older, 0, Math.max(mark - 1, knownSinceMs)),
    sharedMark !== undefined && markSpan(markCounter(namespace), TAG.shared, 0, sharedMark),
    abandoned !== undefined && markSpan(own, TAG.abandoned, abandoned),
    other !== undefined && markSpan(own, TAG.other, other.mark),
    emptied?.marks !== undefined && markSpan(emptied.marks.counter, TAG.deleted, 0, emptied.marks.upTo),
    renamed !== undefined &&
      markSpan(ownMarkCounter(renamed.other), TAG.renamed, renamed.sinceMs, renamed.other.value.mark ?? 0),
    // It is also the span that lets a first task without numbers prove that the new mark can be read.
    issued > knownSinceMs
      ? markSpan(own, TAG.unissued, issued + 1, next - 1)
      : markSpan(own, TAG.unissued, 0),
  ].filter((span) => span !== false)
}

function sampleSpans({ core }: State, { latest, value, lacking: withLost }: Database, next: number): Span[] {
  const { oldest, missingSinceMs } = value
  const single = (tag: number, counter: string, from: string): Span => ({ counter, from, to: from, tag })
  const lacking =
    missingSinceMs === undefined
      ? []
      : [...withLost].filter(({ generation }) => !isExpired(generation, core.wallMs))
  const lost = oneOf(lacking, next)
  return [
    lost !== undefined &&
      single(TAG.lost, lost.counter.tableKey, oneOf(lost.lost.list, Math.floor(next / lacking.length))!.from),
    latest !== undefined && single(latest.isNew ? TAG.newLatest : TAG.latest, latest.counter, latest.value),
    oldest !== undefined &&
      !isExpired(oldest.generation, core.wallMs) && {
        counter: oldest.counter,
        from: oldest.from,
        to: oldest.to,
        tag: TAG.oldest,
      },
  ].filter((span) => span !== false)
}

/** A check looks at one item of a long list. Marks are times, so each item gets its turn. */
function oneOf<T>(items: readonly T[], mark: number): T | undefined {
  return items[mark % items.length]
}
