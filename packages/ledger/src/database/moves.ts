import { MOVES_LEVEL } from '../levels.ts'
import type { State } from '../state.ts'
import { type Database, type DatabaseChange, differ, type Observer } from './database.ts'
import { isComplete, type Report } from './report.ts'

// Where a database has been before. After a move, the old table often stays, with a program that nobody has stopped. That table
// lacks all later documents, although none is lost.

const FORMER_PLACES_MAX = 8

/** Whether this client sees the table in a place that the database has left. */
export function isInFormerPlace({ value }: Database, observer: Observer): boolean {
  const { checkedBy, formerPlaces = [] } = value
  if (checkedBy === undefined || isSamePlace(checkedBy, observer)) return false
  return formerPlaces.some((place) => isSamePlace(place, observer))
}

/**
 * The new `formerPlaces` and `otherCatalog` of a database, after a client's check of the table that counts as that database.
 * Call it before `applyReport`, which overwrites the place of the previous check.
 */
export function changeOfPlace({ core, sessions }: State, database: Database, report: Report): DatabaseChange {
  const { checkedBy, formerPlaces = [], otherCatalog } = database.value
  const { observer } = report
  if (core.level < MOVES_LEVEL || checkedBy === undefined) return {}
  const others = formerPlaces.filter((place) => !isSamePlace(place, observer))
  const move = !isSamePlace(checkedBy, observer) && {
    formerPlaces: [...others, checkedBy].slice(-FORMER_PLACES_MAX),
  }
  if (differ(checkedBy, observer, 'catalog') && mayBothHaveDocuments(database, report))
    return { ...move, otherCatalog: checkedBy }
  if (otherCatalog === undefined) return { ...move }
  const hasAllDocuments =
    isComplete(report) && database.lacking.size === 0 && !sessions.table.has(otherCatalog.session)
  const isOver = hasAllDocuments || !differ(otherCatalog, observer, 'catalog')
  return { ...move, ...(isOver && { otherCatalog: undefined }) }
}

/**
 * The new `otherCatalog` of a database, after a client's check of a second table with the same id. If numbers were missing
 * before that check, nothing is recorded, so that they can still be declared as lost.
 */
export function changeOfOtherPlace({ core }: State, { value }: Database, observer: Observer): DatabaseChange {
  const { checkedBy, missingSinceMs } = value
  if (core.level < MOVES_LEVEL || checkedBy === undefined || missingSinceMs !== undefined) return {}
  return differ(checkedBy, observer, 'catalog') ? { otherCatalog: observer } : {}
}

/**
 * Whether the table that was the database until this report may keep documents of its own. A backup that is restored under a new
 * name is the other case: its place is new, it lacks rows, and it has none that the first table lacks.
 */
function mayBothHaveDocuments(database: Database, report: Report): boolean {
  return isInFormerPlace(database, report.observer) || isComplete(report) || report.hasLost
}

function isSamePlace(one: Observer, other: Observer): boolean {
  return !differ(one, other, 'timeline', 'address', 'catalog')
}
