import { operation } from '../operation.ts'
import { boolean } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'
import { keepsAdmin, passwordHash, seenRole, userName, userRole } from './user-shapes.ts'

/** Creates or changes the account of a person who may sign in to the web pages. */
export const userSet = operation({
  code: 216,
  name: 'user.set',
  kind: 'command',
  role: 'admin',
  scope: 'cluster',
  doc: 'Adds a person who may sign in to the web pages with a password, or changes one. The cluster gets the hash of the password only.',
  fields: {
    name: userName,
    role: userRole,
    password: documented(passwordHash, 'Argon2id, in the PHC format; empty: the password stays as it is.'),
    replaces: optional(
      passwordHash,
      'Only the password changes, and only if the person still has this hash. `role` is ignored.',
    ),
    seen: seenRole,
    keepsAdmin,
  },
  result: { added: documented(boolean, 'False: the person was there, and was changed.') },
  example: {
    name: 'marina.luz',
    role: 'keyUser',
    password: '$argon2id$v=19$m=19456,t=2,p=1$c2FsdHNhbHQ$aGFzaA',
  },
  exampleResult: { added: true },
})
