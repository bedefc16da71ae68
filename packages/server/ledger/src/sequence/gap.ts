import { expect } from '@tranca/messages'
import type { RequestOf } from '@tranca/protocol'
import type { Session } from '../graph.ts'
import { REASON_LENGTH_MAX, REASON_LENGTH_MIN } from '../limits.ts'
import { isOwner, OWNER_EXPECTED } from '../names.ts'
import type { SessionCommand } from '../operation.ts'
import { type Found, invalid, type Refusal, refuse } from '../result.ts'
import { recordCounter } from './changes.ts'
import { countBetween, isValue, reaches } from './digits.ts'
import type { Doubt } from './doubts.ts'
import { byMonth } from './gap-dates.ts'
import type { CounterLookup } from './locate.ts'
import { locateCounter } from './locate.ts'
import { recordGap } from './record-gap.ts'
import { lateStartOf } from './seeds.ts'
import type { Counter } from './sequence.ts'
import type { Sequences } from './sequences.ts'
import { checkPeriod } from './settle.ts'

// The operation `sequence.gap` declares a range of numbers as a gap, so that they are never issued again. This is the
// Brazilian inutilização, which needs a reason of 15 to 255 characters. The range must consist of free numbers, of
// numbers that a seed (a client's initial value for the counter) has skipped, or of one number in doubt.

interface Looked extends Found {
  readonly counter: Counter
  readonly doubt: Doubt | undefined
}

export const sequenceGap: SessionCommand<'sequence.gap', Looked> = {
  look({ sequences }, session, request) {
    const place = lookAtGap(sequences, session, request)
    if (!place.ok) return place
    const { counter } = place
    const { name, from, to } = request
    const doubt = counter && from === to ? sequences.doubts.get(counter, from) : undefined
    if (
      counter === undefined ||
      (doubt === undefined && !counter.free.hasAll(from, to) && !isLeftOutBySeed(counter, from, to))
    ) {
      return refuse('notFree', { name, from, to })
    }
    // Skip the memory check for a number in doubt, because the new gap record replaces the record of the doubt.
    const full = doubt === undefined ? sequences.core.namespaces.check(session.namespace, 'gaps') : undefined
    return full ?? { ok: true, counter, doubt }
  },

  take(state, session, { owner, from, to, reason }, { counter, doubt }) {
    const { sequences } = state
    recordCounter(state, 'sequence.gap', session, counter, { change: `${from}..${to}`, reason })
    const sinceMs = doubt?.sinceMs ?? counter.freeChangedMs
    if (doubt !== undefined) sequences.doubts.remove(doubt)
    else if (counter.free.hasAll(from, to)) counter.free.remove(from, to)
    else {
      counter.first = from
      counter.isStartSuspect = false
      // Disable `sequence.undo`. Undoing the jump that created this counter would remove the counter, and the gap that
      // is being declared would then belong to no counter.
      counter.jumpedFrom = undefined
      state.core.rows.mark(counter)
    }
    let count = 0
    for (const run of byMonth(counter, from, to)) {
      const numbers = countBetween(run.from, run.to, counter.sequence.spec.digits)
      count += recordGap(
        sequences,
        counter,
        { ...run, kind: 'declared', reason, numbers, sinceMs },
        session,
        owner,
      )
    }
    return { ok: true, value: { count } }
  },
}

/**
 * Returns true if the range lies before the counter's first number, may have been skipped by a wrong seed (a client's
 * initial value for the counter), and has no gap record yet. The range must end just before the first number, because
 * any numbers between the two would count as issued once the range is a gap.
 */
function isLeftOutBySeed(counter: Counter, from: string, to: string): boolean {
  const late = lateStartOf(counter)
  if (late?.to !== to || from < late.from || !reaches(from, to, counter.sequence.spec.digits)) return false
  return !counter.gaps.some(({ record }) => record.from <= to && from <= record.to)
}

/**
 * Validates a request that declares a range of numbers as a gap: the reason, the kind of sequence and the format of the
 * range. Returns the located counter, or a refusal.
 */
export function lookAtGap(
  sequences: Sequences,
  session: Session,
  request: RequestOf<'sequence.gap' | 'sequence.declareLost'>,
): CounterLookup | Refusal {
  const { owner, name, from, to, reason } = request
  if (!isOwner(owner)) return invalid('owner', owner, OWNER_EXPECTED)
  if (typeof reason !== 'string' || reason.length < REASON_LENGTH_MIN || reason.length > REASON_LENGTH_MAX) {
    return refuse('badReason', { length: reason.length, min: REASON_LENGTH_MIN, max: REASON_LENGTH_MAX })
  }
  const place = locateCounter(sequences, session, request)
  if (!place.ok) return place
  const { kind, digits, width } = place.spec
  if (kind !== 'gapless') return refuse('wrongKind', { name, kind, wanted: 'gapless' })
  const expected = expect(digits, { count: width })
  if (!isValue(from, digits, width)) return invalid('from', from, expected)
  if (!isValue(to, digits, width)) return invalid('to', to, expected)
  if (to < from) return invalid('to', to, expect('atLeast', { min: from }))
  return checkPeriod(place, request) ?? place
}
