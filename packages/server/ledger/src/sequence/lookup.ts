import { expect } from '@tranca/messages'
import type { ResultOf } from '@tranca/protocol'
import { nameKey } from '../names.ts'
import type { Read } from '../operation.ts'
import { invalid } from '../result.ts'
import { isValue } from './digits.ts'
import { periodFor, scopeKeyOf, unknownSequence } from './locate.ts'
import type { Counter } from './sequence.ts'
import type { Sequences } from './sequences.ts'

type Fate = Omit<ResultOf<'sequence.lookup'>, 'name' | 'scope' | 'value'>

/**
 * The read `sequence.lookup` returns the state of one number, such as reserved, in doubt, confirmed, free, in a gap or
 * never issued.
 */
export const sequenceLookup: Read<'sequence.lookup'> = ({ sequences }, { name, scope, value }, namespace) => {
  const sequence = sequences.table.get(nameKey(namespace, name))
  if (sequence === undefined) return unknownSequence(sequences, namespace, name)
  const { digits, width } = sequence.spec
  if (!isValue(value, digits, width)) return invalid('value', value, expect(digits, { count: width }))
  const { company, branch } = scope
  const period = periodFor(sequences, sequence.spec, scope.period)
  const scopeKey = scopeKeyOf(sequences, sequence, scope, period)
  const counter = sequence.counters.get(scopeKey)
  const gone = sequences.closures.checkGone(sequence.key, scopeKey, counter)
  if (gone !== undefined) return gone
  const fate = counter === undefined ? { state: 'neverIssued' } : fateOf(sequences, counter, value)
  return { ok: true, value: { name, scope: { company, branch, period }, value, ...fate } }
}

function fateOf(sequences: Sequences, counter: Counter, value: string): Fate {
  if (value > counter.last) return { state: 'neverIssued' }
  const reservation = counter.reserved.get(value)
  if (reservation !== undefined) {
    const { order: id, owner } = reservation
    const { session } = owner
    return { state: 'reserved', id, session: session.id, client: session.client, owner: owner.name }
  }
  const doubt = sequences.doubts.get(counter, value)
  if (doubt !== undefined) {
    const { id, session, client, owner, sinceMs: atMs, document } = doubt
    return { state: 'inDoubt', id, session, client, owner, atMs, ...(document !== '' && { document }) }
  }
  const gap = counter.gaps.find(({ record }) => record.from <= value && value <= record.to)
  if (gap !== undefined) {
    const { session, client, owner, wallMs, recordedMs: atMs = wallMs, reason } = gap.record
    return { state: 'gap', session, client, owner, atMs, reason }
  }
  const isFree = counter.free.has(value)
  const last = sequences.settlements.find(counter.key, value)
  const isGapless = counter.sequence.spec.kind === 'gapless'
  const state = isFree ? 'free' : isGapless ? 'confirmed' : 'issued'
  if (counter.first !== undefined && value < counter.first && !isFree)
    return { state, beganAt: counter.first }
  const lost = sequences.databases.lostOf(counter).find(({ from, to }) => from <= value && value <= to)
  const known = { state, ...(lost && { missingIn: lost.database }) }
  if (last === undefined || (last.end === 'rolledBack') !== isFree) return known
  const { id, session, client, owner, wallMs: atMs, evidence } = last
  return { ...known, id, session, client, owner, atMs, ...(evidence !== '' && { reason: evidence }) }
}
