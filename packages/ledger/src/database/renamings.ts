import type { State } from '../state.ts'
import { type Database, differ } from './database.ts'

// An emptied table gets a new id from the next program that starts, while running programs keep the former one. A check that
// finds marks of both ids from after the emptying proves that they are one table.

/** A new id looks for the former one for this time. */
const NEW_MS = 600_000

export interface Renaming {
  readonly former: Database
  readonly present: Database
  /** The one of the two that is not being checked. */
  readonly other: Database
  /** The table was emptied after this time. */
  readonly sinceMs: number
}

/** The other ids that the table of this database may have, or may have had. */
export function renamingsOf({ core, sequences }: State, database: Database): Renaming[] {
  const { namespace, emptied, sinceMs, checkedBy } = database.value
  const isNew = core.wallMs - sinceMs < NEW_MS
  if (emptied?.marks === undefined && !isNew) return []
  // A copy in another place has the marks of its original too.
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
