import type { ResultOf } from '@tranca/protocol'
import { byCodeUnits, nameOf, pageSize, withNext } from '../names.ts'
import type { Read } from '../operation.ts'
import { countBetween } from '../sequence/digits.ts'
import type { Doubt } from '../sequence/doubts.ts'
import { scopeOf } from '../sequence/locate.ts'
import { toSafeCount } from '../sequence/record-gap.ts'
import type { Counter } from '../sequence/sequence.ts'
import type { State } from '../state.ts'
import type { Confirmed, Database, Observer } from './database.ts'
import { isHeld, isReservedForDatabase } from './held-doubts.ts'
import { type Range, Ranges } from './ranges.ts'
import { lastMarkCounter } from './report.ts'
import { markText } from './task.ts'
import { mayLag, OTHER_TABLE_TIMEOUT_MS, otherTable } from './two-tables.ts'

export type DatabaseView = ResultOf<'sequence.databases'>['databases'][number]

interface Listed extends Range {
  readonly counter: Counter
  readonly inDoubt: boolean
}

/** The time for which a warning about a past event in a database is shown: one day. */
const WARNING_MS = 86_400_000
/**
 * The checks of a table are reported as failing after `tries` unfinished checks in a row over at least `forMs`, which a
 * restart of the database does not explain. The warning ends after `endsAfterMs` without any check.
 */
const FAILING = { tries: 3, forMs: 10_000, endsAfterMs: 180_000 }
/**
 * A warning appears when the number of old marks (marker rows) in a table has grown in this many checks in a row. One
 * growth is normal, because programs that start together leave extra marks until the next check.
 */
const GROWTHS_MIN = 5
/**
 * The limit on the ranges of numbers in one response. A page ends after the database with which it reaches the limit.
 */
const RANGES_MAX = 200
const CLAIMS_SHOWN_MAX = 20

export const sequenceDatabases: Read<'sequence.databases'> = (state, request, namespace, wallMs) => {
  const { after = -1, limit, database: asked, skip = 0 } = request
  const found = state.sequences.databases
    .in(namespace)
    .filter(({ value }) => value.id > after && value.aliasOf === undefined)
    .filter(
      ({ value }) => asked === undefined || state.sequences.databases.isSame(namespace, value.id, asked),
    )
    .sort((a, b) => a.value.id - b.value.id)
  const databases = viewsOf(state, found.slice(0, pageSize(limit, state.core.limits.listMax)), wallMs, skip)
  const next = databases.length < found.length ? databases.at(-1)!.database : undefined
  return { ok: true, value: withNext({ databases }, next) }
}

/** Returns the databases of all namespaces that need an administrator's attention, as many as fit into one response. */
export function troubledDatabases(state: State, wallMs: number): DatabaseView[] {
  const { databases, doubts } = state.sequences
  const troubled = [...databases.all()]
    .filter(({ value }) => value.aliasOf === undefined)
    .filter(
      (database) =>
        Object.keys(warningsOf(state, database, wallMs)).length > 0 ||
        needsSharedCounterWarning(state, database, wallMs) ||
        recentlyEmptied(database, wallMs) !== undefined ||
        doubts
          .in(database.value.namespace)
          .some(
            (one) =>
              isHeld(one) && isReservedForDatabase(state, one, database.value.namespace, database.value.id),
          ) ||
        database.lacking.size > 0,
    )
  troubled.sort((a, b) => a.value.order - b.value.order || a.value.id - b.value.id)
  return viewsOf(state, troubled.slice(0, RANGES_MAX), wallMs, 0)
}

function viewsOf(state: State, databases: readonly Database[], wallMs: number, skip: number): DatabaseView[] {
  const views: DatabaseView[] = []
  let ranges = 0
  for (const database of databases) {
    if (ranges >= RANGES_MAX) break
    const view = viewOf(state, database, wallMs, skip)
    views.push(view)
    ranges +=
      (view.committed?.length ?? 0) + (view.other?.numbers.length ?? 0) + (view.emptied?.numbers.length ?? 0)
    ranges += view.missing.length + (view.second?.drawn.length ?? 0) + (view.second?.waiting.length ?? 0)
  }
  return views
}

