import { becomeLeader, campaign } from './election.ts'
import { handleAppend, handleHeartbeat, handleSnapshot } from './follower.ts'
import type { Raft } from './raft.ts'
import { broadcastAppend } from './replication.ts'
import { type Message, NONE, type VoteResponse } from './types.ts'

/**
 * Handles a message of the current term while this node is a candidate or a pre-candidate (Raft paper, section 5.2).
 */
export function stepCandidate(raft: Raft, m: Message): void {
  switch (m.type) {
    case 'append':
      raft.becomeFollower(m.term, m.from)
      handleAppend(raft, m)
      return
    case 'heartbeat':
      raft.becomeFollower(m.term, m.from)
      handleHeartbeat(raft, m)
      return
    case 'snapshot':
      raft.becomeFollower(m.term, m.from)
      handleSnapshot(raft, m)
      return
    case 'preVoteResponse':
      if (raft.role === 'preCandidate') countVote(raft, m)
      return
    case 'voteResponse':
      if (raft.role === 'candidate') countVote(raft, m)
      return
    default:
  }
}

function countVote(raft: Raft, m: VoteResponse): void {
  if (m.demand !== undefined) raft.config.eligibility.refused(m.from, m.demand)
  raft.tracker.recordVote(m.from, !m.reject)
  const result = raft.tracker.voteResult()
  if (result === 'pending') return
  if (result === 'lost' || !raft.config.mayCampaign()) {
    // Give up the election: this node has lost the vote, or the application has vetoed the candidacy (`mayCampaign`).
    // The veto is checked again because it may have begun during the pre-vote.
    raft.becomeFollower(raft.term, NONE)
  } else if (raft.role === 'candidate') {
    becomeLeader(raft)
    broadcastAppend(raft)
  } else {
    campaign(raft, 'election')
  }
}
