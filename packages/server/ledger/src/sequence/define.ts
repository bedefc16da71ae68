import { expect } from '@tranca/messages'
import { checkNames } from '../capacity/room.ts'
import { NUMBER_GUARDS_LEVEL } from '../levels.ts'
import { isName, nameKey } from '../names.ts'
import type { SessionCommand } from '../operation.ts'
import { invalid, READY } from '../result.ts'
import { recordChanges, settingsOf } from './changes.ts'
import { checkDefinition, definitionOf } from './definition.ts'
import {
  checkPrefixChange,
  PAST_PREFIXES_MAX,
  periodPrefixesOf,
  sharedPrefixOf,
  withPrefixKind,
} from './prefix.ts'
import { checkSameForm, isSameSpec } from './spec.ts'

// The operation `sequence.define` creates a sequence or changes its definition. Repeating the same definition is
// allowed. Once the sequence has issued numbers or has authorized ranges, its kind, digits, width and reset period are
// fixed. The prefix, the start value of new counters, the reservation TTL, the UTC offset and the warning threshold can
// still change.

export const sequenceDefine: SessionCommand<'sequence.define'> = {
  look({ sequences }, session, { name, spec }) {
    if (!isName(name) || name.includes('\0')) return invalid('name', name, expect('noNul'))
    const { core, table } = sequences
    const sequence = table.get(nameKey(session.namespace, name))
    const bad =
      sequences.closures.checkName(nameKey(session.namespace, name)) ??
      checkDefinition(core, spec, sequence?.spec)
    if (bad !== undefined) return bad
    if (sequence === undefined) return checkNames(core, table, session.namespace, 'sequences') ?? READY
    return (
      (sequences.isFormFixed(sequence) ? checkSameForm(sequence.spec, spec) : undefined) ??
      checkPrefixChange(sequence, withPrefixKind(spec, sequence.spec)) ??
      READY
    )
  },

  take(state, session, { name, spec }) {
    const { sequences } = state
    const key = nameKey(session.namespace, name)
    const sequence = sequences.table.get(key)
    if (sequence === undefined) {
      sequences.define(key, definitionOf(sequences.core, spec))
      return { ok: true, value: { created: true } }
    }
    const { core } = sequences
    const next = definitionOf(core, spec, sequence.spec)
    if (isSameSpec(sequence.spec, next)) return { ok: true, value: { created: false } }
    const before = settingsOf(state, sequence)
    const sharedPrefix = sharedPrefixOf(sequence, next)
    if (sequence.counters.size > 0) sequence.pastPrefixes = periodPrefixesOf(sequence)
    const { prefix } = sequence.spec
    if (next.prefix !== prefix && core.level >= NUMBER_GUARDS_LEVEL)
      sequence.formerPrefixes = [...new Set([...sequence.formerPrefixes, prefix])].slice(-PAST_PREFIXES_MAX)
    sequence.redefine(next)
    core.rows.mark(sequence)
    recordChanges(state, session, sequence, before)
    return { ok: true, value: { created: false, ...(sharedPrefix !== undefined && { sharedPrefix }) } }
  },
}
