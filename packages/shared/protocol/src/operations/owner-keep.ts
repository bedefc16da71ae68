import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { list } from '../schema/containers.ts'
import { count, name } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'

/**
 * Lets a client name the owners (users or threads) of its session that are still alive. The ledger then releases
 * whatever the dead owners still hold.
 */
export const ownerKeep = operation({
  code: 201,
  name: 'owner.keep',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  doc: 'Names the owners that are alive: their leases begin again. All other owners of the session are released, except those that are newer than the previous `owner.keep`, because the list may be older than they are.',
  fields: {
    owners: documented(
      list(name, { max: limits.ownersMax, distinct: '' }),
      'Users or threads that are alive.',
    ),
  },
  result: {
    released: documented(count, 'Owners that were released.'),
    young: documented(count, 'Owners that are not in the list and were kept this time.'),
  },
  example: { owners: ['maria@4711', 'ana@4712'] },
  exampleResult: { released: 2, young: 0 },
})
