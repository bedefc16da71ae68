import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { name, text } from '../schema/scalars.ts'
import { optional } from '../schema/schema.ts'
import { namedView, product } from './license-shapes.ts'
import { installation, limit, many } from './shapes.ts'

/** Lists the users who have a unit of a product with named-user licensing. */
export const licenseNamed = operation({
  code: 94,
  name: 'license.named',
  kind: 'read',
  role: 'monitor',
  scope: 'namespace',
  doc: 'Users who have a unit of a `named` product, and units that wait after a user was unassigned.',
  fields: {
    product: optional(product, 'Absent: all products.'),
    installation: optional(installation, 'Absent: all types.'),
    user: optional(text({ max: limits.nameSizeMax, plain: true }), 'Absent: all users.'),
    after: optional(name, "The last page's `next`."),
    limit,
  },
  result: { named: many(namedView), next: optional(name) },
  example: { product: 4_016 },
  exampleResult: {
    named: [
      {
        product: 4_016,
        name: 'Named',
        installation: 'production',
        user: 'ana',
        assigned: true,
        grants: 1,
        sinceMs: 1_795_262_400_000,
        by: 'bia, tranca@ws-13, 10.0.0.9:51324',
      },
    ],
  },
})
