import { operation } from '../operation.ts'
import { documented } from '../schema/schema.ts'
import { reason, sessionId } from './shapes.ts'

/** Lets an administrator end the session of any client. */
export const sessionEnd = operation({
  code: 176,
  name: 'session.end',
  kind: 'command',
  role: 'admin',
  scope: 'cluster',
  doc: 'Ends a session of any client, as if it had expired: its lock-delay applies. Numbers in doubt stay in doubt. The client gets the event `sessionLost`.',
  fields: { session: documented(sessionId, 'The session to end.'), reason },
  result: {},
  example: { session: 17, reason: 'the machine hangs' },
  exampleResult: {},
})
