import { operation } from '../operation.ts'
import { memberId } from './shapes.ts'

/** Promotes a Raft learner to a voter. The learner must have caught up with the log. */
export const memberPromote = operation({
  code: 129,
  name: 'member.promote',
  kind: 'admin',
  role: 'admin',
  scope: 'cluster',
  doc: 'Turns a learner into a voter. The learner must have caught up.',
  fields: { id: memberId },
  result: {},
  example: { id: 3 },
  exampleResult: {},
})
