import { TABLE_CHECK_LEVEL } from '../levels.ts'
import { namespaceOf } from '../names.ts'
import { Doubt } from '../sequence/doubts.ts'
import type { Reservation } from '../sequence/sequence.ts'
import type { State } from '../state.ts'

// A table that went back lacks rows that were committed. So its word does not return a number that was open at that time.

/** The `document` of a doubt that its table cannot settle. */
const DATABASE_BEHIND = 'databaseBehind'

export function isHeld(open: Pick<Doubt, 'document' | 'binding'> | Reservation): boolean {
  return 'document' in open && open.document === DATABASE_BEHIND && open.binding !== undefined
}

/** Keeps the number in doubt if its table may have lost it. Returns whether it did. */
export function holdIfBehind({ core, sequences }: State, open: Reservation | Doubt): boolean {
  const { binding, counter, failures } = open
  if (core.level < TABLE_CHECK_LEVEL || binding === undefined) return false
  if (isHeld(open)) return true
  const heldUpTo = sequences.databases.get(namespaceOf(counter.key), binding.database)?.value.heldUpTo ?? 0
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
