import { operation } from '../operation.ts'
import { count, name } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'
import { grant } from './license-shapes.ts'
import { owner } from './shapes.ts'

/**
 * Takes one license unit back from its holder and puts it back into the lease (a block of units that the lease's owner
 * distributes itself).
 */
export const licenseLeaseGive = operation({
  code: 86,
  name: 'license.leaseGive',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  doc: 'Takes a unit of a lease back from its holder.',
  fields: { owner, grant, holder: documented(name, 'Holder that has the unit now.') },
  result: {
    grant,
    taken: documented(count, 'Units of the lease that holders have now.'),
    units: documented(count, 'Number of units in the lease.'),
  },
  example: { owner: 'dbaccess', grant: 813, holder: 'slave-2/17' },
  exampleResult: { grant: 813, taken: 3, units: 50 },
})
