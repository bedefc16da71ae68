import { expect } from '@tranca/messages'
import type { SessionCommand } from '../operation.ts'
import { invalid } from '../result.ts'
import { type OwnHolds, ownHolds } from './own-holds.ts'

// `lock.lease` keeps the locks of a session without a connection for a given time, by setting the session's minimum
// life. It raises the session's generation, so an expiry that the leader proposed before it applied this command is
// ignored.

export const lockLease: SessionCommand<'lock.lease', OwnHolds> = {
  look({ locks }, session, { owner, names }) {
    if (!session.detached) return invalid('session', session.id, expect('session'))
    return ownHolds(locks, session, { op: 'lock.release', owner, names })
  },

  take({ core }, session, { durationMs }, { holds }) {
    session.livesUntilMs = core.timeMs + durationMs
    session.generation += 1
    core.rows.mark(session)
    return { ok: true, value: { token: holds.reduce((last, { token }) => Math.max(last, token), 0) } }
  },
}
