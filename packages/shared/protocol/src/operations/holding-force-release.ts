import { operation } from '../operation.ts'
import { list, struct } from '../schema/containers.ts'
import { count, name, oneOf, word } from '../schema/scalars.ts'
import { documented, optional, since } from '../schema/schema.ts'
import { seen } from './seen.ts'
import { reason, sessionId, token, wallMs } from './shapes.ts'

/**
 * Takes a lock, a reserved record code or the permits of a semaphore away from their holders, at an administrator's
 * request.
 */
export const holdingForceRelease = operation({
  code: 177,
  name: 'holding.forceRelease',
  kind: 'command',
  role: 'admin',
  scope: 'namespace',
  doc: 'Takes a lock, a record code or the permits of a semaphore away from their holders. The clients of the holders get the event `taken`. The next request in the queue gets it, without lock-delay.',
  fields: {
    kind: oneOf('lock', 'code', 'semaphore'),
    name,
    session: optional(sessionId, 'Absent: from all holders.'),
    reason,
    token: since(
      10,
      optional(token, 'Only from the holder of this fencing token. If there is none: `changedMeanwhile`.'),
    ),
    seen: seen(
      struct({
        holders: list(struct({ session: sessionId, owner: word, token, sinceMs: wallMs }), { max: 32 }),
        holderCount: count,
      }),
      'The first holders that lose it, in their order, and the number of all. They must still be these.',
    ),
  },
  result: { ended: documented(count, 'How many holders lost it.') },
  example: { kind: 'lock', name: 'month-end', reason: 'the report hangs' },
  exampleResult: { ended: 1 },
})
