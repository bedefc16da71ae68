import { limits } from '../limits.ts'
import { duty } from '../operation.ts'
import { memberId } from '../operations/shapes.ts'
import { list, struct } from '../schema/containers.ts'
import { count, text } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'

export const mark = struct({
  id: memberId,
  starts: count,
  lastIndex: count,
  run: documented(
    text({ max: 64, plain: true }),
    'Random for each start of the process; empty when not known.',
  ),
  generation: optional(count, 'Of its machine. Machines of an earlier one were replaced, and are refused.'),
})

/** The Raft log command that records, for each given member, how often it has started and the last index of its log. */
export const memberSeen = duty({
  code: 245,
  name: 'member.seen',
  doc: 'Remembers how often members started and how far their logs had got.',
  fields: { marks: list(mark, { max: limits.membersMax }) },
  result: {},
  example: { marks: [{ id: 1, starts: 3, lastIndex: 9_000, run: '5f1c0ade' }] },
  exampleResult: {},
})
