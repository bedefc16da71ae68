import { duty } from '../operation.ts'
import { list, struct } from '../schema/containers.ts'
import { count, word } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'

const limit = struct({
  kind: documented(word, 'As in `memoryExceeded`, or `periods` of counters in use, or new `namespaces`.'),
  bytes: documented(count, 'What this kind took when the limit began. Only leaders read it.'),
  roomBytes: documented(count, 'How much memory was free then. Only leaders read it.'),
  namespace: optional(word, 'Absent: all namespaces.'),
})

export const memoryLimited = duty({
  code: 283,
  name: 'memory.limited',
  doc: 'These namespaces get no more of these kinds. The list replaces the one before.',
  fields: { limits: documented(list(limit, { max: 256 }), 'The newest comes first.') },
  result: {},
  example: {
    limits: [{ kind: 'sequences', bytes: 900_000_000, roomBytes: 500_000_000, namespace: 'staging' }],
  },
  exampleResult: {},
})
