import { expect } from '@tranca/messages'
import type { SessionCommand } from '../operation.ts'
import { invalid } from '../result.ts'
import { endConfirmed } from './confirm.ts'
import { findOpen, type SettlementTarget } from './settle.ts'

// The operation `sequence.link` confirms a number and stores the hash of its document. The next reservation receives
// that hash, because some countries require each document to contain the hash of the previous one.

const HASH_LENGTH_MAX = 512

export const sequenceLink: SessionCommand<'sequence.link', SettlementTarget> = {
  look({ sequences }, session, request) {
    const { name, hash } = request
    if (typeof hash !== 'string' || hash.length < 1 || hash.length > HASH_LENGTH_MAX) {
      return invalid('hash', hash, expect('length', { min: 1, max: HASH_LENGTH_MAX }))
    }
    const found = findOpen(sequences, session, request, 'confirmed')
    const isPlain = found.ok && found.open?.counter.sequence.isChained === false
    return isPlain ? invalid('name', name, expect('chained')) : found
  },

  take(state, session, request, { open }) {
    if (open !== undefined) {
      endConfirmed(state, session, request, open)
      open.counter.hash = request.hash
      state.core.rows.mark(open.counter)
    }
    return { ok: true, value: { value: request.value } }
  },
}
