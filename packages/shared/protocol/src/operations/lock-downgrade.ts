import { operation } from '../operation.ts'
import { count } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'
import { grantMode, grantToken, lockNames, owner } from './shapes.ts'

/**
 * Turns exclusive locks into shared locks without releasing them, so that no other owner can get exclusive access in
 * between.
 */
export const lockDowngrade = operation({
  code: 34,
  name: 'lock.downgrade',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  doc: 'Turns exclusive locks into shared ones without releasing them, so nobody else can get exclusive access in between. The tokens stay the same. Locks that are already shared do not change. A request with `token` or `mode` turns one grant, and a name stays exclusive while the owner has another exclusive grant of it.',
  fields: { owner, names: lockNames, token: grantToken, mode: grantMode },
  result: { downgraded: documented(count, 'How many of the names have become shared.') },
  example: { owner: 'u1', names: ['SA1000001'], token: 42 },
  exampleResult: { downgraded: 1 },
})
