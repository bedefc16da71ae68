import { expect } from '@tranca/messages'
import { BLOCK_MAX } from '../limits.ts'
import { isOwner, OWNER_EXPECTED } from '../names.ts'
import type { SessionCommand } from '../operation.ts'
import { type Found, invalid, refuse } from '../result.ts'
import { advance } from './digits.ts'
import { type DrawPlace, noteDraw, placeOfDraw } from './draw-place.ts'
import { checkHeld } from './holds.ts'
import { checkCounterRoom, locateOpenCounter, prefixAt } from './locate.ts'
import { checkSeed, firstNew, overflow } from './new-numbers.ts'
import { isWhole } from './spec.ts'

// The operation `sequence.next` issues one number, or a block of numbers, from a sequence of the kind `fast`. These
// numbers cannot be given back.

interface Looked extends Found {
  readonly place: DrawPlace
  readonly first: string
  readonly last: string
}

export const sequenceNext: SessionCommand<'sequence.next', Looked> = {
  look(state, session, request) {
    const { sequences, emergencies } = state
    const { owner, name, count } = request
    if (!isOwner(owner)) return invalid('owner', owner, OWNER_EXPECTED)
    if (!isWhole(count, 1, BLOCK_MAX))
      return invalid('count', count, expect('range', { min: 1, max: BLOCK_MAX }))
    const named = locateOpenCounter(sequences, session, request)
    if (!named.ok) return named
    const { kind, digits } = named.spec
    if (kind !== 'fast') return refuse('wrongKind', { name, kind, wanted: 'fast' })
    const place =
      checkHeld(sequences, name, named) ??
      emergencies.checkDraw(name, named, undefined) ??
      placeOfDraw(state, named, request)
    if (!place.ok) return place
    const seedIfAbsent = place.seed
    const bad = checkSeed(place, seedIfAbsent) ?? checkCounterRoom(sequences, place)
    if (bad !== undefined) return bad
    const first = firstNew(place, seedIfAbsent)
    const last = count === 1 || first === undefined ? first : advance(first, BigInt(count - 1), digits)
    if (first === undefined || last === undefined) return overflow(name, place, seedIfAbsent)
    return { ok: true, place, first, last }
  },

  take({ sequences }, session, request, { place, first, last }) {
    const { owner, name, count } = request
    const counter = sequences.moveTo(place, last, session, owner)
    noteDraw(sequences, session, place, counter, first, request)
    const value = count === 1 ? first : `${first}..${last}`
    sequences.core.emitValue('sequence.issued', session.namespace, name, session.id, owner, value)
    return {
      ok: true,
      value: { first, last, count, prefix: prefixAt(place), period: place.period },
    }
  },
}
