import type { State } from '../state.ts'
import { type Database, differ } from './database.ts'

// Detects that two database ids belong to one table. An emptied table gets a new id from the next program that starts,
// while running programs keep the former id. The proof is a check that finds marks (marker rows) of both ids, inserted
// after the table was emptied.

/**
 * For this time after a database id first appears, its checks test whether it is the new id of a table that was
 * emptied.
 */
const NEW_MS = 600_000

export interface Renaming {
  readonly former: Database
  readonly present: Database
  /**
   * Of the two database ids that may belong to one table (`former` and `present`), the one that the current client is
   * not checking.
   */
  readonly other: Database
  /** The earliest time at which the ERP's table can have been emptied, after which it got a new database id. */
  readonly sinceMs: number
}

/** Returns the other database ids that may be a former or a newer id of this database's table. */
export function renamingsOf({ core, sequences }: State, database: Database): Renaming[] {
  const { namespace, emptied, sinceMs, checkedBy } = database.value
  const isNew = core.wallMs - sinceMs < NEW_MS
  if (emptied?.marks === undefined && !isNew) return []
  // An emptied table gets a new database id. Another id can be this table's former id only if it was checked on the
  // same server and in the same catalog. Marker rows alone are no proof, because a copy of the table in another
  // location has them too.
  const isHere = ({ value }: Database): boolean =>
    checkedBy !== undefined &&
    value.checkedBy !== undefined &&
    !differ(checkedBy, value.checkedBy, 'timeline', 'address', 'catalog')
  return sequences.databases
    .in(namespace)
    .filter((other) => other !== database && other.value.aliasOf === undefined)
    .sort((a, b) => a.value.id - b.value.id)
    .flatMap(
      (other) =>
        renaming(database, other, other) ??
        ((isNew && isHere(other) && renaming(other, database, other)) || []),
    )
}

function renaming(former: Database, present: Database, other: Database): Renaming | undefined {
  const upTo = former.value.emptied?.marks?.upTo
  if (upTo === undefined || present.value.sinceMs < upTo) return undefined
  return { former, present, other, sinceMs: upTo + 1 }
}
