import type { Session } from '../graph.ts'
import type { SessionCommand } from '../operation.ts'
import { DONE, READY, refuse } from '../result.ts'
import type { State } from '../state.ts'
import { endSession } from './give-up.ts'
import { recordLoss } from './lost.ts'

// `session.close` ends the session and releases everything that it holds. Its locks get no lock-delay (the safety pause
// after an expiry), because the client process itself reports that it is done.

export const sessionClose: SessionCommand<'session.close'> = {
  look: () => READY,

  take(state, session) {
    // Record the session as lost if the close request has the largest possible id. A client uses that id as a signal
    // that it had already given up the session before it could close it.
    if (session.lastId === Number.MAX_SAFE_INTEGER) recordLoss(state, session)
    closeSession(state, session)
    return DONE
  },
}

export function closeSession(state: State, session: Session): void {
  endSession(state, session, { delayMs: 0, reason: 'sessionClosed', waits: refuse('canceled') })
  state.core.emit('session.closed', session.namespace, session.client, session.id, '')
}
