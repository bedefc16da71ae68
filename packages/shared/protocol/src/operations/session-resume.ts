import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { list } from '../schema/containers.ts'
import { bytes, count } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'
import { sessionId } from './shapes.ts'

/** Moves an existing session to the current connection, after its previous connection broke. */
export const sessionResume = operation({
  code: 17,
  name: 'session.resume',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  doc: 'Moves a session to this connection. The node forgets all answers that are not in `outstanding`.',
  fields: {
    session: sessionId,
    key: bytes({ min: limits.sessionKeySize, max: limits.sessionKeySize }),
    outstanding: documented(
      list(count, { max: limits.outstandingMax }),
      'Ids of all requests that have no answer yet.',
    ),
  },
  result: {
    session: sessionId,
    generation: documented(count, 'One more than before the request.'),
    ttlMs: count,
  },
  example: { session: 17, key: Uint8Array.from({ length: 16 }, (_, i) => i), outstanding: [5, 6] },
  exampleResult: { session: 17, generation: 2, ttlMs: 30_000 },
})
