import { operation } from '../operation.ts'
import { boolean, name } from '../schema/scalars.ts'

/** Deletes a semaphore as soon as it is not in use. */
export const semaphoreDelete = operation({
  code: 49,
  name: 'semaphore.delete',
  kind: 'command',
  role: 'admin',
  scope: 'namespace',
  doc: 'Deletes a semaphore as soon as nobody uses it.',
  fields: { name },
  result: { deleted: boolean },
  example: { name: 'jobs' },
  exampleResult: { deleted: true },
})
