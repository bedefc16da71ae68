import { expect } from '@tranca/messages'
import type { Session } from '../graph.ts'
import { nameKey, nameOf } from '../names.ts'
import type { SessionCommand } from '../operation.ts'
import { DONE, type Found, invalid, refuse } from '../result.ts'
import type { State } from '../state.ts'
import { recordChanges, settingsOf } from './changes.ts'
import { unknownSequence } from './locate.ts'
import type { Sequence } from './sequence.ts'
import { isWhole } from './spec.ts'

// The operation `sequence.configure` changes an administrator's settings of a sequence, such as `jumpMax` and
// `mustFile`. The definition (`spec`) that a client sends with its requests never changes these settings.

interface Looked extends Found {
  readonly sequence: Sequence
}

export const sequenceConfigure: SessionCommand<'sequence.configure', Looked> = {
  look({ sequences }, { namespace }, { name, jumpMax, chained }) {
    if (jumpMax !== undefined && !isWhole(jumpMax, 0, Number.MAX_SAFE_INTEGER))
      return invalid('jumpMax', jumpMax, expect('wholeNumber'))
    const sequence = sequences.table.get(nameKey(namespace, name))
    if (sequence === undefined) return unknownSequence(sequences, namespace, name)
    const { kind } = sequence.spec
    if (chained === true && kind !== 'gapless') return refuse('wrongKind', { name, kind, wanted: 'gapless' })
    return { ok: true, sequence }
  },

  take(state, session, { jumpMax, mustFile, chained, dismissWarnings }, { sequence }) {
    const isFirstNo = mustFile === false && sequence.mustFile === undefined
    const before = { ...settingsOf(state, sequence), ...(isFirstNo && { mustFile: '' }) }
    if (jumpMax !== undefined) sequence.jumpMax = jumpMax
    if (chained !== undefined) sequence.isChained = chained
    if (mustFile !== undefined) sequence.mustFile = mustFile
    if (dismissWarnings === true) dismiss(state, session, sequence)
    state.core.rows.mark(sequence)
    recordChanges(state, session, sequence, before)
    return DONE
  },
}

function dismiss({ core, history, licenses }: State, session: Session, sequence: Sequence): void {
  licenses.sites.dismissConflicts(session.namespace, nameOf(sequence.key))
  sequence.ignored = sequence.ignored?.map((one) => ({ ...one, isDismissed: true }))
  for (const counter of sequence.counters.values()) {
    if (!counter.isStartSuspect) continue
    counter.isStartSuspect = false
    core.rows.mark(counter)
  }
  history.record('sequence.configured', session, {
    name: nameOf(sequence.key),
    value: 'dismissWarnings',
    namespace: session.namespace,
  })
}
