import { operation } from '../operation.ts'
import { boolean } from '../schema/scalars.ts'
import { byDefault } from '../schema/schema.ts'
import { clientName, credentialExample, credentialFields } from './credential-shapes.ts'

/**
 * Records a client's new certificate or token, so that the cluster accepts it even if the client's name was revoked
 * before.
 */
export const credentialRecord = operation({
  code: 213,
  name: 'credential.record',
  kind: 'command',
  role: 'admin',
  scope: 'cluster',
  doc: 'Records a new certificate or token, so that it is accepted even if its name was revoked before.',
  fields: {
    name: clientName,
    ...credentialFields,
    force: byDefault(boolean, false, 'Also if the list has it as revoked: that is taken back.'),
  },
  result: {},
  example: { name: 'appserver-1', ...credentialExample },
  exampleResult: {},
})
