import { operation } from '../operation.ts'
import { count, name } from '../schema/scalars.ts'
import { byDefault } from '../schema/schema.ts'
import { owner, permits } from './shapes.ts'

/** Releases permits that an owner holds of a semaphore. */
export const semaphoreRelease = operation({
  code: 51,
  name: 'semaphore.release',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  doc: 'Gives permits back.',
  fields: { owner, name, permits: byDefault(permits, 1) },
  result: { held: count },
  example: { owner: 'u1', name: 'jobs' },
  exampleResult: { held: 0 },
})
