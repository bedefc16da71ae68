import { namespaceOf } from '../names.ts'
import { Doubt } from '../sequence/doubts.ts'
import { putInDoubt } from '../sequence/reservations.ts'
import type { Reservation } from '../sequence/sequence.ts'
import type { State } from '../state.ts'
import type { Database } from './database.ts'

// After a restore or failover of a database, its table may lack rows that were committed. A missing row then does not
// prove a rollback, so a number that was reserved or in doubt at that time stays in doubt.

/** The value of the field `document` for a number that stays in doubt because its database may have lost the commit. */
const DATABASE_BEHIND = 'databaseBehind'
/**
 * The limit on the stored ids of reservations that clients have reported as not committed. It equals the most numbers
 * that one call can draw. Numbers beyond the limit stay in doubt after a failover of the database.
 */
const UNCOMMITTED_MAX = 10_000

export function isHeld(open: Pick<Doubt, 'document' | 'binding'> | Reservation): boolean {
  return 'document' in open && open.document === DATABASE_BEHIND && open.binding !== undefined
}

/**
 * Keeps a number in doubt, instead of rolling it back, if its database may have lost the commit. Returns true if the
 * number stays in doubt.
 */
export function holdIfBehind({ core, sequences }: State, open: Reservation | Doubt): boolean {
  const { binding, counter, failures } = open
  if (binding === undefined) return false
  if (isHeld(open)) return true
  const { heldUpTo = 0, uncommitted } =
    sequences.databases.get(namespaceOf(counter.key), binding.database)?.value ?? {}
  if (uncommitted?.includes(open instanceof Doubt ? open.id : open.order)) return false
  if (!(open instanceof Doubt)) {
    if (open.order > heldUpTo) return false
    putInDoubt(sequences, open, { binding, failures, document: DATABASE_BEHIND }, open.owner)
    return true
  }
  // Do not keep the number in doubt if it was reserved after the database last lost rows or changed its server
  // (`heldUpTo`). Neither is that needed if its doubt dates from before a restore of the cluster: a rollback turns that
  // number into a gap, so it is never issued again.
  if (open.id > heldUpTo || open.isRestored) return false
  open.document = DATABASE_BEHIND
  core.rows.mark(open)
  return true
}

/**
 * Records the reservations that their holder reports as not committed. No failover of the database can have lost their
 * rows, so their numbers may be issued again.
 */
export function noteUncommitted(
  { core, sequences }: State,
  database: Database,
  ids: readonly number[],
): void {
  const all = (database.value.uncommitted ?? []).concat(ids.filter((id) => id <= core.order))
  sequences.databases.change(database, { uncommitted: all.slice(-UNCOMMITTED_MAX) })
}

/**
 * Returns the ids of the reservations that were reported as not committed and are still reserved or in doubt, or
 * undefined if there are none.
 */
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

/** Returns true if the number was reserved for the database with this namespace and id. */
export function isReservedForDatabase(
  { sequences }: State,
  { binding, counter }: Doubt | Reservation,
  namespace: string,
  id: number,
): boolean {
  return (
    namespaceOf(counter.key) === namespace && sequences.databases.isSame(namespace, binding?.database, id)
  )
}
