import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { count, integer } from '../schema/scalars.ts'
import { byDefault, documented } from '../schema/schema.ts'
import { grant, host, product } from './license-shapes.ts'
import { owner, token } from './shapes.ts'

/**
 * Leases the free license units of a product as one block, optionally up to a maximum. The owner of the lease then
 * distributes the units itself.
 */
export const licenseLease = operation({
  code: 84,
  name: 'license.lease',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  doc: 'Leases all free units of a product, at most `max`. The owner then gives them out itself.',
  fields: { owner, product, max: byDefault(integer(0, limits.unitsMax), 0, '0 = all free units.'), host },
  result: { grant, units: documented(count, 'Number of units in the lease.'), token },
  example: { owner: 'dbaccess', product: 4_092, max: 50, host: 'db-1' },
  exampleResult: { grant: 813, units: 50, token: 45 },
})
