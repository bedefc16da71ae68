import { advance } from '../sequence/digits.ts'
import type { State } from '../state.ts'
import { noteCount, TIMELINES_MAX, uncheckAll } from './counts.ts'
import type { Database, DatabaseRow } from './database.ts'
import { isExpired } from './databases.ts'
import { stillUncommitted } from './held-doubts.ts'
import {
  hasSureOrder,
  isComplete,
  isEmptied,
  lastMarkCounter,
  NUMBER_SPANS_MAX,
  type Report,
} from './report.ts'
import type { RangeToCount } from './task.ts'

// Updates the ledger's record of a database's confirmed numbers (found, unchecked or lost) from the rows that a client
// has counted in that database's table `tranca_numbers`.

/**
 * The sample of a table's oldest numbers ends at most this many numbers after its first one, so it has up to 101. A
 * range with letters is not cut. The sample is small, because every check of the table counts its rows.
 */
const OLDEST_MAX = 100n

/**
 * Records which confirmed numbers a client has found or missed in the database's table. Returns the ranges to count
 * next, an empty list if the unchecked numbers are to be counted next, or undefined if the check is finished.
 */
export function applyReport(state: State, database: Database, report: Report): RangeToCount[] | undefined {
  const { core, sequences } = state
  const { databases } = sequences
  const { observer, numbers } = report
  const { checkedBy, servers = [], missingSinceMs } = database.value
  const isWhole = isComplete(report)
  const hasChanged = report.lacksLast || report.hasDeletedMarks || isEmptied(report)
  if (isEmptied(report) || database.value.isEmptied) noteEmptied(state, database, report)
  else if (report.hasDeletedMarks) noteRefilled(state, database)
  if (hasChanged) uncheckAll(state, database)
  else if (report.hasLost) uncheckLost(state, database)
  const parts = numbers.flatMap((counted) => noteCount(state, counted))
  const { latest } = database
  if (
    latest !== undefined &&
    (isEmptied(report) || (latest.counter === report.latest?.counter && latest.value === report.latest.value))
  )
    database.latest = isEmptied(report) ? undefined : { ...latest, isNew: false }
  const mayLack = !isWhole || missingSinceMs !== undefined || checkedBy === undefined
  const lacks = mayLack && database.lacking.size > 0
  databases.change(database, {
    checkedBy: observer,
    servers: [...servers.filter((name) => name !== observer.timeline), observer.timeline].slice(
      -TIMELINES_MAX,
    ),
    oldest: oldestOf(state, database, report),
    missingSinceMs: lacks ? (missingSinceMs ?? core.wallMs) : undefined,
    uncommitted: stillUncommitted(state, database),
    ...(!isWhole && { heldUpTo: core.order }),
  })
  const hasMore =
    hasChanged ||
    report.hasLost ||
    numbers.length === NUMBER_SPANS_MAX ||
    numbers.some(({ found }) => found !== 'all')
  return hasMore && database.pending.size > 0 ? parts : undefined
}

/**
 * Records that the database's table was emptied. A number that was confirmed before then does not count as lost if its
 * row is missing.
 */
function noteEmptied({ sequences: { databases } }: State, database: Database, report: Report): void {
  const { mark, isEmptied: hasEmptiedFlag, emptied: before } = database.value
  for (const confirmed of database.confirmed.values()) {
    const { emptied, found, unchecked, lost } = confirmed
    emptied.takeAll()
    if (isEmptied(report)) for (const range of [...found.list, ...unchecked.list]) emptied.add(range)
    if (hasEmptiedFlag) for (const range of lost.takeAll()) emptied.add(range)
    for (const range of lost.list) emptied.take(range)
    databases.changed(confirmed)
  }
  const marks =
    isEmptied(report) && report.lacksLast
      ? { counter: lastMarkCounter(database), upTo: mark ?? 0 }
      : before?.marks
  databases.change(database, {
    isEmptied: false,
    emptied: { checkedBy: report.observer, isAccepted: false, ...(marks && { marks }) },
  })
}

/**
 * Records that an emptied table has got its old rows back, as when a dump is restored. The old numbers are counted
 * again, and those that are still missing count as lost.
 */
function noteRefilled({ core, sequences: { databases } }: State, database: Database): void {
  for (const confirmed of database.confirmed.values()) {
    const ranges = confirmed.emptied.takeAll()
    if (!isExpired(confirmed.generation, core.wallMs))
      for (const range of ranges) confirmed.unchecked.add(range)
    databases.changed(confirmed)
  }
  databases.change(database, { emptied: undefined })
}

function uncheckLost({ core, sequences }: State, database: Database): void {
  for (const confirmed of [...database.lacking]) {
    if (isExpired(confirmed.generation, core.wallMs)) continue
    for (const range of confirmed.lost.list) confirmed.unchecked.add(range)
    sequences.databases.changed(confirmed)
  }
}

function oldestOf({ core }: State, { value: { oldest } }: Database, report: Report): DatabaseRow['oldest'] {
  if (oldest !== undefined && report.hasOldest !== false && !isExpired(oldest.generation, core.wallMs))
    return oldest
  const first = report.numbers.find(({ found }) => found === 'all')
  if (first === undefined) return undefined
  const {
    confirmed: { counter, generation },
    from,
  } = first
  // Shorten the sample of the table's oldest numbers only if its range consists of digits. A part of a range with
  // letters could match no row, because the table's collation may order letters differently.
  const limit = (hasSureOrder(first) && advance(from, OLDEST_MAX, counter.sequence.spec.digits)) || first.to
  return { counter: counter.tableKey, from, to: limit < first.to ? limit : first.to, generation }
}
