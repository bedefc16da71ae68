import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { integer } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'
import { lockNames, owner, token } from './shapes.ts'

/** Keeps locks held for a given time, even if the program that acquired them stops. */
export const lockLease = operation({
  code: 35,
  name: 'lock.lease',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  doc: 'Checks that the owner holds the names, and sets the minimum life of its session anew, to a longer or a shorter time. Only a session that belongs to no connection has one. After that time, the session ends like any other: `ttlMs` after its last sign of life.',
  fields: {
    owner,
    names: lockNames,
    durationMs: documented(
      integer(1, limits.minLifeMaxMs),
      'The session does not expire during this time from now, even without a heartbeat.',
    ),
  },
  result: { token },
  example: { owner: 'lease', names: ['nightly'], durationMs: 3_600_000 },
  exampleResult: { token: 42 },
})
