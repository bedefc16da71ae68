import { operation } from '../operation.ts'
import { count, name } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'
import { grant } from './license-shapes.ts'
import { owner } from './shapes.ts'

/**
 * Gives a holder one license unit from a lease (a block of units that the lease's owner distributes itself). A holder
 * that already has one gets no second unit.
 */
export const licenseLeaseTake = operation({
  code: 85,
  name: 'license.leaseTake',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  doc: 'Hands one unit of a lease to a holder. A holder that already has one gets no second unit.',
  fields: { owner, grant, holder: documented(name, 'Holder that gets the unit from the lease; any text.') },
  result: {
    grant,
    taken: documented(count, 'Units of the lease that holders have now.'),
    units: documented(count, 'Number of units in the lease.'),
  },
  example: { owner: 'dbaccess', grant: 813, holder: 'slave-2/17' },
  exampleResult: { grant: 813, taken: 3, units: 50 },
})
