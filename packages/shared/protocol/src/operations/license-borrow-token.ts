import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { name, text } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'

/** Returns the signed token with which a user proves offline that a license unit is borrowed. */
export const licenseBorrowToken = operation({
  code: 104,
  name: 'license.borrowToken',
  kind: 'admin',
  role: 'client',
  scope: 'namespace',
  doc: 'The token of a borrowed unit. The leader signs it with the key of the installation, which its configuration names. Every leader gives the same token. It is the only operation of this kind that a session may use.',
  fields: { borrow: documented(name, 'The ticket, as `license.borrow` answered it.') },
  result: {
    token: documented(text({ min: 1, max: limits.keyFileSizeMax }), 'The whole text. Store it unchanged.'),
  },
  example: { borrow: 'B814-5d41402abc4b' },
  exampleResult: { token: '{ "body": {}, "signature": "", "keyId": "" }' },
})
