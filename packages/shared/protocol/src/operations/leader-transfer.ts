import { operation } from '../operation.ts'
import { optional } from '../schema/schema.ts'
import { memberId } from './shapes.ts'

/** Transfers the Raft leadership to another member. */
export const leaderTransfer = operation({
  code: 131,
  name: 'leader.transfer',
  kind: 'admin',
  role: 'admin',
  scope: 'cluster',
  doc: 'Hands leadership to the given member, or to the member with the newest log. The answer comes when the new member leads.',
  fields: { to: optional(memberId, 'Absent: the leader chooses.') },
  result: { leader: memberId },
  example: { to: 2 },
  exampleResult: { leader: 2 },
})
