import { operation } from '../operation.ts'
import { list } from '../schema/containers.ts'
import { oneOf } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'
import { seen } from './seen.ts'
import { reason, sessionId } from './shapes.ts'

/** Lets an administrator end the session of any client. */
export const sessionEnd = operation({
  code: 176,
  name: 'session.end',
  kind: 'command',
  role: 'admin',
  scope: 'cluster',
  doc: 'Ends a session of any client, as if it had expired: its lock-delay applies. Numbers in doubt stay in doubt. The client gets the event `sessionLost`.',
  fields: {
    session: documented(sessionId, 'The session to end.'),
    reason,
    seen: seen(
      list(oneOf('locks', 'grants', 'reservations', 'codes', 'permits'), { max: 5 }),
      'The kinds of things that the session holds. It must hold no other kind.',
    ),
  },
  result: {},
  example: { session: 17, reason: 'the machine hangs' },
  exampleResult: {},
})
