import { operation } from '../operation.ts'
import { struct } from '../schema/containers.ts'
import { boolean, count, name, word } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'
import { declaration, many, memberId } from './shapes.ts'

const memberFields = {
  id: memberId,
  name,
  peer: word,
  client: word,
  drained: boolean,
  drainedMs: documented(count, 'Wall clock at which the member was drained; 0 = it is not drained.'),
  drainForMs: documented(count, 'How long the member is drained; 0 = until somebody undrains it.'),
  leadAtMs: optional(
    count,
    'Wall clock at which the member is planned to become the leader; absent: it is not.',
  ),
  starts: documented(count, 'How often the member has started.'),
  lastIndex: documented(count, 'Last index of its log when it was last seen.'),
  generation: optional(count, 'Grows when another machine replaces the member.'),
  ...declaration,
  chosen: optional(boolean, 'An administrator has made it the leader, so the preference waits.'),
}

/** Lists the members of the cluster with their addresses, as the ledger stores them. */
export const memberList = operation({
  code: 132,
  name: 'member.list',
  kind: 'read',
  role: 'monitor',
  scope: 'public',
  doc: 'The members of the cluster with their addresses, as the ledger has them.',
  fields: {},
  result: { members: many(struct(memberFields)) },
  example: {},
  exampleResult: {
    members: [
      {
        id: 1,
        name: 'n1',
        peer: '10.0.0.1:5556',
        client: '10.0.0.1:5555',
        drained: false,
        drainedMs: 0,
        drainForMs: 0,
        starts: 3,
        lastIndex: 9_000,
      },
    ],
  },
})
