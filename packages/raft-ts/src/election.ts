import { fail } from './errors.ts'
import type { Raft } from './raft.ts'
import { appendAsLeader } from './replication.ts'
import { EMPTY_DATA, type EntryId, type Index, NONE, type VoteRequest, type VoteResponse } from './types.ts'

export type CampaignKind = 'preElection' | 'election' | 'transfer'

/** Starts an election, unless this node already leads or may not be elected at the moment. */
export function campaignIfAllowed(raft: Raft, kind: CampaignKind): void {
  if (raft.role === 'leader' || !raft.promotable) return
  // Start no election while a committed configuration change is not applied yet. The change may have removed this node,
  // or changed the set of voters.
  if (hasUnappliedConfChange(raft)) return
  if (!raft.config.mayCampaign()) return
  campaign(raft, kind)
}

export function campaign(raft: Raft, kind: CampaignKind): void {
  const asking = kind === 'preElection'
  if (asking) raft.becomePreCandidate()
  else raft.becomeCandidate()
  const term = asking ? raft.term + 1 : raft.term
  const index = raft.log.lastIndex()
  const logTerm = raft.log.lastTerm()
  const transfer = kind === 'transfer'
  const committed = commitToAnnounce(raft)
  for (const to of raft.tracker.config.voters.voters) {
    if (to === raft.id) {
      // The candidate sends its own vote to itself as a response, so that the vote is counted only after it is durable,
      // like every other vote.
      const type = asking ? 'preVoteResponse' : 'voteResponse'
      raft.messagesAfterAppend.push({ type, from: raft.id, to, term, reject: false })
    } else {
      const type = asking ? 'preVote' : 'vote'
      const proof = raft.config.eligibility.prove(to, term)
      const request = { type, from: raft.id, to, term, index, logTerm, transfer } as const
      raft.messages.push(proof === undefined ? request : { ...request, proof })
      // Send this candidate's commit position to the voter, in an unrequested vote refusal. The refusal carries the
      // term of the committed entry. That term already had a leader, so the refusal cannot harm a candidate that could
      // still win.
      if (committed !== undefined) {
        const rejection = { term: committed.term, reject: true, committed }
        raft.messages.push({ type: 'voteResponse', from: raft.id, to, ...rejection })
      }
    }
  }
}

function hasUnappliedConfChange(raft: Raft): boolean {
  const { log } = raft
  let at: Index = log.applied + 1
  while (at <= log.committed) {
    const page = log.slice(at, log.committed + 1, log.applyingSizeMax)
    if (typeof page === 'string') return fail(`committed entries from ${at} are ${page}`)
    for (let i = 0; i < page.length; i++) if (page[i]!.type !== 'normal') return true
    at += page.length
  }
  return false
}

/**
 * Makes this node the leader and appends an empty entry. Committing the empty entry also commits the entries that
 * earlier leaders have left (Raft paper, section 5.4.2).
 */
export function becomeLeader(raft: Raft): void {
  if (raft.role === 'follower') fail('a follower cannot become leader without an election')
  raft.reset(raft.term)
  raft.leader = raft.id
  raft.role = 'leader'
  const self = raft.tracker.get(raft.id) ?? fail('elected, but not a member')
  self.becomeReplicate()
  self.recentActive = true
  // The entries that are not applied yet may contain a configuration change. So the new leader accepts no configuration
  // change until its whole existing log is applied.
  const last = raft.log.lastIndex()
  raft.pendingConfIndex = last
  const noop = { index: last + 1, term: raft.term, type: 'normal', data: EMPTY_DATA } as const
  if (!appendAsLeader(raft, [noop])) fail('the empty entry of a new leader was refused')
}

/**
 * Decides on a vote or pre-vote request and queues the response. This node gives one vote per term (Raft paper, section
 * 5.2), and only to a candidate whose log is not behind its own (section 5.4.1).
 */
export function handleVoteRequest(raft: Raft, m: VoteRequest): void {
  const canVote =
    raft.vote === m.from ||
    (raft.vote === NONE && raft.leader === NONE) ||
    // A pre-vote for a later term may be granted even if this node has already voted, because a pre-vote is not
    // binding.
    (m.type === 'preVote' && m.term > raft.term)
  const granted = canVote && raft.log.isUpToDate(m.index, m.logTerm)
  const committed = commitToAnnounce(raft)
  raft.messagesAfterAppend.push({
    type: m.type === 'vote' ? 'voteResponse' : 'preVoteResponse',
    from: raft.id,
    to: m.from,
    // The response to a granted vote or pre-vote carries the requested term. A refusal carries this node's own term.
    term: granted ? m.term : raft.term,
    reject: !granted,
    ...(committed && { committed }),
  })
  if (granted && m.type === 'vote') {
    raft.electionElapsed = 0
    raft.vote = m.from
  }
}

/**
 * Returns the index and term of the last committed entry, which this node sends to other members during an election.
 * Returns undefined if `commitInVotes` is off or the entry has no known term.
 */
function commitToAnnounce({ config, log }: Raft): EntryId | undefined {
  const index = log.committed
  const term = log.term(index)
  return config.commitInVotes && typeof term === 'number' && term > 0 ? { index, term } : undefined
}

/**
 * Advances this node's commit index to the committed entry that a vote response reports, if this log has that entry.
 * The term of the response does not matter, because a committed entry stays committed.
 */
export function learnCommit(raft: Raft, { committed }: VoteResponse): void {
  if (raft.role === 'leader' || committed === undefined) return
  if (!raft.log.maybeCommit(committed.index, committed.term)) return
  // A candidate gives up its election if the newly committed entries include a configuration change, because the
  // candidate may have asked an outdated set of voters.
  if (raft.role !== 'follower' && hasUnappliedConfChange(raft)) raft.becomeFollower(raft.term, NONE)
}

/**
 * Returns true if `checkQuorum` is on and this node has received a message from its leader within the minimum election
 * timeout. The node then ignores vote requests (Raft paper, end of section 6), except those that belong to a leadership
 * transfer.
 */
export function inLease(raft: Raft): boolean {
  return raft.config.checkQuorum && raft.leader !== NONE && raft.electionElapsed < raft.config.electionTick
}

/**
 * Returns true if the application accepts the candidate's proof that it may lead. If not, queues a refusal that
 * describes the required proof. The refused request changes no state of this node, not even the term, so a member that
 * may not lead cannot disturb the leader.
 */
export function isEligible(raft: Raft, m: VoteRequest): boolean {
  const demand = raft.config.eligibility.judge(m)
  if (demand === undefined) return true
  const isPreVote = m.type === 'preVote'
  raft.messages.push({
    type: isPreVote ? 'preVoteResponse' : 'voteResponse',
    from: raft.id,
    to: m.from,
    // The refusal must carry at least the candidate's current term, because the candidate ignores messages of earlier
    // terms. Naming that term is safe, because a refusal promises nothing.
    term: isPreVote ? Math.max(raft.term, m.term - 1) : m.term,
    reject: true,
    demand,
  })
  return false
}
