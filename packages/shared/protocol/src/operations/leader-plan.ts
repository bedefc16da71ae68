import { operation } from '../operation.ts'
import { count } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'
import { memberId } from './shapes.ts'

/**
 * Schedules a transfer of leadership for a future time, so that it can happen at a quiet hour without an administrator.
 */
export const leaderPlan = operation({
  code: 190,
  name: 'leader.plan',
  kind: 'admin',
  role: 'admin',
  scope: 'cluster',
  doc: 'Plans that a member becomes the leader at a time to come. At that time, the leader hands leadership over, once. The cluster keeps the plan, so it survives restarts. If nobody leads in the ten minutes from then on, nothing happens.',
  fields: {
    id: memberId,
    atMs: documented(
      count,
      "When, by the leader's wall clock, milliseconds since 1970; 0 = the plan is taken back.",
    ),
  },
  result: {},
  example: { id: 2, atMs: 1_795_262_400_000 },
  exampleResult: {},
})
