import { largestSurveyed } from '../database/survey.ts'
import { ADMIN_GUARDS_LEVEL } from '../levels.ts'
import { namespaceOf } from '../names.ts'
import type { SessionCommand } from '../operation.ts'
import { refuse } from '../result.ts'
import { changedMeanwhile, seenIn } from '../seen.ts'
import { recordCounter } from './changes.ts'
import { claimAt, setHeldFrom } from './holds.ts'
import { markSmallerNumbersInUse } from './in-use.ts'
import { jump, lookAtJump } from './jump.ts'
import type { CounterLookup } from './locate.ts'
import type { Sequences } from './sequences.ts'

// The operation `sequence.set`, with which an administrator states the last number in use. It works like
// `sequence.ensureAtLeast`, but refuses a value below the counter's last number, because that would repeat numbers. A
// smaller value is allowed if that number is free or reserved. A value below a number that a client has reported as
// committed is refused too, and so is one below a row that was found in a database while the counter is held.
// A counter that is stopped after a restore or after emergency mode is released, and continues after the value.

export const sequenceSet: SessionCommand<'sequence.set', CounterLookup> = {
  look({ sequences }, session, request) {
    const place = lookAtJump(sequences, session, request)
    if (!place.ok) return place
    const { name, value } = request
    const seen = seenIn(sequences.core, request)
    const now = { last: place.counter?.last ?? '', isHeld: (place.counter?.heldFrom ?? 0) > 0 }
    // A counter in use moves forward while the person types. Fewer numbers are then skipped than were shown.
    if (seen !== undefined && (seen.isHeld !== now.isHeld || now.last < seen.last))
      return changedMeanwhile('counter', { name, ...now })
    if (isPassedClaim(sequences, place, value)) return place
    if (now.isHeld && sequences.core.level >= ADMIN_GUARDS_LEVEL) {
      const stored = largestSurveyed(sequences, place)
      if (value < stored) return refuse('backwards', { name, last: stored, value, stored })
    }
    const committed = claimAt(sequences, place)
    if (committed !== undefined && value < committed)
      return refuse('backwards', { name, last: committed, value, committed })
    const last = place.counter?.last
    const isFree = place.counter?.free.has(value) === true
    // An administrator may set the counter to a number that is currently reserved, in order to get past a number that
    // keeps failing. A job queue that retries the failing number keeps it reserved most of the time.
    const isReserved = place.counter?.reserved.has(value)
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
    if (!isPassed) markSmallerNumbersInUse(sequences, session, request, reached)
    const counter = reached ?? jump(sequences, session, request, place)
    // Release a counter that is on hold after a restore, because the administrator has stated the last number in use.
    if (counter.heldFrom > 0) setHeldFrom(sequences, counter, 0)
    sequences.claims.answer(counter)
    emergencies.resolve(place.sequenceKey, request.scope)
    recordCounter(state, 'sequence.set', session, counter, { change, reason })
    return { ok: true, value: { value } }
  },
}

/**
 * Returns true if `value` is the number that a client reported as committed after a restore, and the counter is active
 * and already past it. Setting the counter to that value then only clears the client's report.
 */
function isPassedClaim({ claims }: Sequences, { counter }: CounterLookup, value: string): boolean {
  if (counter?.heldFrom !== 0 || value >= counter.last) return false
  return claims.largestOf(namespaceOf(counter.key), counter.tableKey) === value
}