function viewOf(state: State, database: Database, wallMs: number, skip: number): DatabaseView {
  const { namespace, id, client, sinceMs, mark, isEmptied, first, checkedBy, missingSinceMs } = database.value
  const confirmed = [...database.confirmed.values()]
  const listed = (rangesOf: (one: Confirmed) => readonly Range[]): Listed[] =>
    confirmed.flatMap((one) =>
      rangesOf(one).map((range) => ({ ...range, counter: one.counter, inDoubt: false })),
    )
  const doubts = (isWanted: (doubt: Doubt) => boolean): Listed[] =>
    state.sequences.doubts
      .in(namespace)
      .filter(isWanted)
      .map(({ counter, value }) => ({ counter, from: value, to: value, inDoubt: true }))
  const lost = mayLag(database, wallMs) ? [] : mergeRanges(listed(({ lost }) => lost.list))
  const other = otherTable(state, database, wallMs)?.checkedBy ?? catalogWithMissing(database)
  const emptied = recentlyEmptied(database, wallMs)
  // List the lost confirmed numbers before the numbers in doubt, so that numbers in doubt never push them out of a
  // truncated list.
  const missing = [
    ...(other === undefined ? lost : []),
    ...mergeRanges(doubts((one) => isHeld(one) && isReservedForDatabase(state, one, namespace, id))),
  ]
  const second = needsSharedCounterWarning(state, database, wallMs) && {
    first: first!,
    drawn: numbersOf(mergeRanges(listed(({ found, unchecked }) => [...found.list, ...unchecked.list])), 0),
    waiting: numbersOf(mergeRanges(doubts((one) => isReservedForDatabase(state, one, namespace, first!))), 0),
  }
  return {
    namespace,
    database: id,
    client,
    sinceMs,
    ...(mark !== undefined && {
      mark: { counter: lastMarkCounter(database), value: markText(mark) },
      checkedMs: mark,
    }),
    ...(checkedBy && { checkedBy: nameObserver(checkedBy), checkedMs: mark ?? checkedBy.seenMs }),
    missing: numbersOf(missing, skip),
    isEmptied: isEmptied || (emptied !== undefined && missing.length === 0),
    isIncomplete: confirmed.some(({ isIncomplete, lost }) => isIncomplete && lost.list.length > 0),
    moreRanges: Math.max(0, missing.length - skip - RANGES_MAX),
    ...warningsOf(state, database, wallMs),
    ...(missingSinceMs !== undefined &&
      confirmed.some((one) => one.lost.list.length > 0) && { missingSinceMs }),
    ...(second && { second }),
    ...(other && { other: { checkedBy: nameObserver(other), numbers: numbersOf(lost, 0) } }),
    ...(emptied && {
      emptied: {
        sinceMs: emptied.seenMs,
        checkedBy: nameObserver(emptied),
        numbers: numbersOf(mergeRanges(listed((one) => one.emptied.list)), 0),
      },
    }),
  }
}

/**
 * Returns the last check of a table in another catalog that may have the numbers that this database lacks. While such a
 * table exists, only an administrator can declare the numbers lost.
 */
function catalogWithMissing({ value, lacking }: Database): Observer | undefined {
  return lacking.size > 0 ? value.otherCatalog : undefined
}

function nameObserver({ client, timeline, address, catalog }: Observer): { client: string; server: string } {
  return { client, server: address === '-' ? timeline : `${address} (${catalog})` }
}

/**
 * Returns the client that found the database's table emptied. Returns undefined if no warning is due: it is a day old,
 * an administrator has accepted it, or no row is missing any more.
 */
function recentlyEmptied({ value: { emptied }, confirmed }: Database, wallMs: number): Observer | undefined {
  if (emptied === undefined || emptied.isAccepted || wallMs - emptied.checkedBy.seenMs >= WARNING_MS)
    return undefined
  return [...confirmed.values()].some((one) => one.emptied.list.length > 0) ? emptied.checkedBy : undefined
}

