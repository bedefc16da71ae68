import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { bytes, count, integer, name } from '../schema/scalars.ts'
import { byDefault, documented } from '../schema/schema.ts'
import { installation, namespace, sessionId } from './shapes.ts'

/** The fields of every operation that opens a session. */
export const openingFields = {
  key: documented(
    bytes({ min: limits.sessionKeySize, max: limits.sessionKeySize }),
    'Random bytes that the client makes. They identify the session and give access to it.',
  ),
  namespace,
  client: documented(name, 'Name shown to people.'),
  installation,
  ttlMs: documented(
    integer(limits.ttlMinMs, limits.ttlMaxMs),
    'The session ends after this time without a heartbeat.',
  ),
  lockDelayMs: byDefault(
    integer(0, limits.lockDelayMaxMs),
    0,
    'If the session dies, nobody can take its locks for this time.',
  ),
  codesMax: byDefault(
    integer(0, limits.codesMax),
    20,
    'Largest number of code reservations. The value 20 counts for each owner.',
  ),
}

/** Opens a session. If the same session key has opened one before, returns that session, so a retry is safe. */
export const sessionOpen = operation({
  code: 16,
  name: 'session.open',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  doc: 'Opens a session. A repeated request with the same key gives the same session in the same generation.',
  fields: openingFields,
  result: { session: sessionId, generation: count, ttlMs: count },
  example: {
    key: Uint8Array.from({ length: 16 }, (_, i) => i),
    namespace: 'producao',
    client: 'appserver-1',
    installation: 'production',
    ttlMs: 30_000,
  },
  exampleResult: { session: 17, generation: 1, ttlMs: 30_000 },
})
