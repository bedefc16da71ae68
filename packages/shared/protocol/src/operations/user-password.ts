import { operation } from '../operation.ts'
import { documented } from '../schema/schema.ts'
import { passwordHash, userName, userRole } from './user-shapes.ts'

/** Returns a person's role and password hash, so that the HTTP gateway can check the person's password. */
export const userPassword = operation({
  code: 219,
  name: 'user.password',
  kind: 'read',
  role: 'admin',
  scope: 'cluster',
  doc: 'Role and hash of the password of a person, for the gateway that checks it. Unknown person: the hash is empty.',
  fields: { name: userName },
  result: { role: userRole, password: documented(passwordHash, 'Argon2id, in the PHC format.') },
  example: { name: 'marina.luz' },
  exampleResult: { role: 'keyUser', password: '$argon2id$v=19$m=19456,t=2,p=1$c2FsdHNhbHQ$aGFzaA' },
})
