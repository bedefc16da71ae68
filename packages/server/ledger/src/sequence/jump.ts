import { expect } from '@tranca/messages'
import type { RequestOf } from '@tranca/protocol'
import type { Session } from '../graph.ts'
import { REASON_LENGTH_MAX } from '../limits.ts'
import { isOwner, OWNER_EXPECTED } from '../names.ts'
import { invalid, type Refusal, refuse } from '../result.ts'
import { countBetween, isValue, successor } from './digits.ts'
import { lostMs } from './gap-dates.ts'
import { gapReasons } from './gap-reasons.ts'
import { isHeldOrClaimed } from './holds.ts'
import { markSmallerNumbersInUse } from './in-use.ts'
import type { CounterLookup } from './locate.ts'
import { checkCounterRoom, locateCounter } from './locate.ts'
import { nextNew } from './next-value.ts'
import { recordGap } from './record-gap.ts'
import type { Counter } from './sequence.ts'
import type { Sequences } from './sequences.ts'

// The code that `sequence.ensureAtLeast` and `sequence.set` share. Both make a counter jump, so that it continues after
// a value that is already in use.

type Jump = RequestOf<'sequence.ensureAtLeast' | 'sequence.set'>

/** Validates a request to move a counter to a value. Returns the located sequence and counter, or a refusal. */
export function lookAtJump(sequences: Sequences, session: Session, request: Jump): CounterLookup | Refusal {
  const { owner, value, reason } = request
  if (!isOwner(owner)) return invalid('owner', owner, OWNER_EXPECTED)
  if (typeof reason !== 'string' || reason.length < 1 || reason.length > REASON_LENGTH_MAX) {
    return refuse('badReason', { length: reason.length, min: 1, max: REASON_LENGTH_MAX })
  }
  const place = locateCounter(sequences, session, request)
  if (!place.ok) return place
  const { sequenceKey, scopeKey, counter } = place
  // Allow `sequence.set` on a closed counter if it is on hold after a restore, because the counter cannot be removed
  // until an administrator has set it.
  const isRelease =
    request.op === 'sequence.set' && counter !== undefined && isHeldOrClaimed(sequences, counter)
  const closed = isRelease ? undefined : sequences.closures.check(sequenceKey, scopeKey, counter)
  if (closed !== undefined) return closed
  const { digits, width } = place.spec
  if (!isValue(value, digits, width)) return invalid('value', value, expect(digits, { count: width }))
  return checkCounterRoom(sequences, place) ?? place
}

/**
 * Returns the reason text for a gap of numbers that were skipped while a counter was on hold after a restore. The log
 * entries that the restore has lost may have issued these numbers.
 */
export function lostReason(heldFrom: number, reason: string): string {
  return gapReasons.restored(heldFrom, reason).slice(0, REASON_LENGTH_MAX)
}

/**
 * Moves the counter forward to `value`, and writes a gap record for the skipped numbers.
 *
 * @param isLost true if a restore has lost the skipped numbers, although the counter is not held
 */
export function jump(
  sequences: Sequences,
  session: Session,
  { value, owner, reason }: Jump,
  place: CounterLookup,
  isLost = false,
): Counter {
  const { spec } = place
  const from = place.counter === undefined ? undefined : nextNew(place.counter, spec)
  const numbers = from === undefined ? 0n : countBetween(from, value, spec.digits)
  const before = place.counter?.last ?? ''
  const movedMs = place.counter?.movedMs
  const gapsFrom = sequences.core.order + 1
  const taken = markSmallerNumbersInUse(sequences, session, { value, owner, reason }, place.counter)
  const counter = sequences.moveTo(place, value, session, owner)
  if (taken !== undefined) counter.jumpGapsFrom = gapsFrom
  sequences.noteFirst(place, counter, successor(value, spec.digits))
  // Store the previous position so that the jump can be undone, unless the counter is on hold after a restore. The
  // previous position of a held counter is not reliable enough to return to.
  if (counter.heldFrom === 0) counter.jumpedFrom = before
  if (from === undefined || numbers === 0n) return counter
  const { heldFrom } = counter
  const why =
    heldFrom === 0
      ? { kind: 'jump' as const, reason }
      : { kind: 'lost' as const, reason: lostReason(heldFrom, reason) }
  const sinceMs = heldFrom > 0 || isLost ? lostMs(sequences.core, heldFrom, movedMs) : undefined
  recordGap(sequences, counter, { from, to: value, numbers, sinceMs, ...why }, session, owner)
  return counter
}
