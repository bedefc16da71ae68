import { duty } from '../operation.ts'
import { sessionId } from '../operations/shapes.ts'
import { boolean, count } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'

/**
 * The Raft log command that ends a session whose heartbeats have stopped. The ledger ignores the command if the session
 * was resumed (its generation differs) or the Raft term has changed since the command was proposed.
 */
export const sessionExpire = duty({
  code: 241,
  name: 'session.expire',
  doc: 'Ends a session that sent no heartbeat.',
  fields: {
    session: sessionId,
    generation: count,
    term: count,
    isSilent: optional(boolean, 'Its client has not closed the connection.'),
  },
  result: { expired: documented(boolean, 'False: it was resumed since, or another leads.') },
  example: { session: 17, generation: 2, term: 4 },
  exampleResult: { expired: true },
})
