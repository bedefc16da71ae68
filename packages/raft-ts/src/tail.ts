// A voter that does not want to lead can give a candidate the entries that it lacks, and then vote for it.
//
// This is safe because the candidate's log only grows, to a prefix of a log that a leader has written (section 5.3).
// Nothing is acknowledged, so no entry is committed by it.
import type { Raft } from './raft.ts'
import { type Append, NONE, type VoteRequest } from './types.ts'

/** The entries after the end of the candidate's log, as many as fit into one message. */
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

/** Only a pre-candidate takes them, in its own term, and only at the very end of its log. */
export function takeTail(raft: Raft, m: Append): boolean {
  const { log } = raft
  if (raft.role !== 'preCandidate' || m.term !== raft.term || m.entries.length === 0) return false
  if (m.index !== log.lastIndex() || m.logTerm !== log.lastTerm()) return false
  // The entries may change who votes.
  raft.becomeFollower(raft.term, NONE)
  log.maybeAppend(m.index, m.logTerm, m.entries, m.commit)
  return true
}
