import type { Index, NodeId } from '../types.ts'

/** The result of counting votes. 'pending' means that the missing votes can still decide either way. */
export type VoteResult = 'pending' | 'lost' | 'won'

/**
 * A lookup of the highest log index that a voter has acknowledged. It returns undefined if the voter has reported none.
 */
export interface AckedIndexer {
  ackedIndex(id: NodeId): Index | undefined
}

/** A lookup of a voter's vote. It returns undefined while the voter has not voted. A `Map` satisfies this interface. */
export interface VoteLookup {
  get(id: NodeId): boolean | undefined
}

/**
 * The commit index that an empty set of voters reports. It is infinite, so that the other set of a joint configuration
 * decides alone.
 */
export const COMMITS_ALL: Index = Number.POSITIVE_INFINITY

/** An immutable set of voters that decides by simple majority. `voters` is sorted. */
export class MajorityConfig {
  readonly voters: readonly NodeId[]
  /**
   * The buffer in which `committedIndex` sorts the acknowledged indexes. It is reused, so that handling an
   * acknowledgment allocates no memory.
   */
  readonly #scratch: Float64Array

  constructor(voters: Iterable<NodeId> = []) {
    this.voters = [...new Set(voters)].sort((a, b) => a - b)
    this.#scratch = new Float64Array(this.voters.length)
  }

  get size(): number {
    return this.voters.length
  }

  has(id: NodeId): boolean {
    return this.voters.includes(id)
  }

  with(id: NodeId): MajorityConfig {
    return this.has(id) ? this : new MajorityConfig([...this.voters, id])
  }

  without(id: NodeId): MajorityConfig {
    return this.has(id) ? new MajorityConfig(this.voters.filter((voter) => voter !== id)) : this
  }

  /** Returns the highest index that a majority of the voters has acknowledged (Raft paper, section 5.3). */
  committedIndex(acked: AckedIndexer): Index {
    const voters = this.voters
    const count = voters.length
    if (count === 0) return COMMITS_ALL
    // Sort the acknowledged indexes by insertion sort, because there are only a few and they are usually almost sorted.
    const sorted = this.#scratch
    for (let i = 0; i < count; i++) {
      const index = acked.ackedIndex(voters[i]!) ?? 0
      let at = i
      while (at > 0 && sorted[at - 1]! > index) {
        sorted[at] = sorted[at - 1]!
        at--
      }
      sorted[at] = index
    }
    return sorted[count - (Math.floor(count / 2) + 1)]!
  }

  /**
   * Returns whether `votes` reach a majority of these voters. An empty set of voters always gives 'won', so that the
   * other set of a joint configuration decides alone.
   */
  voteResult(votes: VoteLookup): VoteResult {
    const count = this.voters.length
    if (count === 0) return 'won'
    let granted = 0
    let missing = 0
    for (let i = 0; i < count; i++) {
      const vote = votes.get(this.voters[i]!)
      if (vote === undefined) missing++
      else if (vote) granted++
    }
    const quorum = Math.floor(count / 2) + 1
    if (granted >= quorum) return 'won'
    return granted + missing >= quorum ? 'pending' : 'lost'
  }
}
