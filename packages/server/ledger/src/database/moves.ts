import type { State } from '../state.ts'
import { type Database, type DatabaseChange, differ, type Observer } from './database.ts'
import { isComplete, type Report } from './report.ts'

// Records the servers and catalogs that a database has left. After a move, the old table often remains, with a program
// that was not stopped. The old table lacks all later documents, although no document is lost.

const FORMER_PLACES_MAX = 8

/** Returns true if the client has found the table on a server or in a catalog that the database has left. */
export function isInFormerPlace({ value }: Database, observer: Observer): boolean {
  const { checkedBy, formerPlaces = [] } = value
  if (checkedBy === undefined || isSamePlace(checkedBy, observer)) return false
  return formerPlaces.some((place) => isSamePlace(place, observer))
}

/**
 * Returns the updates to a database's former locations (`formerPlaces`) and to its record of a table in another catalog
 * (`otherCatalog`), after a client has checked the real database's table. Call it before `applyReport`, which
 * overwrites the location of the previous check.
 */
export function changeOfPlace({ sessions }: State, database: Database, report: Report): DatabaseChange {
  const { checkedBy, formerPlaces = [], otherCatalog } = database.value
  const { observer } = report
  if (checkedBy === undefined) return {}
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
 * Returns an update that records a second table with this database's id, if a client has found that table in another
 * catalog (database name). If the database already lacked numbers before, nothing is recorded, so that these numbers
 * can still be declared as lost.
 */
export function changeOfOtherPlace({ value }: Database, observer: Observer): DatabaseChange {
  const { checkedBy, missingSinceMs } = value
  if (checkedBy === undefined || missingSinceMs !== undefined) return {}
  return differ(checkedBy, observer, 'catalog') ? { otherCatalog: observer } : {}
}

/**
 * Returns true if both the newly checked table and the previous table of the database may have documents that the other
 * one lacks. Returns false for a backup that was restored under a new name: its location is new, it lacks rows, and it
 * has no row that the previous table lacks.
 */
function mayBothHaveDocuments(database: Database, report: Report): boolean {
  return isInFormerPlace(database, report.observer) || isComplete(report) || report.hasLost
}

function isSamePlace(one: Observer, other: Observer): boolean {
  return !differ(one, other, 'timeline', 'address', 'catalog')
}
