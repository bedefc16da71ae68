import { duty } from '../operation.ts'
import { memberId } from '../operations/shapes.ts'
import { count } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'

/** The Raft log command that puts a member back into service when the time for which it was drained is over. */
export const memberDrainEnded = duty({
  code: 251,
  name: 'member.drainEnded',
  doc: 'The time that a member was drained for is over.',
  fields: { id: memberId, endsMs: documented(count, 'Which end: a later drain has another. Cluster time.') },
  result: {},
  example: { id: 3, endsMs: 7_200_000 },
  exampleResult: {},
})
