import { operation } from '../operation.ts'
import { documented } from '../schema/schema.ts'
import { passwordHash, userName, userRole } from './user-shapes.ts'

/**
 * Returns a person's role and password hash from the node's own copy of the ledger, so that the HTTP gateway can check
 * a password while the cluster has no leader.
 */
export const nodePassword = operation({
  code: 215,
  name: 'node.password',
  kind: 'local',
  role: 'admin',
  scope: 'cluster',
  doc: "Like `user.password`, but from this node's own copy of the ledger, which may be out of date. It needs no leader.",
  fields: { name: userName },
  result: { role: userRole, password: documented(passwordHash, 'Empty: this copy has no such person.') },
  example: { name: 'marina.luz' },
  exampleResult: { role: 'keyUser', password: '$argon2id$v=19$m=19456,t=2,p=1$c2FsdHNhbHQ$aGFzaA' },
})
