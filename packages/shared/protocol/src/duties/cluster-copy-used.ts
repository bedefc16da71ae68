import { limits } from '../limits.ts'
import { duty } from '../operation.ts'
import { count, text } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'

export const clusterCopyUsed = duty({
  code: 280,
  name: 'cluster.copyUsed',
  doc: 'A client has shown the mark of a copy that ran while this cluster served. The history gets a line, unless a later mark of that copy is known.',
  fields: {
    client: text({ max: limits.witnessSizeMax }),
    startMs: documented(count, 'When the copy started last, by its own clock.'),
    index: documented(count, 'Of the mark.'),
  },
  result: {},
  example: { client: 'test-pc', startMs: 1_795_262_400_000, index: 9_000 },
  exampleResult: {},
})
