import { isHeld } from '../database/held-doubts.ts'
import type { Session } from '../graph.ts'
import type { SessionCommand } from '../operation.ts'
import { refuse } from '../result.ts'
import type { State } from '../state.ts'
import { Doubt } from './doubts.ts'
import { countConfirmation } from './failing.ts'
import { endReservation } from './reservations.ts'
import type { Counter, Reservation } from './sequence.ts'
import { findOpen, recordSettlement, type SettlementTarget } from './settle.ts'

// The operation `sequence.confirm` marks a reserved number as permanently used.

export const sequenceConfirm: SessionCommand<'sequence.confirm', SettlementTarget> = {
  look({ sequences }, session, request) {
    const found = findOpen(sequences, session, request, 'confirmed')
    const needsHash = found.ok && found.open?.counter.sequence.isChained === true
    return needsHash ? refuse('needsHash', { name: request.name }) : found
  },

  take(state, session, request, { open }) {
    if (open !== undefined) endConfirmed(state, session, request, open)
    return { ok: true, value: { value: request.value } }
  },
}

/**
 * Confirms each listed number that is still reserved or in doubt under the given reservation id, in the name of the
 * owner that reserved it. Returns how many numbers were confirmed.
 */
export function confirmAll(
  state: State,
  session: Session,
  name: string,
  counter: Counter,
  numbers: readonly { readonly value: string; readonly id: number }[],
): number {
  let count = 0
  for (const { value, id } of numbers) {
    const open = counter.reserved.get(value) ?? state.sequences.doubts.get(counter, value)
    if (open === undefined || (open instanceof Doubt ? open.id : open.order) !== id) continue
    endConfirmed(
      state,
      session,
      { name, owner: open instanceof Doubt ? open.owner : open.owner.name, value },
      open,
    )
    count += 1
  }
  return count
}

export function endConfirmed(
  { sequences, core }: State,
  session: Session,
  { name, owner, value }: { readonly name: string; readonly owner: string; readonly value: string },
  open: Reservation | Doubt,
): void {
  if (open instanceof Doubt) sequences.doubts.remove(open)
  else endReservation(sequences, open)
  // Detect a manual confirmation of a number that was kept in doubt because its database may have lost rows (`isHeld`).
  // A confirmation counts as manual if it does not come from the session that reserved the number. The person who
  // confirms it knows that the row is missing, so later checks of the database must not expect the row.
  const isExplained = open instanceof Doubt && isHeld(open) && open.session !== session.id
  if (open.binding !== undefined && !isExplained)
    sequences.databases.noteConfirmed(session, open.counter, value, open.binding)
  const { counter } = open
  countConfirmation(sequences, counter, value)
  recordSettlement(sequences, open, 'confirmed', session, owner, '')
  core.emitValue('sequence.confirmed', session.namespace, name, session.id, owner, value)
}
