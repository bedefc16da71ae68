import { operation } from '../operation.ts'

/** Gives the installation id up. */
export const activationRelease = operation({
  code: 139,
  name: 'activation.release',
  kind: 'admin',
  role: 'admin',
  scope: 'cluster',
  level: 3,
  doc: 'Gives the installation id up, so that its units are free for other installations. This cluster gives out no more licenses until it has another key.',
  fields: {},
  result: {},
  example: {},
  exampleResult: {},
})
