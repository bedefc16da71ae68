import { operation } from '../operation.ts'
import { drainForMs, memberId } from './shapes.ts'

/** Takes a member out of service. The member gives up leadership, and leads again only if no other member can. */
export const memberDrain = operation({
  code: 133,
  name: 'member.drain',
  kind: 'admin',
  role: 'admin',
  scope: 'cluster',
  doc: 'Takes a member out of service. It gives up leadership, and leads again only if no other member can lead.',
  fields: { id: memberId, forMs: drainForMs },
  result: {},
  example: { id: 3, forMs: 7_200_000 },
  exampleResult: {},
})
