import { operation } from '../operation.ts'
import { count } from '../schema/scalars.ts'

/** Sends a heartbeat for a session that is not bound to a connection. */
export const sessionRenew = operation({
  code: 200,
  name: 'session.renew',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  doc: 'Only shows that the session is alive, and does nothing else.',
  fields: {},
  result: { ttlMs: count },
  example: {},
  exampleResult: { ttlMs: 30_000 },
})
