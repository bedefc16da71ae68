import { duty } from '../operation.ts'
import { count } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'

export const memoryMeasured = duty({
  code: 282,
  name: 'memory.measured',
  doc: 'The smallest heap among the members has changed. All members derive from it how much the ledger may hold.',
  fields: { heapBytes: documented(count, 'The size to which the old generation of that heap may grow.') },
  result: {},
  example: { heapBytes: 4_294_967_296 },
  exampleResult: {},
})
