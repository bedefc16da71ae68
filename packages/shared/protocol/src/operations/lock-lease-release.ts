import { operation } from '../operation.ts'
import { boolean } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'
import { leaseFields } from './lease-shapes.ts'

/** Ends a user's lease. */
export const lockLeaseRelease = operation({
  code: 45,
  name: 'lock.leaseRelease',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  level: 10,
  doc: "Ends the user's lease of these names. The names of other holders stay as they are.",
  fields: leaseFields,
  result: { wasHeld: documented(boolean, 'False: the user did not have every name.') },
  example: { names: ['order/42'], application: 'shop', user: 'maria' },
  exampleResult: { wasHeld: true },
})
