import { operation } from '../operation.ts'
import { count, name } from '../schema/scalars.ts'
import { permits } from './shapes.ts'

/** Creates a permanent semaphore, or changes a semaphore's total number of permits. */
export const semaphoreSet = operation({
  code: 48,
  name: 'semaphore.set',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  doc: 'Creates a permanent semaphore, or changes its total. If the total is smaller than the number of permits in use, nobody gets new permits until the number fits again.',
  fields: { name, total: permits },
  result: { total: count, used: count },
  example: { name: 'jobs', total: 4 },
  exampleResult: { total: 4, used: 1 },
})