/**
 * Returns the warnings about a database. The warning that its table is ahead of the cluster (`aheadMs`) ends when the
 * cluster is restored.
 */
function warningsOf(state: State, database: Database, wallMs: number) {
  const { core, sequences } = state
  const { namespace, id, client, aheadMs, foreignMarkMs, failing, olderMarks, issued } = database.value
  const answeredMs = otherTable(state, database, wallMs)?.checkedBy.seenMs ?? database.value.twinMs
  const twinMs =
    answeredMs !== undefined && wallMs - answeredMs < OTHER_TABLE_TIMEOUT_MS
      ? answeredMs
      : catalogWithMissing(database)?.seenMs
  const isUsed = wallMs - Math.max(issued, failing?.seenMs ?? 0) < FAILING.endsAfterMs
  const fails =
    failing !== undefined &&
    failing.tries >= FAILING.tries &&
    failing.seenMs - failing.sinceMs >= FAILING.forMs
  const committed = sequences.claims
    .of(namespace, id)
    .slice(0, CLAIMS_SHOWN_MAX)
    .map(({ key, largest }) => ({ counter: nameOf(key), value: largest!.value, client: largest!.client }))
  return {
    ...(committed.length > 0 && { committed }),
    ...(twinMs !== undefined && { twinMs }),
    ...(aheadMs !== undefined && aheadMs > (core.loss?.wallMs ?? 0) && { aheadMs }),
    ...(foreignMarkMs !== undefined && wallMs - foreignMarkMs < WARNING_MS && { foreignMarkMs }),
    ...(isUsed &&
      sequences.databases.isFull(namespace) && { unchecked: { client, failure: 'memoryExceeded' } }),
    ...(isUsed &&
      fails &&
      database.pending.size > 0 && { unchecked: { client: failing.client, failure: failing.failure } }),
    ...(isUsed && (olderMarks?.growths ?? 0) >= GROWTHS_MIN && { keepsMarks: true }),
  }
}

/** Sorts ranges of numbers, and merges the adjacent ranges of each counter. All ranges must have the same `inDoubt`. */
function mergeRanges(ranges: Listed[]): Listed[] {
  ranges.sort((a, b) => byCodeUnits(a.counter.key, b.counter.key) || byCodeUnits(a.from, b.from))
  const sets = new Map<Counter, Ranges>()
  for (const range of ranges) {
    const set = sets.getOrInsertComputed(range.counter, () => new Ranges(range.counter.sequence.spec.digits))
    set.add(range)
  }
  return [...sets].flatMap(([counter, { list }]) =>
    list.map((range) => ({ ...range, counter, inDoubt: ranges[0]!.inDoubt })),
  )
}

function numbersOf(ranges: readonly Listed[], skip: number): DatabaseView['missing'] {
  return ranges.slice(skip, skip + RANGES_MAX).map(({ counter, from, to, inDoubt }) => ({
    name: nameOf(counter.sequence.key),
    scope: scopeOf(counter),
    from,
    to,
    count: toSafeCount(countBetween(from, to, counter.sequence.spec.digits)),
    inDoubt,
  }))
}

/**
 * Returns true if a warning is due because this database draws from the same counter as an earlier database. If one of
 * the two has been unused for a day, the other has replaced it. Then only numbers that the earlier database has left in
 * doubt cause the warning.
 */
function needsSharedCounterWarning(state: State, database: Database, wallMs: number): boolean {
  const { namespace, first, isAccepted, sinceMs } = database.value
  if (first === undefined) return false
  const isUsed = (one: Database | undefined): boolean =>
    wallMs - Math.max(sinceMs, one?.value.issued ?? 0, one?.latest?.reservedMs ?? 0) < WARNING_MS
  if (!isAccepted && isUsed(database) && isUsed(state.sequences.databases.get(namespace, first))) return true
  return state.sequences.doubts
    .in(namespace)
    .some(
      (doubt) =>
        isReservedForDatabase(state, doubt, namespace, first) &&
        (!isAccepted || doubt.binding!.reservedMs < sinceMs),
    )
}
