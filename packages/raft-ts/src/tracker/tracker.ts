import { JointConfig } from '../quorum/joint.ts'
import { MajorityConfig, type VoteLookup, type VoteResult } from '../quorum/majority.ts'
import type { ConfState, Index, NodeId } from '../types.ts'
import { Inflights } from './inflights.ts'
import { Progress } from './progress.ts'

/**
 * The active Raft configuration: the voters and the learners. The learner lists are sorted. `learnersNext` is empty
 * outside of a joint configuration.
 */
export interface MemberConfig {
  readonly voters: JointConfig
  readonly learners: readonly NodeId[]
  readonly learnersNext: readonly NodeId[]
  readonly autoLeave: boolean
}

export type ProgressMap = ReadonlyMap<NodeId, Progress>

const EMPTY_CONFIG: MemberConfig = Object.freeze({
  voters: new JointConfig(new MajorityConfig()),
  learners: [],
  learnersNext: [],
  autoLeave: false,
})

/** Tracks the active configuration, the replication progress of each member, and the votes of the current election. */
export class Tracker {
  readonly inflightMsgsMax: number
  readonly inflightBytesMax: number
  #config: MemberConfig = EMPTY_CONFIG
  #progress: ProgressMap = new Map()
  /** The ids of all members, in ascending order. Loops over the members use this order. */
  #ids: readonly NodeId[] = []
  #votes = new Map<NodeId, boolean>()
  readonly #activity: VoteLookup = { get: (id) => this.#progress.get(id)?.recentActive }

  constructor(inflightMsgsMax: number, inflightBytesMax: number) {
    this.inflightMsgsMax = inflightMsgsMax
    this.inflightBytesMax = inflightBytesMax
  }

  get config(): MemberConfig {
    return this.#config
  }

  get progress(): ProgressMap {
    return this.#progress
  }

  get ids(): readonly NodeId[] {
    return this.#ids
  }

  get(id: NodeId): Progress | undefined {
    return this.#progress.get(id)
  }

  /** Activates a configuration together with the progress of its members. The two must always change together. */
  replace(config: MemberConfig, progress: ProgressMap): void {
    this.#config = config
    this.#progress = progress
    this.#ids = [...progress.keys()].sort((a, b) => a - b)
  }

  newInflights(): Inflights {
    return new Inflights(this.inflightMsgsMax, this.inflightBytesMax)
  }

  /**
   * Resets the replication progress of all members for a new term or role. Only this node (`self`) is recorded as
   * having the log up to `last`.
   */
  restart(self: NodeId, last: Index): void {
    const progress = new Map<NodeId, Progress>()
    for (const id of this.#ids) {
      const fresh = new Progress(last + 1, this.#progress.get(id)!.isLearner, false, this.newInflights())
      if (id === self) fresh.match = last
      progress.set(id, fresh)
    }
    this.#progress = progress
  }

  /** True if the cluster has exactly one voter and is not in a joint configuration. */
  get isSingleton(): boolean {
    const { incoming, outgoing } = this.#config.voters
    return incoming.size === 1 && outgoing.size === 0
  }

  ackedIndex(id: NodeId): Index | undefined {
    return this.#progress.get(id)?.match
  }

  /** Returns the highest log index that is durable on a quorum. */
  committed(): Index {
    return this.#config.voters.committedIndex(this)
  }

  /** Returns true if a quorum of voters has responded since the leader's last quorum check. */
  quorumActive(): boolean {
    return this.#config.voters.voteResult(this.#activity) === 'won'
  }

  /** The votes of the current election, by voter. */
  get votes(): ReadonlyMap<NodeId, boolean> {
    return this.#votes
  }

  resetVotes(): void {
    this.#votes.clear()
  }

  /**
   * Records the vote of member `id` in the current election. Only a member's first response counts, because a vote
   * cannot change within a term.
   */
  recordVote(id: NodeId, granted: boolean): void {
    if (!this.#votes.has(id)) this.#votes.set(id, granted)
  }

  voteResult(): VoteResult {
    return this.#config.voters.voteResult(this.#votes)
  }

  confState(): ConfState {
    return confStateOf(this.#config)
  }
}

export function confStateOf(config: MemberConfig): ConfState {
  return {
    voters: config.voters.incoming.voters,
    votersOutgoing: config.voters.outgoing.voters,
    learners: config.learners,
    learnersNext: config.learnersNext,
    autoLeave: config.autoLeave,
  }
}
