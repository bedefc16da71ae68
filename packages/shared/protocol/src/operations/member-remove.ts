import { operation } from '../operation.ts'
import { memberId } from './shapes.ts'

/** Removes a member permanently. */
export const memberRemove = operation({
  code: 130,
  name: 'member.remove',
  kind: 'admin',
  role: 'admin',
  scope: 'cluster',
  doc: 'Removes a member permanently.',
  fields: { id: memberId },
  result: {},
  example: { id: 3 },
  exampleResult: {},
})
