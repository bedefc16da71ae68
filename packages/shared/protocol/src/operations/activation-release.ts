import { operation } from '../operation.ts'
import { word } from '../schema/scalars.ts'
import { seen } from './seen.ts'

/**
 * Gives up the cluster's installation id (its registration at the vendor), so that other installations can use its
 * license units.
 */
export const activationRelease = operation({
  code: 139,
  name: 'activation.release',
  kind: 'admin',
  role: 'admin',
  scope: 'cluster',
  doc: 'Gives the installation id up, so that its units are free for other installations. This cluster gives out no more licenses until it has another key.',
  fields: { seen: seen(word, 'The installation id that the cluster must still have.') },
  result: {},
  example: {},
  exampleResult: {},
})
