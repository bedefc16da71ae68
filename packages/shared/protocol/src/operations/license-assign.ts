import { operation } from '../operation.ts'
import { count } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'
import { product, userNamed } from './license-shapes.ts'

/** Assigns a unit of a product with named-user licensing to a user, before that user's first checkout. */
export const licenseAssign = operation({
  code: 87,
  name: 'license.assign',
  kind: 'command',
  role: 'keyUser',
  scope: 'namespace',
  doc: 'Gives a user a unit of a named product before the first check-out.',
  fields: { product, user: userNamed },
  result: { assigned: documented(count, 'Number of users with a unit.'), total: count },
  example: { product: 4_016, user: 'ana' },
  exampleResult: { assigned: 12, total: 20 },
})
