import { operation } from '../operation.ts'
import { count, name, oneOf } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'
import { reason, sessionId } from './shapes.ts'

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
  },
  result: { ended: documented(count, 'How many holders lost it.') },
  example: { kind: 'lock', name: 'month-end', reason: 'the report hangs' },
  exampleResult: { ended: 1 },
})
