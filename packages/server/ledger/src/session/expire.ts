import type { Duty } from '../operation.ts'
import { refuse } from '../result.ts'
import { endSession } from './give-up.ts'
import { isExpiryALoss, recordLoss } from './lost.ts'

/**
 * Ends a session whose TTL has run out. The command is ignored if the session was resumed after the leader proposed the
 * expiry, or if the leader has changed (invariant O1).
 */
export const sessionExpire: Duty<'session.expire'> = (state, operation) => {
  const session = state.sessions.table.get(operation.session)
  const isCurrent = session?.generation === operation.generation && operation.term === state.core.term
  if (session === undefined || !isCurrent) return { ok: true, value: { expired: false } }
  const waits = refuse('sessionUnknown', { session: session.id })
  if (operation.isSilent || isExpiryALoss(session)) recordLoss(state, session, operation.isSilent)
  endSession(state, session, { delayMs: session.lockDelayMs, reason: 'sessionExpired', waits })
  state.core.emit('session.expired', session.namespace, session.client, session.id, '')
  return { ok: true, value: { expired: true } }
}
