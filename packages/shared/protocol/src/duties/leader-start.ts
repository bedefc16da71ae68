import { duty } from '../operation.ts'
import { memberId, nonce } from '../operations/shapes.ts'
import { boolean } from '../schema/scalars.ts'
import { optional } from '../schema/schema.ts'

/** The command that a new leader writes as the first log entry of its Raft term. */
export const leaderStart = duty({
  code: 240,
  name: 'leader.start',
  doc: 'First entry of each new term. The nonce is random.',
  fields: {
    node: memberId,
    nonce,
    isRestart: optional(boolean, 'No majority of the voters has kept running since the last term.'),
  },
  result: {},
  example: { node: 1, nonce: '9f2c41d07be6a358' },
  exampleResult: {},
})
