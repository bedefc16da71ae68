import { TABLE_CHECK_LEVEL } from '../levels.ts'
import { namespaceOf } from '../names.ts'
import { Doubt } from '../sequence/doubts.ts'
import type { Reservation } from '../sequence/sequence.ts'
import type { State } from '../state.ts'
import type { Database } from './database.ts'

// A table that went back lacks rows that were committed. A missing row then proves no rollback, so a number that was
// open at that time stays in doubt.

/** The `document` of a doubt that its table cannot settle. */
const DATABASE_BEHIND = 'databaseBehind'
/** As many as one call can draw. Further numbers are held after a failover. */
const UNCOMMITTED_MAX = 10_000

export function isHeld(open: Pick<Doubt, 'document' | 'binding'> | Reservation): boolean {
  return 'document' in open && open.document === DATABASE_BEHIND && open.binding !== undefined
}

/** Keeps the number in doubt if its table may have lost it. Returns whether it did. */
export function holdIfBehind({ core, sequences }: State, open: Reservation | Doubt): boolean {
  const { binding, counter, failures } = open
  if (core.level < TABLE_CHECK_LEVEL || binding === undefined) return false
  if (isHeld(open)) return true
  const { heldUpTo = 0, uncommitted } =
    sequences.databases.get(namespaceOf(counter.key), binding.database)?.value ?? {}
  if (uncommitted?.includes(open instanceof Doubt ? open.id : open.order)) return false
  if (!(open instanceof Doubt)) {
    if (open.order > heldUpTo) return false
    sequences.doubt(open, { binding, failures, document: DATABASE_BEHIND }, open.owner)
    return true
  }
  // A restored doubt becomes a gap, and so does not return either.
  if (open.id > heldUpTo || open.isRestored) return false
  open.document = DATABASE_BEHIND
  core.rows.mark(open)
  return true
}

/** Their holder knows that these reservations were not committed, so no failover can have lost them. */
export function noteUncommitted(
  { core, sequences }: State,
  database: Database,
  ids: readonly number[],
): void {
  const all = (database.value.uncommitted ?? []).concat(ids.filter((id) => id <= core.order))
  sequences.databases.change(database, { uncommitted: all.slice(-UNCOMMITTED_MAX) })
}

/** Those of them that are still open. */
export function stillUncommitted(
  { sequences }: State,
  { value: { uncommitted, id: database } }: Database,
): number[] | undefined {
  if (uncommitted === undefined) return undefined
  const ids = sequences.databases.idsLike(database)
  const open = new Set(sequences.bound.of(ids).map(({ order }) => order))
  for (const { id } of sequences.doubts.bound.of(ids)) open.add(id)
  const kept = uncommitted.filter((id) => open.has(id))
  return kept.length > 0 ? kept : undefined
}

/** Whether the number was reserved for this database. */
export function isOf(
  { sequences }: State,
  { binding, counter }: Doubt | Reservation,
  namespace: string,
  id: number,
): boolean {
  return (
    namespaceOf(counter.key) === namespace && sequences.databases.isSame(namespace, binding?.database, id)
  )
}
