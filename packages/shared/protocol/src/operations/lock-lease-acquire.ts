import { operation } from '../operation.ts'
import { boolean } from '../schema/scalars.ts'
import { byDefault } from '../schema/schema.ts'
import { leaseDurationMs, leaseFields, leaseGrant } from './lease-shapes.ts'

/** Takes or renews a user's lease: an exclusive lock that belongs to a user for a time, and to no program. */
export const lockLeaseAcquire = operation({
  code: 43,
  name: 'lock.leaseAcquire',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  level: 10,
  doc: 'Locks names for a user for a time, all or none. It renews the names that the user has, and never waits. The lease outlives the session. `lock.acquire` with `lease` runs work under it.',
  fields: {
    ...leaseFields,
    durationMs: leaseDurationMs,
    renewOnly: byDefault(boolean, false, 'True: refuse with `notHolder` unless the user has every name.'),
  },
  result: leaseGrant,
  example: { names: ['order/42'], application: 'shop', user: 'maria', durationMs: 600_000 },
  exampleResult: { token: 42, sinceMs: 1_795_262_400_000, untilMs: 1_795_263_000_000 },
})
