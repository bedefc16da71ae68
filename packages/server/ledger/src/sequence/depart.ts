import { expect } from '@tranca/messages'
import { NAME_LENGTH_MAX } from '../limits.ts'
import type { SessionCommand } from '../operation.ts'
import { invalid } from '../result.ts'
import { Doubt, isOfLostHolder } from './doubts.ts'
import { checkDoubts, putInDoubt } from './reservations.ts'
import { findOpen, type SettlementTarget } from './settle.ts'

// The operation `sequence.depart` reports that the document with a reserved number is being sent out, for example to
// the tax authority. The number is then in doubt: whatever happens to its owner, the number never becomes free
// automatically (rule O25 in docs/internals/invariants.md).

interface Leaving extends SettlementTarget {
  readonly open: NonNullable<SettlementTarget['open']>
}

export const sequenceDepart: SessionCommand<'sequence.depart', Leaving> = {
  look({ sequences }, session, request) {
    const { document } = request
    if (typeof document !== 'string' || document.length > NAME_LENGTH_MAX) {
      return invalid('document', document, expect('length', { min: 0, max: NAME_LENGTH_MAX }))
    }
    const found = findOpen(sequences, session, request)
    if (!found.ok) return found
    return (
      (found.open instanceof Doubt ? undefined : checkDoubts(sequences, session, false)) ?? (found as Leaving)
    )
  },

  take({ sequences, core }, session, { owner, value, document }, { open }) {
    if (open instanceof Doubt) {
      if (document !== open.document && (document !== '' || isOfLostHolder(core, open))) {
        open.document = document
        core.rows.mark(open)
      }
      sequences.doubts.unbind(open)
      return { ok: true, value: { value, id: open.id } }
    }
    putInDoubt(sequences, open, { document }, { session, name: owner })
    return { ok: true, value: { value, id: open.order } }
  },
}
