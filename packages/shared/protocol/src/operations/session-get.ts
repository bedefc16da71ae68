import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { list, struct } from '../schema/containers.ts'
import { count, oneOf, text } from '../schema/scalars.ts'
import { byDefault, optional } from '../schema/schema.ts'
import { holdsLeases, holdsSeats, owner, sessionFields, sessionId } from './shapes.ts'

const holding = struct({
  kind: oneOf('lock', 'code', 'semaphore', 'license', 'reservation'),
  owner,
  name: byDefault(text({ max: limits.nameSizeMax, plain: true }), '', 'Of a lock, a code or a semaphore.'),
  id: byDefault(
    count,
    0,
    'Number of a grant, id of a reservation, or token of a lock that was taken with `call`.',
  ),
})

/** Returns one session, with the counts of the locks, reservations and other things that it holds. */
export const sessionGet = operation({
  code: 24,
  name: 'session.get',
  kind: 'read',
  role: 'monitor',
  scope: 'namespace',
  doc: 'One session, and how much it holds. If there is no such session: `sessionUnknown`.',
  fields: {
    session: sessionId,
    held: optional(
      list(holding, { max: limits.heldAskedMax }),
      'What the client believes that the session holds. Ask after each resume: `taken` and `revoked` are not sent again.',
    ),
  },
  result: {
    ...sessionFields,
    lost: optional(
      list(count, { max: limits.heldAskedMax }),
      'Indexes in `held`, from 0, of what the session does not hold.',
    ),
    holdsSeats,
    holdsLeases,
  },
  example: { session: 17 },
  exampleResult: {
    session: 17,
    client: 'appserver-1',
    namespace: 'producao',
    installation: 'production',
    ttlMs: 30_000,
    generation: 1,
    locks: 2,
    codes: 5,
    permits: 0,
    reservations: 1,
    waiting: 0,
    openedMs: 1_795_262_400_000,
  },
})
