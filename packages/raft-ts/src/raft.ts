import { restoreConfig } from './confchange/restore.ts'
import type { ResolvedConfig } from './config.ts'
import { fail } from './errors.ts'
import { RaftLog } from './log/raft-log.ts'
import { ReadQueue } from './read-only.ts'
import { Tracker } from './tracker/tracker.ts'
import {
  type HardState,
  type Index,
  type Message,
  NONE,
  type NodeId,
  type ReadIndex,
  type ReadState,
  type Role,
  type SoftState,
  type Term,
} from './types.ts'

/**
 * The Raft state of one member. The logic is in the neighboring files `election`, `replication`, `leader`, `candidate`,
 * `follower`, `membership` and `step`; `step` receives every message. Only the function `becomeLeader` and the
 * `become...` methods of this class change the role.
 */
export class Raft {
  readonly id: NodeId
  readonly config: ResolvedConfig
  readonly log: RaftLog
  tracker: Tracker

  /** The current Raft term of this node. The term never decreases. */
  term: Term = 0
  /** The member that this node has voted for in the current term, or `NONE` if this node has not voted. */
  vote: NodeId = NONE
  role: Role = 'follower'
  /** The leader of the current term, or `NONE` if no leader is known. */
  leader: NodeId = NONE
  isLearner = false

  /** The outgoing messages that may be sent at once, without waiting for a disk write. */
  messages: Message[] = []
  /**
   * The outgoing messages that depend on this node's stored state (votes and acknowledgments), including messages to
   * itself. They may be sent only after all writes requested so far are durable.
   */
  messagesAfterAppend: Message[] = []
  readStates: ReadState[] = []

  reads = new ReadQueue()
  /**
   * The reads that wait because this leader has not yet committed an entry of its own term (Raft dissertation, section
   * 6.4, step 1).
   */
  readsBeforeCommit: ReadIndex[] = []
  /** The member to which leadership is being transferred, or `NONE`. The leader refuses proposals during a transfer. */
  transferee: NodeId = NONE
  /**
   * The index of the last entry that may be a configuration change. The leader accepts no further change until this
   * index is applied, so at most one change is in progress.
   */
  pendingConfIndex: Index = 0
  /**
   * The payload bytes of this leader's proposals that are not applied yet. The value is an estimate: it can be too low,
   * but never too high.
   */
  uncommittedSize = 0

  /**
   * The number of ticks since the last message from the leader. On the leader, the number of ticks since its last
   * quorum check.
   */
  electionElapsed = 0
  heartbeatElapsed = 0
  randomizedElectionTimeout = 0

  constructor(config: ResolvedConfig) {
    this.id = config.id
    this.config = config
    this.log = new RaftLog(config.storage, config.maxCommittedSizePerReady)
    this.tracker = this.newTracker()
    const { hardState, confState } = config.storage.initialState()
    restoreConfig(this.tracker, this.log.lastIndex(), confState)
    this.isLearner = this.tracker.get(this.id)?.isLearner ?? false
    this.#load(hardState)
    if (config.applied > 0) {
      // Raise the commit index to the applied index. An applied entry is committed, even if the stored commit index is
      // lower because it was not synced (see `Ready.mustSync`).
      this.log.commitTo(config.applied)
      this.log.appliedTo(config.applied, 0)
    }
    this.becomeFollower(this.term, NONE)
  }

  newTracker(): Tracker {
    return new Tracker(this.config.maxInflightMsgs, this.config.maxInflightBytes)
  }

  get hardState(): HardState {
    return { term: this.term, vote: this.vote, commit: this.log.committed }
  }

  get softState(): SoftState {
    return { leader: this.leader, role: this.role }
  }

  /** True if this node may be elected: it is a voter, and it has no snapshot waiting to be written. */
  get promotable(): boolean {
    const self = this.tracker.get(this.id)
    return self !== undefined && !self.isLearner && !this.log.hasSnapshotPending
  }

  becomeFollower(term: Term, leader: NodeId): void {
    this.reset(term)
    this.role = 'follower'
    this.leader = leader
  }

  becomeCandidate(): void {
    if (this.role === 'leader') fail('a leader cannot become candidate')
    this.reset(this.term + 1)
    this.role = 'candidate'
    this.vote = this.id
  }

  /**
   * Makes this node a pre-candidate. The term and the vote stay unchanged, so a failed pre-vote has no lasting effect.
   */
  becomePreCandidate(): void {
    if (this.role === 'leader') fail('a leader cannot become pre-candidate')
    this.role = 'preCandidate'
    this.leader = NONE
    this.tracker.resetVotes()
  }

  /** Enters `term`, and resets all state that belongs to one election or one period of leadership. */
  reset(term: Term): void {
    if (term !== this.term) {
      if (term < this.term) fail(`term ${this.term} cannot go back to ${term}`)
      this.term = term
      this.vote = NONE
    }
    this.leader = NONE
    this.electionElapsed = 0
    this.heartbeatElapsed = 0
    this.#drawElectionTimeout()
    this.transferee = NONE
    this.tracker.resetVotes()
    this.tracker.restart(this.id, this.log.lastIndex())
    this.pendingConfIndex = 0
    this.uncommittedSize = 0
    this.reads = new ReadQueue()
  }

  #drawElectionTimeout(): void {
    const { electionTick, random } = this.config
    const extra = random(electionTick)
    if (!(Number.isInteger(extra) && extra >= 0 && extra < electionTick))
      fail(`config.random(${electionTick}) gave ${extra}, expected an integer below it`)
    this.randomizedElectionTimeout = electionTick + extra
  }

  #load({ term, vote, commit }: HardState): void {
    if (term === 0 && vote === NONE && commit === 0) return
    if (commit < this.log.committed || commit > this.log.lastIndex())
      fail(`stored commit ${commit} is out of ${this.log.committed}..${this.log.lastIndex()}`)
    this.log.committed = commit
    this.term = term
    this.vote = vote
  }
}
