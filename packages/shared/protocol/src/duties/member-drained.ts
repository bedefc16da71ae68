import { duty } from '../operation.ts'
import { askedBy, drainForMs, memberId } from '../operations/shapes.ts'
import { boolean } from '../schema/scalars.ts'

/** The Raft log command that records that a member is drained (taken out of service), or is back in service. */
export const memberDrained = duty({
  code: 244,
  name: 'member.drained',
  doc: 'Remembers that a member is drained, or no longer.',
  fields: { id: memberId, drained: boolean, forMs: drainForMs, by: askedBy },
  result: {},
  example: { id: 3, drained: true, forMs: 7_200_000 },
  exampleResult: {},
})
