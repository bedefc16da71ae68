import type { ResultOf } from '@tranca/protocol'
import { byCodeUnits, nameOf, pageSize, withNext } from '../names.ts'
import type { Read } from '../operation.ts'
import { countBetween } from '../sequence/digits.ts'
import type { Doubt } from '../sequence/doubts.ts'
import type { Counter } from '../sequence/sequence.ts'
import { cap, scopeOf } from '../sequence/sequences.ts'
import type { State } from '../state.ts'
import type { Confirmed, Database, Observer } from './database.ts'
import { isHeld, isOf } from './held-doubts.ts'
import { type Range, Ranges } from './ranges.ts'
import { lastMarkCounter } from './report.ts'
import { markText } from './task.ts'
import { mayLag, otherTable, TWIN_MS } from './two-tables.ts'

export type DatabaseView = ResultOf<'sequence.databases'>['databases'][number]

interface Listed extends Range {
  readonly counter: Counter
  readonly inDoubt: boolean
}

/** A warning about something that has happened lasts this long. */
const WARNING_MS = 86_400_000
/** So many checks in a row, over so much time, are more than a restart of the database. */
const FAILING = { tries: 3, forMs: 10_000, endsAfterMs: 180_000 }
/** Programs that start together leave marks for one check. */
const GROWTHS_MIN = 5
/** The ranges of one answer. A page ends after the database that reaches it. */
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

/** The databases of all namespaces that need an administrator, as many as fit into one answer. */
export function troubledDatabases(state: State, wallMs: number): DatabaseView[] {
  const { databases, doubts } = state.sequences
  const troubled = [...databases.all()]
    .filter(({ value }) => value.aliasOf === undefined)
    .filter(
      (database) =>
        Object.keys(signsOf(state, database, wallMs)).length > 0 ||
        isSecond(state, database, wallMs) ||
        recentlyEmptied(database, wallMs) !== undefined ||
        doubts
          .in(database.value.namespace)
          .some((one) => isHeld(one) && isOf(state, one, database.value.namespace, database.value.id)) ||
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
  const lost = mayLag(database, wallMs) ? [] : joined(listed(({ lost }) => lost.list))
  const other = otherTable(state, database, wallMs)?.checkedBy ?? catalogWithMissing(database)
  const emptied = recentlyEmptied(database, wallMs)
  // The confirmed numbers come first, so a list that is cut never hides them behind doubts.
  const missing = [
    ...(other === undefined ? lost : []),
    ...joined(doubts((one) => isHeld(one) && isOf(state, one, namespace, id))),
  ]
  const second = isSecond(state, database, wallMs) && {
    first: first!,
    drawn: numbersOf(joined(listed(({ found, unchecked }) => [...found.list, ...unchecked.list])), 0),
    waiting: numbersOf(joined(doubts((one) => isOf(state, one, namespace, first!))), 0),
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
    ...signsOf(state, database, wallMs),
    ...(missingSinceMs !== undefined &&
      confirmed.some((one) => one.lost.list.length > 0) && { missingSinceMs }),
    ...(second && { second }),
    ...(other && { other: { checkedBy: nameObserver(other), numbers: numbersOf(lost, 0) } }),
    ...(emptied && {
      emptied: {
        sinceMs: emptied.seenMs,
        checkedBy: nameObserver(emptied),
        numbers: numbersOf(joined(listed((one) => one.emptied.list)), 0),
      },
    }),
  }
}

/** The table in another catalog that may have the missing numbers. Only a person can say that they are lost. */
function catalogWithMissing({ value, lacking }: Database): Observer | undefined {
  return lacking.size > 0 ? value.otherCatalog : undefined
}

function nameObserver({ client, timeline, address, catalog }: Observer): { client: string; server: string } {
  return { client, server: address === '-' ? timeline : `${address} (${catalog})` }
}

/** The client that has seen it. */
function recentlyEmptied({ value: { emptied }, confirmed }: Database, wallMs: number): Observer | undefined {
  if (emptied === undefined || emptied.isAccepted || wallMs - emptied.checkedBy.seenMs >= WARNING_MS)
    return undefined
  return [...confirmed.values()].some((one) => one.emptied.list.length > 0) ? emptied.checkedBy : undefined
}

/** A restore of the cluster answers the sign that it was behind. */
function signsOf(state: State, database: Database, wallMs: number) {
  const { core, sequences } = state
  const { namespace, id, client, aheadMs, foreignMarkMs, failing, olderMarks, issued } = database.value
  const answeredMs = otherTable(state, database, wallMs)?.checkedBy.seenMs ?? database.value.twinMs
  const twinMs =
    answeredMs !== undefined && wallMs - answeredMs < TWIN_MS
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

/** Sorts ranges of one kind, and makes one of those that touch. */
function joined(ranges: Listed[]): Listed[] {
  ranges.sort((a, b) => byCodeUnits(a.counter.key, b.counter.key) || byCodeUnits(a.from, b.from))
  const sets = new Map<Counter, Ranges>()
  for (const range of ranges) {
    const set = sets.get(range.counter) ?? new Ranges(range.counter.sequence.spec.digits)
    sets.set(range.counter, set)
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
    count: cap(countBetween(from, to, counter.sequence.spec.digits)),
    inDoubt,
  }))
}

/** If one of the two is no longer used, the other has replaced it. Only its numbers in doubt are left to report then. */
function isSecond(state: State, database: Database, wallMs: number): boolean {
  const { namespace, first, isAccepted, sinceMs } = database.value
  if (first === undefined) return false
  const isUsed = (one: Database | undefined): boolean =>
    wallMs - Math.max(sinceMs, one?.value.issued ?? 0, one?.latest?.reservedMs ?? 0) < WARNING_MS
  if (!isAccepted && isUsed(database) && isUsed(state.sequences.databases.get(namespace, first))) return true
  return state.sequences.doubts
    .in(namespace)
    .some(
      (doubt) => isOf(state, doubt, namespace, first) && (!isAccepted || doubt.binding!.reservedMs < sinceMs),
    )
}
