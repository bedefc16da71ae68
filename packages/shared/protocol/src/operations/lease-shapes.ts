import { limits } from '../limits.ts'
import { count, integer, text } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'
import { lockNames } from './shapes.ts'

// This file has the field schemas that the operations on a user's lease share.

const holderName = text({ min: 1, max: limits.leaseHolderSizeMax, plain: true })

export const leaseHolder = {
  application: documented(holderName, 'The same text on all servers of one application.'),
  user: documented(holderName, 'The user who holds the lease, from any server of the application.'),
}

export const leaseFields = { names: lockNames, ...leaseHolder }

export const leaseDurationMs = documented(
  integer(1, limits.minLifeMaxMs),
  'The lease ends after this time from now. Less than 2 s counts as 2 s.',
)

export const leaseGrant = {
  token: documented(count, 'The largest fencing token of the names. It stays while the user keeps them.'),
  sinceMs: documented(count, 'Since when the user has all the names, in milliseconds since 1970.'),
  untilMs: documented(
    count,
    'When the lease ends, in milliseconds since 1970. A failover can delay the end.',
  ),
}
