import { entriesApplied, snapshotApplied } from './apply.ts'
import { stepCandidate } from './candidate.ts'
import { campaignIfAllowed, handleVoteRequest, inLease, isEligible, learnCommit } from './election.ts'
import { acknowledgeAppend, stepFollower } from './follower.ts'
import { stepLeader, tickLeader } from './leader.ts'
import { proposeForwarded } from './proposal.ts'
import type { Raft } from './raft.ts'
import { handleReadIndex } from './reads.ts'
import { type Message, NONE, OK, type Result } from './types.ts'

/**
 * Processes one incoming Raft message. First compares the message's term with this node's term (Raft paper, section
 * 5.1), and then dispatches by message type and role.
 */
export function step(raft: Raft, m: Message): Result {
  if (m.type === 'voteResponse' || m.type === 'preVoteResponse') learnCommit(raft, m)
  if (m.term > raft.term) {
    if (!handleHigherTerm(raft, m)) return OK
  } else if (m.term < raft.term && m.term !== 0) {
    handleLowerTerm(raft, m)
    return OK
  } else if ((m.type === 'vote' || m.type === 'preVote') && !isEligible(raft, m)) {
    return OK
  }
  switch (m.type) {
    case 'vote':
    case 'preVote':
      handleVoteRequest(raft, m)
      return OK
    case 'propose':
      return proposeForwarded(raft, m.from, m.entries)
    case 'readIndex':
      return handleReadIndex(raft, m)
    case 'storageAppendResponse':
      if (m.index !== 0) raft.log.unstable.stableTo(m.index, m.logTerm)
      if (m.snapshot !== undefined) snapshotApplied(raft, m.snapshot)
      return OK
    case 'storageApplyResponse':
      entriesApplied(raft, m.entries)
      return OK
    default:
      stepByRole(raft, m)
      return OK
  }
}

function stepByRole(raft: Raft, m: Message): void {
  switch (raft.role) {
    case 'leader':
      stepLeader(raft, m)
      return
    case 'follower':
      stepFollower(raft, m)
      return
    case 'candidate':
    case 'preCandidate':
      stepCandidate(raft, m)
      return
    default:
      raft.role satisfies never
  }
}

/**
 * Handles a message whose term is higher than this node's term; in most cases the node becomes a follower in that term.
 * Returns false if the message must be ignored.
 */
function handleHigherTerm(raft: Raft, m: Message): boolean {
  switch (m.type) {
    case 'vote':
      if ((!m.transfer && inLease(raft)) || !isEligible(raft, m)) return false
      raft.becomeFollower(m.term, NONE)
      return true
    case 'preVote':
      // A pre-vote request names a future term that has not started, so this node keeps its own term.
      return (m.transfer || !inLease(raft)) && isEligible(raft, m)
    case 'preVoteResponse':
      // A granted pre-vote carries the term that this node would start, and the node enters that term only with a
      // quorum of pre-votes. A refusal carries the voter's real, higher term, so the node becomes a follower in that
      // term.
      if (m.reject) raft.becomeFollower(m.term, NONE)
      return true
    case 'append':
    case 'heartbeat':
    case 'snapshot':
      raft.becomeFollower(m.term, m.from)
      return true
    default:
      raft.becomeFollower(m.term, NONE)
      return true
  }
}

function handleLowerTerm(raft: Raft, m: Message): void {
  switch (m.type) {
    case 'append':
    case 'heartbeat':
      // Respond to a leader of an earlier term, so that it learns the current term and steps down. Without
      // `checkQuorum` and `preVote`, this node's vote requests would have that effect. With these options, the old
      // leader might never learn the term, because it ignores the vote requests or refuses the pre-votes.
      if (raft.config.checkQuorum || raft.config.preVote) acknowledgeAppend(raft, m.from, 0)
      return
    case 'preVote':
      // Refuse a pre-vote request of an earlier term explicitly, so that the outdated candidate does not wait for a
      // response that never arrives.
      raft.messagesAfterAppend.push({
        type: 'preVoteResponse',
        from: raft.id,
        to: m.from,
        term: raft.term,
        reject: true,
      })
      return
    case 'storageAppendResponse':
      // Ignore the entries in a storage acknowledgment of an earlier term. Since then, they may have been replaced, and
      // even restored, by writes that are not durable yet (the ABA problem). The acknowledgment of a snapshot stays
      // valid.
      if (m.snapshot !== undefined) snapshotApplied(raft, m.snapshot)
      return
    default:
  }
}

/**
 * Handles one tick of the caller's clock: runs the leader's timers, or starts an election when the election timeout has
 * passed.
 */
export function tick(raft: Raft): void {
  if (raft.role === 'leader') {
    tickLeader(raft)
    return
  }
  raft.electionElapsed++
  if (raft.promotable && raft.electionElapsed >= raft.randomizedElectionTimeout) {
    raft.electionElapsed = 0
    startElection(raft)
    // If this node was not allowed to start an election, it still forgets its unresponsive leader. Other candidates
    // need its vote, and must not have to wait for another election timeout.
    if (raft.role === 'follower') raft.leader = NONE
  }
}

/** Starts an election, with a pre-vote first if `preVote` is configured. */
export function startElection(raft: Raft): void {
  campaignIfAllowed(raft, raft.config.preVote ? 'preElection' : 'election')
}
