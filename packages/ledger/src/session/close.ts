import type { Session } from '../graph.ts'
import type { SessionCommand } from '../operation.ts'
import { DONE, READY, refuse } from '../result.ts'
import type { State } from '../state.ts'
import { endSession } from './give-up.ts'
import { recordLoss } from './lost.ts'

// session.close: releases all, without lock-delay: the process itself says that it is done.

export const sessionClose: SessionCommand<'session.close'> = {
  look: () => READY,

  take(state, session) {
    // With this id, clients close a session that they had to give up.
    if (session.lastId === Number.MAX_SAFE_INTEGER) recordLoss(state, session)
    closeSession(state, session)
    return DONE
  },
}

export function closeSession(state: State, session: Session): void {
  endSession(state, session, { delayMs: 0, reason: 'sessionClosed', waits: refuse('canceled') })
  state.core.emit('session.closed', session.namespace, session.client, session.id, '')
}
