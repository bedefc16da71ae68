import type { RequestOf } from '@tranca/protocol'
import type { Session } from '../graph.ts'
import { isOwner, OWNER_EXPECTED } from '../names.ts'
import type { SessionCommand } from '../operation.ts'
import { invalid, READY } from '../result.ts'
import type { State } from '../state.ts'
import { sequenceConfirm } from './confirm.ts'
import { sequenceDepart } from './depart.ts'
import { locateCounter } from './locate.ts'
import { endRolledBack, sequenceRollback } from './rollback.ts'
import { checkPeriod } from './settle.ts'

// The operation `sequence.settle` confirms many numbers, rolls them back, or marks their documents as sent. Each number
// is handled in turn, by the rules of `sequence.confirm`, `sequence.rollback` or `sequence.depart`.

type Request = RequestOf<'sequence.settle'>

export const sequenceSettle: SessionCommand<'sequence.settle'> = {
  look({ sequences }, session, request) {
    if (!isOwner(request.owner)) return invalid('owner', request.owner, OWNER_EXPECTED)
    const place = locateCounter(sequences, session, request)
    return place.ok ? (checkPeriod(place, request) ?? READY) : place
  },

  take(state, session, request) {
    let settled = 0
    for (const number of request.numbers) if (settle(state, session, request, number)) settled += 1
    return { ok: true, value: { settled } }
  },
}

/**
 * Settles one number of a batch. Returns false if a single request for this number would be refused, or if a rollback
 * leaves the number in doubt.
 */
function settle(
  state: State,
  session: Session,
  { owner, name, scope, action, evidence = '', database, document = '' }: Request,
  { value, id }: Request['numbers'][number],
): boolean {
  if (action === 'confirm') {
    const request = { op: 'sequence.confirm', owner, name, scope, value, id } as const
    const found = sequenceConfirm.look(state, session, request)
    return found.ok && sequenceConfirm.take(state, session, request, found, 0).ok
  }
  if (action === 'depart') {
    const request = { op: 'sequence.depart', owner, name, scope, value, id, document } as const
    const found = sequenceDepart.look(state, session, request)
    return found.ok && sequenceDepart.take(state, session, request, found, 0).ok
  }
  const why = database === undefined ? { evidence } : { evidence, database }
  const request = { op: 'sequence.rollback', owner, name, scope, value, id, ...why } as const
  const found = sequenceRollback.look(state, session, request)
  // Mark the rollback as part of a batch, so that it is not counted as a failure of the number. Without that, one
  // failed billing run would look like a counter whose numbers all fail.
  return found.ok && endRolledBack(state, session, request, found, 'batch').held !== true
}
