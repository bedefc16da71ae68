import { restoreConfig } from './confchange/restore.ts'
import { campaignIfAllowed } from './election.ts'
import type { Raft } from './raft.ts'
import {
  type Append,
  type Heartbeat,
  type Index,
  type InstallSnapshot,
  type Message,
  NONE,
  type NodeId,
  type Snapshot,
} from './types.ts'

/** Handles a message of the current term while this node is a follower. */
export function stepFollower(raft: Raft, m: Message): void {
  switch (m.type) {
    case 'append':
      recordLeaderContact(raft, m.from)
      handleAppend(raft, m)
      return
    case 'heartbeat':
      recordLeaderContact(raft, m.from)
      handleHeartbeat(raft, m)
      return
    case 'snapshot':
      recordLeaderContact(raft, m.from)
      handleSnapshot(raft, m)
      return
    case 'transferLeader':
      forwardTransfer(raft, m.transferee)
      return
    case 'timeoutNow':
      // Start the election that the leader has requested for a leadership transfer. The leader has checked that this
      // node's log is complete, so no pre-vote is needed, and voters ignore the leader's lease.
      campaignIfAllowed(raft, 'transfer')
      return
    case 'readIndexResponse':
      raft.readStates.push({ index: m.index, context: m.context })
      return
    default:
  }
}

function recordLeaderContact(raft: Raft, leader: NodeId): void {
  raft.electionElapsed = 0
  raft.leader = leader
}

/** Asks the leader to transfer leadership to `transferee`. The request is dropped if no leader is known. */
export function forwardTransfer(raft: Raft, transferee: NodeId): void {
  if (raft.leader === NONE) return
  raft.messages.push({
    type: 'transferLeader',
    from: raft.id,
    to: raft.leader,
    term: raft.term,
    transferee,
  })
}

/** Handles an AppendEntries request on the follower, and queues the response (Raft paper, section 5.3 and figure 2). */
export function handleAppend(raft: Raft, m: Append): void {
  const { log } = raft
  if (m.index < log.committed) {
    // The append message is outdated: it starts before this node's commit index. Committed entries always match the
    // leader's log, so acknowledge the log up to the commit index.
    acknowledgeAppend(raft, m.from, log.committed)
    return
  }
  const last = log.maybeAppend(m.index, m.logTerm, m.entries, m.commit)
  if (last !== undefined) {
    acknowledgeAppend(raft, m.from, last)
    return
  }
  // Find the last index at which this log may still match the leader's log, as a hint for the leader. The entries after
  // the hint have terms too high to be in the leader's log at those indexes.
  const hint = log.findConflictByTerm(Math.min(m.index, log.lastIndex()), m.logTerm)
  raft.messagesAfterAppend.push({
    type: 'appendResponse',
    from: raft.id,
    to: m.from,
    term: raft.term,
    index: m.index,
    reject: true,
    rejectHint: hint.index,
    logTerm: hint.term,
  })
}

export function handleHeartbeat(raft: Raft, m: Heartbeat): void {
  raft.log.commitTo(m.commit)
  raft.messages.push({
    type: 'heartbeatResponse',
    from: raft.id,
    to: m.from,
    term: raft.term,
    context: m.context,
  })
}

export function handleSnapshot(raft: Raft, m: InstallSnapshot): void {
  acknowledgeAppend(raft, m.from, restore(raft, m.snapshot) ? raft.log.lastIndex() : raft.log.committed)
}

/**
 * Queues the response that acknowledges an append or a snapshot up to `index`. The response is sent only after the log
 * is durable up to `index`.
 */
export function acknowledgeAppend(raft: Raft, to: NodeId, index: Index): void {
  raft.messagesAfterAppend.push({
    type: 'appendResponse',
    from: raft.id,
    to,
    term: raft.term,
    index,
    reject: false,
    rejectHint: 0,
    logTerm: 0,
  })
}

/**
 * Replaces this node's log and configuration with those of the snapshot. Returns false, and replaces nothing, if the
 * snapshot is outdated, is already covered by the log, or does not list this node as a member.
 */
function restore(raft: Raft, snapshot: Snapshot): boolean {
  const { log } = raft
  const { index, term, confState } = snapshot
  if (index <= log.committed) return false
  if (raft.role !== 'follower') {
    // This branch should be unreachable, because only a follower restores a snapshot. A leader would lose its log by
    // restoring, so step down instead.
    raft.becomeFollower(raft.term + 1, NONE)
    return false
  }
  const { voters, votersOutgoing, learners } = confState
  // Ignore a snapshot that does not list this node as a member. `learnersNext` needs no check, because its members are
  // also in `votersOutgoing`.
  if (!voters.includes(raft.id) && !learners.includes(raft.id) && !votersOutgoing.includes(raft.id))
    return false
  if (log.matches(index, term)) {
    // The log already has all entries that the snapshot covers. Keep the log and only advance the commit index, because
    // a snapshot covers only committed entries.
    log.commitTo(index)
    return false
  }
  log.restore(snapshot)
  raft.tracker = raft.newTracker()
  restoreConfig(raft.tracker, log.lastIndex(), confState)
  raft.isLearner = raft.tracker.get(raft.id)?.isLearner ?? false
  return true
}
