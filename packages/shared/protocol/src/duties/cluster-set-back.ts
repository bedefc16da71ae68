import { limits } from '../limits.ts'
import { duty } from '../operation.ts'
import { memberId } from '../operations/shapes.ts'
import { list, struct } from '../schema/containers.ts'
import { boolean, count, text } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'

/**
 * The command that the leader proposes when it has proof that the cluster has lost log entries that it had
 * acknowledged.
 */
export const clusterSetBack = duty({
  code: 271,
  name: 'cluster.setBack',
  doc: 'The cluster has lost entries that it had acknowledged. As in a restore, sessions end, tokens jump and sequences are held. Nothing happens if that was done for this loss already.',
  fields: {
    witness: documented(
      text({ max: limits.witnessSizeMax }),
      'The client or the members that prove it, for people.',
    ),
    members: documented(
      list(struct({ id: memberId, start: count }), { max: limits.membersMax }),
      'The members that prove it, each with the start at which it began to join. Empty: a client proves it.',
    ),
    aheadMs: optional(
      count,
      'The wall clock of a lost entry that the witness knows. Absent: the members have less than before.',
    ),
    epoch: optional(count, 'Of the mark that a client showed.'),
  },
  result: { isNew: boolean },
  example: { witness: 'appserver-1', members: [], aheadMs: 1_795_262_400_000, epoch: 1 },
  exampleResult: { isNew: true },
})
