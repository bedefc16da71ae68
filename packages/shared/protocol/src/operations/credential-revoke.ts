import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { boolean, count, text } from '../schema/scalars.ts'
import { byDefault, documented, optional } from '../schema/schema.ts'
import { clientName, credentialSerial } from './credential-shapes.ts'

/** Revokes a client's certificates and tokens, and ends the sessions that use them. */
export const credentialRevoke = operation({
  code: 212,
  name: 'credential.revoke',
  kind: 'command',
  role: 'admin',
  scope: 'cluster',
  doc: 'Revokes all certificates and tokens of a name, known or not, and ends their sessions. From then on the name is accepted only with what `credential.record` has recorded since.',
  fields: {
    name: clientName,
    serial: optional(credentialSerial, 'Revokes only this one, and the certificates that have its key.'),
    reason: byDefault(text({ max: 4 * limits.reasonLengthMax }), '', 'For the history.'),
    force: byDefault(boolean, false, 'Revokes a name or a serial number that the list does not have.'),
  },
  result: { sessions: documented(count, 'How many sessions have ended.') },
  example: { name: 'appserver-1', reason: 'the server was stolen' },
  exampleResult: { sessions: 2 },
})
