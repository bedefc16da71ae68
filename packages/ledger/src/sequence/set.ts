import { EVIDENCE_LEVEL, STORED_NUMBER_LEVEL, TRIAL_LEVEL } from '../levels.ts'
import { namespaceOf } from '../names.ts'
import type { SessionCommand } from '../operation.ts'
import { refuse } from '../result.ts'
import { recordCounter } from './changes.ts'
import { takeInUse } from './in-use.ts'
import { jump, lookAtJump } from './jump.ts'
import type { Place, Sequences } from './sequences.ts'

// sequence.set: the administrator's. As sequence.ensureAtLeast, but a smaller value is refused: it would repeat
// numbers. A free or reserved number counts as not reached yet. A counter that is held since a restore or an emergency goes on after the value.
// A number that a client saw committed counts as reached.

export const sequenceSet: SessionCommand<'sequence.set', Place> = {
  look({ sequences }, session, request) {
    const place = lookAtJump(sequences, session, request)
    if (!place.ok) return place
    const { name, value } = request
    if (isPassedClaim(sequences, place, value)) return place
    const committed = sequences.claimAt(place)
    if (committed !== undefined && value < committed)
      return refuse('backwards', { name, last: committed, value, committed })
    const last = place.counter?.last
    const isFree = sequences.core.level >= TRIAL_LEVEL && place.counter?.free.has(value) === true
    // A queue that retries a failing number has it most of the time.
    const isReserved = sequences.core.level >= STORED_NUMBER_LEVEL && place.counter?.reserved.has(value)
    return last !== undefined && value < last && !isFree && !isReserved
      ? refuse('backwards', { name, last, value })
      : place
  },

  take(state, session, request, place) {
    const { sequences, emergencies } = state
    const { value, reason } = request
    const isPassed = isPassedClaim(sequences, place, value)
    const change = isPassed ? value : `${place.counter?.last || '-'} -> ${value}`
    const reached = place.counter !== undefined && value <= place.counter.last ? place.counter : undefined
    if (!isPassed) takeInUse(sequences, session, request, reached)
    const counter = reached ?? jump(sequences, session, request, place)
    // The administrator has said up to where numbers are in use.
    if (counter.heldFrom > 0) sequences.hold(counter, 0)
    sequences.claims.answer(counter)
    emergencies.resolve(place.sequenceKey, request.scope)
    recordCounter(state, 'sequence.set', session, counter, { change, reason })
    return { ok: true, value: { value } }
  },
}

/** A client has reported this number, and the counter is working beyond it. To name it only ends the report. */
function isPassedClaim({ core, claims }: Sequences, { counter }: Place, value: string): boolean {
  if (core.level < EVIDENCE_LEVEL || counter?.heldFrom !== 0 || value >= counter.last) return false
  return claims.largestOf(namespaceOf(counter.key), counter.tableKey) === value
}
