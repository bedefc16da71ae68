import { expect } from '@tranca/messages'
import type { Session } from '../graph.ts'
import { REASON_LENGTH_MAX } from '../limits.ts'
import type { SessionCommand } from '../operation.ts'
import { DONE, type Found, invalid, type Refusal, refuse } from '../result.ts'
import { changedMeanwhile, seenIn } from '../seen.ts'
import type { State } from '../state.ts'
import { endSession } from './give-up.ts'

// With `session.end`, an administrator ends a session that is stuck. The client process may still be working, so the
// session's locks stay blocked for its configured safety pause (the lock-delay).

interface Looked extends Found {
  readonly ending: Session
}

export const sessionEnd: SessionCommand<'session.end', Looked> = {
  look({ sessions, core }, _session, request) {
    const { session: id, reason } = request
    const ending = sessions.table.get(id)
    // Refuse an unknown session as an invalid field. With the cause `sessionUnknown`, the administrator's client would
    // conclude that its own session has ended.
    const missing = invalid('session', id, expect('openSession'))
    if (ending === undefined) return checkReason(reason) ?? missing
    return checkReason(reason) ?? checkKindsHeld(ending, seenIn(core, request)) ?? { ok: true, ending }
  },

  take(state, session, { reason }, { ending }) {
    const { id, client } = ending
    endByAdministrator(state, ending, reason)
    state.history.write('session.ended', { name: client, by: session.who, value: String(id), reason })
    return DONE
  },
}

/** Compares only the kinds of things that a session holds, because a working program changes their counts all the time. */
function checkKindsHeld(session: Session, seen: readonly string[] | undefined): Refusal | undefined {
  if (seen === undefined) return undefined
  const held = {
    locks: session.lockCount,
    grants: session.grantCount,
    reservations: session.reservationCount,
    codes: session.codeCount,
    permits: session.permitCount,
  }
  return Object.entries(held).some(([kind, count]) => count > 0 && !seen.includes(kind))
    ? changedMeanwhile('session', { client: session.client, ...held })
    : undefined
}

export function endByAdministrator(state: State, ending: Session, reason: string): void {
  const { id, namespace, client, lockDelayMs } = ending
  const waits = refuse('sessionUnknown', { session: id })
  endSession(state, ending, { delayMs: lockDelayMs, reason: 'sessionExpired', waits })
  state.core.emitReason('session.ended', namespace, client, id, '', '', reason)
}

/**
 * Checks that an administrator's reason for a forced action is neither blank nor too long. A reason is required,
 * because the client that loses a session or a lock needs to know why.
 */
export function checkReason(reason: string): Refusal | undefined {
  const isText = typeof reason === 'string' && reason.trim() !== '' && reason.length <= REASON_LENGTH_MAX
  return isText ? undefined : invalid('reason', reason, expect('length', { min: 1, max: REASON_LENGTH_MAX }))
}
