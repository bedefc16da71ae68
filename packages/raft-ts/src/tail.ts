// The functions in this file let a voter that does not want to lead send a candidate the entries that the candidate
// lacks. The voter can then vote for the candidate.
//
// This is safe because the candidate's log only grows, and stays a prefix of a log that a leader has written (Raft
// paper, section 5.3). The candidate does not acknowledge the entries, so its copy does not count toward committing
// them.
import type { Raft } from './raft.ts'
import { type Append, NONE, type VoteRequest } from './types.ts'

/**
 * Returns an append message with this node's entries after the end of the candidate's log, as many as fit into one
 * message. Returns undefined if this node's log does not extend the candidate's log.
 */
export function tailFor(raft: Raft, { from: to, index, logTerm }: VoteRequest): Append | undefined {
  const { log } = raft
  if (!log.matches(index, logTerm)) return undefined
  const entries = log.entriesFrom(index + 1, raft.config.maxSizePerMsg)
  if (typeof entries === 'string' || entries.length === 0) return undefined
  return {
    type: 'append',
    from: raft.id,
    to,
    term: raft.term,
    index,
    logTerm,
    entries,
    commit: log.committed,
  }
}

/**
 * Appends the missing entries that a voter has sent, and returns true on success. They are accepted only by a
 * pre-candidate, in its current term, and only if they directly follow its last entry.
 */
export function takeTail(raft: Raft, m: Append): boolean {
  const { log } = raft
  if (raft.role !== 'preCandidate' || m.term !== raft.term || m.entries.length === 0) return false
  if (m.index !== log.lastIndex() || m.logTerm !== log.lastTerm()) return false
  // Abandon the running pre-vote, because the received entries may change the set of voters.
  raft.becomeFollower(raft.term, NONE)
  log.maybeAppend(m.index, m.logTerm, m.entries, m.commit)
  return true
}
