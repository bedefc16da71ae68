import { expect } from '@tranca/messages'
import { nameKey } from '../names.ts'
import type { SessionCommand } from '../operation.ts'
import { type Found, invalid, refuse } from '../result.ts'
import { unknownSequence } from './locate.ts'
import type { Sequence } from './sequence.ts'
import { copySpec } from './spec.ts'

// The operation `sequence.bind` binds a sequence to one database, so that every new number is recorded in that
// database's table of numbers. Only then can a program that cannot reach the cluster continue the numbering from the
// table (emergency mode). The table stores no document hashes, authorized ranges or ranges of other sites, so a
// sequence that uses these cannot be bound.

interface Looked extends Found {
  readonly sequence: Sequence
}

export const sequenceBind: SessionCommand<'sequence.bind', Looked> = {
  look({ sequences, emergencies }, { namespace }, { name, database }) {
    const sequence = sequences.table.get(nameKey(namespace, name))
    if (sequence === undefined) return unknownSequence(sequences, namespace, name)
    if (database === undefined) return { ok: true, sequence }
    const { key, spec, isChained } = sequence
    if (spec.kind !== 'gapless') return refuse('wrongKind', { name, kind: spec.kind, wanted: 'gapless' })
    if (isChained) return invalid('name', name, expect('unchained'))
    if (sequences.authorized.lastBelow(key) !== undefined) {
      return invalid('name', name, expect('withoutRanges'))
    }
    const bad = emergencies.entries.has(key)
      ? emergencies.checkDatabase(name, key, database)
      : emergencies.checkRoom(namespace)
    return bad ?? { ok: true, sequence }
  },

  take({ emergencies, sequences, core }, _session, { database }, { sequence }) {
    emergencies.bind(sequence.key, database)
    const ended = sequences.closures.endedOf(sequence.key)
    return { ok: true, value: { spec: copySpec(sequence.spec), revision: core.nextOrder(), ...ended } }
  },
}
