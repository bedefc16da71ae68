import type { State } from '../state.ts'
import type { Database, Observer } from './database.ts'
import { isExpired } from './databases.ts'
import type { Range } from './ranges.ts'
import { type Renaming, renamingsOf } from './renamings.ts'
import {
  type Counted,
  countedOf,
  issueTask,
  markCounter,
  markOf,
  markSpan,
  numberSpans,
  type RangeToCount,
  type TableCheckResult,
  type Task,
  type TaskSpan,
} from './task.ts'

// Builds the list of row ranges that a client must count in a check of the table `tranca_numbers`, and interprets the
// counts that the client returns.

/**
 * The tags that identify the purpose of each range of rows that a client counts. A range of confirmed numbers has the
 * tag `numbers` plus its generation (the index of its 30-day period).
 */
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
/**
 * The limit on the ranges of numbers that a client counts in one step. Together with the ranges for marker rows and
 * samples, they must fit into one request.
 */
export const NUMBER_SPANS_MAX = 80

/** The result of one client's row counts in its table `tranca_numbers`. */
export interface Report {
  readonly observer: Observer
  /** The mark (marker row) that the client has inserted for this check. */
  readonly mark: number
  /**
   * The mark (marker row) of the last accepted check, as it was when the client got its task. Undefined if there was
   * none.
   */
  readonly last: string | undefined
  readonly lacksLast: boolean
  readonly olderMarks: number
  /**
   * True if the table has any mark (marker row) of this database, apart from those of the last accepted check and of
   * the current check.
   */
  readonly hasMarks: boolean
  readonly hasAbandoned: boolean
  readonly hasOtherMark: boolean
  /** True if the table has marks (marker rows) from before it was emptied, so its old rows were loaded again. */
  readonly hasDeletedMarks: boolean
  /**
   * Set if the table has a mark (marker row) that the cluster has no record of issuing. The mark's time is this value
   * or later.
   */
  readonly unissuedFromMs: number | undefined
  /**
   * Set if the table has marks (marker rows) of two database ids, which proves that one is a former id of the same
   * table.
   */
  readonly renaming: Renaming | undefined
  /** The database's latest confirmed number, and whether the client has found its row. */
  readonly latest:
    | { readonly counter: string; readonly value: string; readonly isNew: boolean; readonly isFound: boolean }
    | undefined
  /**
   * True if the table has rows of the oldest numbers that earlier checks found. Undefined if the check had no sample of
   * these numbers, and no other sign that the table was emptied again.
   */
  readonly hasOldest: boolean | undefined
  /**
   * True if the table has the row of a number that an earlier check recorded as lost. Each step of a check samples only
   * one of the lost numbers.
   */
  readonly hasLost: boolean
  readonly numbers: readonly Counted[]
}

export function ownMarkCounter({ value }: Database): string {
  return markCounter(value.namespace, value.id)
}

export function lastMarkCounter(database: Database): string {
  return database.value.hasOwnMark ? ownMarkCounter(database) : markCounter(database.value.namespace)
}

/**
 * Returns true if every SQL collation selects the same values for this range: it has only digits, or is a single value.
 * Collations differ on letters. For example, Danish sorts AA after Z.
 */
export function hasSureOrder({ from, to }: Range): boolean {
  return from === to || /^\d+$/.test(from + to)
}

export function nextTask(
  state: State,
  database: Database,
  before: Task | undefined,
  { waitMs = 0, parts = [] }: { readonly waitMs?: number; readonly parts?: readonly RangeToCount[] } = {},
): TableCheckResult {
  return issueTask(state, database, { before, counter: ownMarkCounter(database), waitMs }, (next) => [
    ...markSpans(state, database, next),
    ...numberSpans(database, parts, TAG.numbers, NUMBER_SPANS_MAX),
    // The client counts the rows of a sample of the table's oldest numbers last. If the table is emptied during the
    // check, these rows are then missing too. That shows that the table was emptied, and has not just lost its latest
    // commits.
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
  const spanOf = (wanted: number): TaskSpan | undefined => spans.find(({ tag }) => tag === wanted)
  const countOf = (wanted: number): number => counts[spans.findIndex(({ tag }) => tag === wanted)] ?? 0
  const has = (wanted: number): boolean => countOf(wanted) > 0
  const latest = spanOf(TAG.latest) ?? spanOf(TAG.newLatest)
  const isUnclear = (one: Counted): boolean =>
    one.found !== 'all' && !hasSureOrder(one) && !one.confirmed.emptied.covers(one)
  const numbers = countedOf(database, spans, counts, TAG.numbers).map(
    (one): Counted => (isUnclear(one) ? { ...one, found: 'unclear' } : one),
  )
  // Detect that a table was emptied once more: it was emptied before, and lacks newly confirmed numbers. The usual
  // sign, missing old numbers, is not available if a test suite empties the table again before any check has found a
  // number in it.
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

/**
 * Returns true if the table lacks the newest rows of the database: the mark (marker row) of the last check, or the
 * latest number confirmed since that check.
 */
export function isBehind({ lacksLast, latest }: Report): boolean {
  return lacksLast || (latest?.isNew === true && !latest.isFound)
}

/**
 * Returns true if the table's rows were deleted, or the table was created again. Such a table lacks its oldest numbers,
 * and has either the newest mark (marker row) or no mark at all. In contrast, a database that was restored or failed
 * over loses its newest rows, and keeps the older ones.
 */
export function isEmptied({ last, lacksLast, hasMarks, hasOldest }: Report): boolean {
  if (last === undefined) return false
  return lacksLast ? !hasMarks && hasOldest !== true : hasOldest === false
}

/** Returns true if the table lacks no rows, except those already recorded as missing. */
export function isComplete(report: Report): boolean {
  return !isBehind(report) && !isEmptied(report) && report.numbers.every(isExpected)
}

function isExpected({ confirmed, found, ...range }: Counted): boolean {
  return (
    found === 'all' || found === 'unclear' || confirmed.emptied.covers(range) || confirmed.lost.covers(range)
  )
}

function markSpans(state: State, database: Database, next: number): TaskSpan[] {
  const { namespace, mark, sharedMark, abandoned, issued, other, emptied } = database.value
  const [own, last] = [ownMarkCounter(database), lastMarkCounter(database)]
  // After a restore, the cluster has no record of the latest marks (marker rows) that it asked clients to insert into
  // their tables. So every mark from before the time of the restore counts as an ordinary old mark, and not as one that
  // the cluster never issued.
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
    // Look for marks (marker rows) that the cluster has not issued. This range is always included, so that even a first
    // task without numbers has one query, which proves that the client can read its new mark.
    issued > knownSinceMs
      ? markSpan(own, TAG.unissued, issued + 1, next - 1)
      : markSpan(own, TAG.unissued, 0),
  ].filter((span) => span !== false)
}

function sampleSpans(
  { core }: State,
  { latest, value, lacking: withLost }: Database,
  next: number,
): TaskSpan[] {
  const { oldest, missingSinceMs } = value
  const single = (tag: number, counter: string, from: string): TaskSpan => ({ counter, from, to: from, tag })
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

/**
 * Picks one item of a list, because a table check samples only one item at a time. `mark` is the time of the check in
 * milliseconds, so over many checks each item gets its turn.
 */
function oneOf<T>(items: readonly T[], mark: number): T | undefined {
  return items[mark % items.length]
}
