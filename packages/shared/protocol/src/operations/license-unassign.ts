import { operation } from '../operation.ts'
import { struct } from '../schema/containers.ts'
import { boolean, count } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'
import { product, userNamed } from './license-shapes.ts'
import { seen } from './seen.ts'
import { wallMs } from './shapes.ts'

/**
 * Removes a user's assignment to a product with named-user licensing. The license unit is free as soon as the user's
 * last grant ends.
 */
export const licenseUnassign = operation({
  code: 88,
  name: 'license.unassign',
  kind: 'command',
  role: 'keyUser',
  scope: 'namespace',
  doc: 'Takes the unit of a named product from a user. The unit is free as soon as the last grant ends. If the credential is limited to namespaces, the user of other namespaces keeps the unit.',
  fields: {
    product,
    user: userNamed,
    seen: seen(
      struct({ sinceMs: wallMs, isInUse: boolean }),
      'The user must still be assigned since this time, and may have grants only with `isInUse`.',
    ),
  },
  result: { assigned: documented(count, 'Number of users with a unit.'), total: count },
  example: { product: 4_016, user: 'ana' },
  exampleResult: { assigned: 12, total: 20 },
})
