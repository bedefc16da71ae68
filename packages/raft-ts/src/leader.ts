import type { Raft } from './raft.ts'
import { confirmReads, releaseReads } from './reads.ts'
import {
  abortTransfer,
  broadcastAppend,
  broadcastHeartbeat,
  maybeCommit,
  maybeSendAppend,
  sendAppend,
  sendTimeoutNow,
} from './replication.ts'
import type { Progress } from './tracker/progress.ts'
import {
  type AppendResponse,
  type HeartbeatResponse,
  type Index,
  type Message,
  NONE,
  type NodeId,
} from './types.ts'

/** Handles a message of the current term while this node is the leader. Messages for other roles are ignored. */
export function stepLeader(raft: Raft, m: Message): void {
  switch (m.type) {
    case 'appendResponse': {
      const progress = raft.tracker.get(m.from)
      if (progress !== undefined) handleAppendResponse(raft, m, progress)
      return
    }
    case 'heartbeatResponse': {
      const progress = raft.tracker.get(m.from)
      if (progress !== undefined) handleHeartbeatResponse(raft, m, progress)
      return
    }
    case 'transferLeader':
      transferLeader(raft, m.transferee)
      return
    default:
  }
}

function handleAppendResponse(raft: Raft, m: AppendResponse, progress: Progress): void {
  progress.recentActive = true
  if (m.reject) backtrack(raft, m, progress)
  else acknowledge(raft, m, progress)
}

/**
 * Handles a rejected append: lowers the follower's next index and sends a new append. The follower has reported the
 * last position at which the two logs may match, found by comparing terms. The leader searches its own log in the same
 * way, so one probe is needed per term, not per entry (an optimization of the end of section 5.3 of the Raft paper).
 */
function backtrack(raft: Raft, m: AppendResponse, progress: Progress): void {
  const hint = m.logTerm > 0 ? raft.log.findConflictByTerm(m.rejectHint, m.logTerm).index : m.rejectHint
  if (!progress.maybeDecrease(m.index, hint)) return
  if (progress.state === 'replicate') progress.becomeProbe()
  sendAppend(raft, m.from)
}

function acknowledge(raft: Raft, m: AppendResponse, progress: Progress): void {
  // An acknowledgment that does not raise `match` is ignored, except one that equals `match` while the follower is
  // probed. That response shows that the follower is alive and that its log matches at the expected index.
  const news = progress.maybeUpdate(m.index)
  if (!news && !(progress.match === m.index && progress.state === 'probe')) return

  if (progress.state === 'probe') {
    progress.becomeReplicate()
  } else if (progress.state === 'replicate') {
    progress.inflights.freeUpTo(m.index)
  } else if (progress.match + 1 >= raft.log.firstIndex()) {
    // A snapshot was being sent, but the follower's log already reaches the start of the leader's log. So resume normal
    // replication, whatever happened to the snapshot.
    progress.becomeProbe()
    progress.becomeReplicate()
  }

  const before = raft.log.committed
  if (maybeCommit(raft)) {
    releaseReads(raft)
    if (mustSendCommitNow(raft, before)) broadcastAppend(raft)
  } else if (!raft.config.lazyCommit && m.from !== raft.id && progress.canBumpCommit(raft.log.committed)) {
    sendAppend(raft, m.from)
  }
  if (m.from === raft.id) return
  // The acknowledgment may have freed space in the follower's in-flight window, so send as many appends as fit.
  while (maybeSendAppend(raft, m.from, false)) {}
  if (m.from === raft.transferee && progress.match === raft.log.lastIndex()) sendTimeoutNow(raft, m.from)
}

/**
 * Returns true if the leader must send a new commit index to the followers at once. With `lazyCommit`, this is true
 * only when a membership change has just been committed, because a removed member receives no later message.
 */
function mustSendCommitNow(raft: Raft, before: Index): boolean {
  if (!raft.config.lazyCommit) return true
  return before < raft.pendingConfIndex && raft.pendingConfIndex <= raft.log.committed
}

function handleHeartbeatResponse(raft: Raft, m: HeartbeatResponse, progress: Progress): void {
  progress.recentActive = true
  progress.flowPaused = false
  // Send an append to a follower that is behind or being probed. If the in-flight window is full, the append is empty,
  // and its response shows whether the messages in flight were lost.
  if (progress.match < raft.log.lastIndex() || progress.state === 'probe') sendAppend(raft, m.from)
  confirmReads(raft, m)
}

/**
 * Starts a leadership transfer: brings the log of `transferee` up to date, and then asks `transferee` to start an
 * election at once (Raft dissertation, section 3.10).
 */
export function transferLeader(raft: Raft, transferee: NodeId): void {
  const progress = raft.tracker.get(transferee)
  if (progress === undefined || progress.isLearner) return
  if (!raft.config.eligibility.mayTakeOver(transferee)) return
  if (raft.transferee !== NONE) {
    if (raft.transferee === transferee) return
    abortTransfer(raft)
  }
  if (transferee === raft.id) return
  // Restart the election timer, so that the leadership transfer has one full election timeout. After that time, the
  // leader aborts the transfer and continues to lead.
  raft.electionElapsed = 0
  raft.transferee = transferee
  if (progress.match === raft.log.lastIndex()) sendTimeoutNow(raft, transferee)
  else sendAppend(raft, transferee)
}

/**
 * Handles one clock tick on the leader. Checks the quorum, aborts a leadership transfer that has timed out, and sends
 * heartbeats, each when its timer has expired.
 */
export function tickLeader(raft: Raft): void {
  raft.heartbeatElapsed++
  raft.electionElapsed++
  if (raft.electionElapsed >= raft.config.electionTick) {
    raft.electionElapsed = 0
    if (raft.config.checkQuorum) checkQuorum(raft)
    if (raft.role !== 'leader') return
    abortTransfer(raft)
  }
  if (raft.heartbeatElapsed >= raft.config.heartbeatTick) {
    raft.heartbeatElapsed = 0
    broadcastHeartbeat(raft)
  }
}

/**
 * Makes the leader step down if no quorum has responded since the last check, because another leader may already exist
 * (Raft dissertation, section 6.2). Then resets the members' activity flags for the next check.
 */
function checkQuorum(raft: Raft): void {
  if (!raft.tracker.quorumActive()) raft.becomeFollower(raft.term, NONE)
  for (const id of raft.tracker.ids) {
    const progress = raft.tracker.get(id)!
    progress.wasActive = progress.recentActive
    if (id !== raft.id) progress.recentActive = false
  }
}

/**
 * Handles the report that a message to member `id` could not be delivered. The leader goes back to probing the member,
 * because the messages in flight are probably lost.
 */
export function handleUnreachable(raft: Raft, id: NodeId): void {
  if (raft.role !== 'leader') return
  const progress = raft.tracker.get(id)
  if (progress?.state === 'replicate') progress.becomeProbe()
}

/**
 * Handles the report that the snapshot for member `id` was delivered or has failed. In both cases, the leader sends the
 * next append only after the member has responded to the snapshot or to a heartbeat.
 */
export function snapshotReported(raft: Raft, id: NodeId, delivered: boolean): void {
  if (raft.role !== 'leader') return
  const progress = raft.tracker.get(id)
  if (progress?.state !== 'snapshot') return
  if (!delivered) progress.pendingSnapshot = 0
  progress.becomeProbe()
  progress.flowPaused = true
}
