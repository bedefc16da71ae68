import { operation } from '../operation.ts'
import { byDefault } from '../schema/schema.ts'
import { leaseDurationMs, leaseFields, leaseGrant } from './lease-shapes.ts'
import { reason } from './shapes.ts'

/** Gives a user the lease that another user of the same application has. */
export const lockLeaseTakeOver = operation({
  code: 44,
  name: 'lock.leaseTakeOver',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  level: 10,
  doc: "Like `lock.leaseAcquire`, but also takes names from the leases of the application's other users, with a new token and a line in the history. It is refused with `held` while work runs under such a lease, and if anything else holds a name.",
  fields: { ...leaseFields, durationMs: leaseDurationMs, reason: byDefault(reason, '') },
  result: leaseGrant,
  example: { names: ['order/42'], application: 'shop', user: 'bia', durationMs: 600_000, reason: 'at lunch' },
  exampleResult: { token: 42, sinceMs: 1_795_262_400_000, untilMs: 1_795_263_000_000 },
})
