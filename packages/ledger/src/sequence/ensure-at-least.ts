import type { RequestOf } from '@tranca/protocol'
import type { SessionCommand } from '../operation.ts'
import { type Refusal, refuse } from '../result.ts'
import { recordCounter } from './changes.ts'
import { countBetween } from './digits.ts'
import { takeInUse } from './in-use.ts'
import { JUMP_LEVEL, jump, lookAtJump } from './jump.ts'
import { hasSeed, isOfEarlierPeriod, noteSeed } from './seeds.ts'
import { cap, nextNew, type Place, type Sequences } from './sequences.ts'

// sequence.ensureAtLeast: `value` is in use elsewhere, so new numbers come after it. The numbers jumped
// over become one gap record. `takeInUse` says what becomes of smaller numbers that came back.
// A counter that does not exist yet begins after the value, as with a seed: nothing is jumped over. A client that names
// a wrong value must not end the sequence, so it may not skip too many.
// A value of an earlier period begins no counter, and is not refused: a program may report its largest number at each start.

interface Looked extends Place {
  readonly isOutdated?: true
}

export const sequenceEnsureAtLeast: SessionCommand<'sequence.ensureAtLeast', Looked> = {
  look({ sequences }, session, request) {
    const place = lookAtJump(sequences, session, request)
    if (!place.ok) return place
    const { counter } = place
    const isJump = counter !== undefined && request.value > counter.last
    const tooFar =
      checkJump(sequences, request, place) ??
      (isJump ? sequences.core.namespaces.check(session.namespace, 'gaps') : undefined)
    if (counter !== undefined && tooFar === undefined) return place
    if (!isOfEarlierPeriod(sequences, place, request.value)) return tooFar ?? place
    if (!request.scope.period) return { ...place, isOutdated: true }
    // The program insists on the seed that its draw has sent in vain, as the Python client does for `after`.
    return counter !== undefined && hasSeed(counter, request.value) ? place : (tooFar ?? place)
  },

  take(state, session, request, place) {
    const { counter } = place
    if (place.isOutdated) return { ok: true, value: { value: counter?.last ?? request.value, moved: false } }
    if (counter !== undefined && request.value <= counter.last) {
      const taken = takeInUse(state.sequences, session, request, counter)
      if (taken !== undefined) {
        const note = { change: `${taken.from}..${taken.to}`, reason: request.reason }
        recordCounter(state, 'sequence.gap', session, counter, note)
      }
      return { ok: true, value: { value: counter.last, moved: taken !== undefined } }
    }
    const note = { change: `${counter?.last || '-'} -> ${request.value}`, reason: request.reason }
    const moved = jump(state.sequences, session, request, place)
    if (counter === undefined)
      noteSeed(state.sequences, session, place, moved, { scope: request.scope, seedIfAbsent: request.value })
    recordCounter(state, 'sequence.set', session, moved, note)
    return { ok: true, value: { value: request.value, moved: true } }
  },
}

function checkJump(
  { core }: Sequences,
  { name, value }: RequestOf<'sequence.ensureAtLeast'>,
  { sequence, spec, counter }: Place,
): Refusal | undefined {
  const next = counter && nextNew(counter, spec)
  if (next === undefined || core.level < JUMP_LEVEL) return undefined
  const count = cap(countBetween(next, value, spec.digits))
  const max = sequence?.jumpMax ?? core.limits.jumpMax
  return count > max ? refuse('jumpTooFar', { name, last: counter!.last, value, count, max }) : undefined
}
