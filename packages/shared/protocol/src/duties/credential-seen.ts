import { limits } from '../limits.ts'
import { duty } from '../operation.ts'
import { clientName, credentialExample, credentialFields } from '../operations/credential-shapes.ts'
import { bytes, count, text } from '../schema/scalars.ts'
import { byDefault, optional } from '../schema/schema.ts'

/**
 * The Raft log command that records that a client has presented a certificate or token, and optionally which session
 * uses it.
 */
export const credentialSeen = duty({
  code: 233,
  name: 'credential.seen',
  doc: 'Adds a certificate or token in use to the list, and tells which session uses it. If it is revoked, that session ends.',
  fields: {
    name: clientName,
    ...credentialFields,
    session: byDefault(count, 0),
    sessionKey: optional(
      bytes({ min: limits.sessionKeySize, max: limits.sessionKeySize }),
      'In place of `session`, right behind the command that opens or resumes it.',
    ),
    issuer: optional(text({ max: 64, plain: true }), 'As `keyId`, of the authority that signed it.'),
  },
  result: {},
  example: { name: 'appserver-1', ...credentialExample, session: 17 },
  exampleResult: {},
})
