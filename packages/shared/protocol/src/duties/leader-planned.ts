import { duty } from '../operation.ts'
import { askedBy, memberId } from '../operations/shapes.ts'
import { count } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'

/** The Raft log command that schedules a member to become the leader at a future time, or cancels that plan. */
export const leaderPlanned = duty({
  code: 236,
  name: 'leader.planned',
  doc: 'Remembers that a member is to become the leader at a time to come, or forgets it.',
  fields: { id: memberId, atMs: documented(count, 'Wall clock; 0 = no longer.'), by: askedBy },
  result: {},
  example: { id: 2, atMs: 1_795_262_400_000, by: 'ana' },
  exampleResult: {},
})
