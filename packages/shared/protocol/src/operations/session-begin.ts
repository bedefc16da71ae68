import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { count, integer } from '../schema/scalars.ts'
import { optional } from '../schema/schema.ts'
import { openingFields, sessionOpen } from './session-open.ts'
import { sessionId } from './shapes.ts'

/** Opens a session that is not bound to a connection, so that programs can use it through any HTTP gateway. */
export const sessionBegin = operation({
  code: 198,
  name: 'session.begin',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  doc: 'Opens a session that belongs to no connection. `session.call` sends its commands, over any connection with the same credentials. A repeated request with the same key gives the same session.',
  fields: {
    ...openingFields,
    minLifeMs: optional(
      integer(1, limits.minLifeMaxMs),
      'The session does not expire during this time, even without a heartbeat.',
    ),
  },
  result: {
    session: sessionId,
    ttlMs: count,
    minLifeMs: optional(
      count,
      'What is left of that time. Absent: it was not asked for, or the cluster does not know it.',
    ),
  },
  example: sessionOpen.example,
  exampleResult: { session: 18, ttlMs: 30_000 },
})
