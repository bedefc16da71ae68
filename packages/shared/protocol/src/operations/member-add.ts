import { operation } from '../operation.ts'
import { address } from '../schema/address.ts'
import { name } from '../schema/scalars.ts'
import { memberId } from './shapes.ts'

/** Adds a member to the cluster as a Raft learner (without a vote). */
export const memberAdd = operation({
  code: 128,
  name: 'member.add',
  kind: 'admin',
  role: 'admin',
  scope: 'cluster',
  doc: 'Adds a member as a learner. It replicates the log, but has no vote until it is promoted.',
  fields: { id: memberId, name, peer: address, client: address },
  result: {},
  example: { id: 4, name: 'n4', peer: '10.0.0.4:5556', client: '10.0.0.4:5555' },
  exampleResult: {},
})
