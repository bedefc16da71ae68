import type { Raft } from './raft.ts'
import type { ProgressState } from './tracker/progress.ts'
import type { ConfState, HardState, Index, NodeId, Role } from './types.ts'

/** A copy of the replication state that the leader keeps for one member. */
export interface ProgressStatus {
  readonly id: NodeId
  readonly state: ProgressState
  readonly match: Index
  readonly next: Index
  readonly isLearner: boolean
  readonly isPaused: boolean
  /**
   * True if the member has responded since the leader's last quorum check. Each check resets the flag for all members
   * except the leader.
   */
  readonly recentActive: boolean
  /**
   * True if the member has responded in the current or the previous interval between quorum checks. Use this flag, not
   * `recentActive`, to see whether a member is reachable.
   */
  readonly isActive: boolean
  readonly pendingSnapshot: Index
  readonly inflightCount: number
  readonly inflightFull: boolean
}

export interface BasicStatus {
  readonly id: NodeId
  readonly role: Role
  readonly leader: NodeId
  readonly hardState: HardState
  readonly applied: Index
  readonly lastIndex: Index
  readonly transferee: NodeId
}

export interface Status extends BasicStatus {
  readonly confState: ConfState
  /** The replication progress of each member, sorted by id. The list is empty unless this node is the leader. */
  readonly progress: readonly ProgressStatus[]
}

export function basicStatusOf(raft: Raft): BasicStatus {
  return {
    id: raft.id,
    role: raft.role,
    leader: raft.leader,
    hardState: raft.hardState,
    applied: raft.log.applied,
    lastIndex: raft.log.lastIndex(),
    transferee: raft.transferee,
  }
}

export function statusOf(raft: Raft): Status {
  const { tracker } = raft
  const progress = raft.role === 'leader' ? tracker.ids.map((id) => progressStatusOf(raft, id)) : []
  return { ...basicStatusOf(raft), confState: tracker.confState(), progress }
}

function progressStatusOf(raft: Raft, id: NodeId): ProgressStatus {
  const progress = raft.tracker.get(id)!
  return {
    id,
    state: progress.state,
    match: progress.match,
    next: progress.next,
    isLearner: progress.isLearner,
    isPaused: progress.isPaused,
    recentActive: progress.recentActive,
    isActive: progress.recentActive || progress.wasActive,
    pendingSnapshot: progress.pendingSnapshot,
    inflightCount: progress.inflights.count,
    inflightFull: progress.inflights.full,
  }
}
