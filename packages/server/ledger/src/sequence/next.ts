import { expect } from '@tranca/messages'
import { prefixOf } from '@tranca/protocol/internal'
import { BLOCK_MAX } from '../limits.ts'
import { isOwner, OWNER_EXPECTED } from '../names.ts'
import type { SessionCommand } from '../operation.ts'
import { type Found, invalid, refuse } from '../result.ts'
import { advance } from './digits.ts'
import { noteIgnoredSettings } from './ignored-settings.ts'
import { checkSeed, firstNew, overflow } from './new-numbers.ts'
import { noteSeed, seedOf } from './seeds.ts'
import type { CounterLookup } from './sequences.ts'
import { isWhole } from './spec.ts'

// The operation `sequence.next` issues one number, or a block of numbers, from a sequence of the kind `fast`. These
// numbers cannot be given back.

interface Looked extends Found {
  readonly place: CounterLookup
  readonly first: string
  readonly last: string
}

export const sequenceNext: SessionCommand<'sequence.next', Looked> = {
  look({ sequences, emergencies }, session, request) {
    const { owner, name, count } = request
    if (!isOwner(owner)) return invalid('owner', owner, OWNER_EXPECTED)
    if (!isWhole(count, 1, BLOCK_MAX))
      return invalid('count', count, expect('range', { min: 1, max: BLOCK_MAX }))
    const place = sequences.locateOpen(session, request)
    if (!place.ok) return place
    const { kind, digits } = place.spec
    if (kind !== 'fast') return refuse('wrongKind', { name, kind, wanted: 'fast' })
    const seedIfAbsent = place.counter === undefined ? seedOf(sequences, place, request) : undefined
    const bad =
      sequences.checkHeld(name, place) ??
      emergencies.checkDraw(name, place, undefined) ??
      checkSeed(place, seedIfAbsent) ??
      sequences.checkRoom(place)
    if (bad !== undefined) return bad
    const first = firstNew(place, seedIfAbsent)
    const last = count === 1 || first === undefined ? first : advance(first, BigInt(count - 1), digits)
    if (first === undefined || last === undefined) return overflow(name, place, seedIfAbsent)
    return { ok: true, place, first, last }
  },

  take({ sequences }, session, request, { place, first, last }) {
    const { owner, name, count } = request
    const counter = sequences.moveTo(place, last, session, owner)
    sequences.noteFirst(place, counter, first)
    if (request.seedIfAbsent !== undefined) noteSeed(sequences, session, place, counter, request)
    if (request.spec !== undefined) noteIgnoredSettings(sequences.core, session, counter, request.spec)
    const value = count === 1 ? first : `${first}..${last}`
    sequences.core.emitValue('sequence.issued', session.namespace, name, session.id, owner, value)
    return {
      ok: true,
      value: { first, last, count, prefix: prefixOf(place.spec, place.period), period: place.period },
    }
  },
}
