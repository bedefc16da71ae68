import { ReplicaReport } from '../admin/replica-report.ts'
import type { Failover } from '../duties/failover.ts'
import { RaftTraffic } from '../members/raft-traffic.ts'
import type { NodeContext } from '../parts/context.ts'
import { HeartbeatAnswers } from '../peers/heartbeat-answers.ts'
import { Storing } from '../replica/storing.ts'
import type { PeerParts } from './peers.ts'

export interface ReplicationParts {
  readonly replicaReport: ReplicaReport
  readonly storing: Storing
  readonly traffic: RaftTraffic
}

/**
 * Builds the components that write Raft entries to the disk and send them to the other members. This is the second of
 * the three steps that assemble a member.
 */
export function buildReplication(
  context: NodeContext,
  { hub, membership, comparison, snapshots }: PeerParts,
  preVoted: Failover['preVoted'],
): ReplicationParts {
  const { config, fail, replica, storage } = context
  const { histories, standing } = membership
  const replicaReport = new ReplicaReport(context)
  const storing = new Storing(storage, {
    installed: (now, { index, confState }) => {
      replicaReport.snapshotInstalled(index)
      replica()!.installed(now, index, confState)
    },
    digest: (index, digest) => comparison.own(index, digest),
    checkpointWritten: () => replicaReport.checkpointWritten(),
    failed: fail,
  })
  const traffic = new RaftTraffic({
    self: config.id,
    hub,
    answers: new HeartbeatAnswers(config.timing, context.environment.clock, (to) => hub.isSending(to)),
    log: storage.log,
    histories,
    storing,
    snapshots,
    replica,
    mayVote: () => standing.mayVote,
    mayVoteFor: (end, term) => standing.mayVoteFor(end, term),
    newestTerm: () => standing.newestTerm,
    preVoted,
    failed: fail,
  })
  return { replicaReport, storing, traffic }
}
