import { restoreConfig } from './confchange/restore.ts'
import type { Raft } from './raft.ts'
import { type Append, type ConfState, type Message, NONE } from './types.ts'

/**
 * Returns the reason why no member that follows the protocol can have sent the message, or undefined if the message can
 * be valid. `step` does not validate messages. So a caller must pass each message from the network to this function
 * first, and drop a message that contradicts itself or this node's state. The function changes no state.
 */
export function contradiction(raft: Raft, m: Message): string | undefined {
  // The Raft core skips its term checks for a message of term 0, as for a node's message to itself. From another
  // member, term 0 is valid only in a refused pre-vote, sent by a member that has never seen a term.
  if (m.term === 0) return m.type === 'preVoteResponse' && m.reject ? undefined : 'a message without a term'
  if ('committed' in m && m.committed && m.committed.term > m.term)
    return `an entry of term ${m.committed.term} is committed in term ${m.term}`
  // A message from an earlier term needs no further checks, because `step` ignores the rest of its content.
  if (m.term < raft.term) return undefined
  switch (m.type) {
    case 'append':
      return leaderContradiction(raft, m) ?? entriesContradiction(m)
    case 'heartbeat': {
      const last = raft.log.lastIndex()
      const beyond =
        m.commit > last ? `a heartbeat commits ${m.commit}, but this log ends at ${last}` : undefined
      return leaderContradiction(raft, m) ?? beyond
    }
    case 'snapshot':
      if (m.snapshot.term > m.term)
        return `a snapshot of term ${m.snapshot.term} from a leader of term ${m.term}`
      return (
        leaderContradiction(raft, m) ?? membersContradiction(raft, m.snapshot.index, m.snapshot.confState)
      )
    case 'timeoutNow':
      return leaderContradiction(raft, m)
    case 'appendResponse':
      if (m.term > raft.term || raft.role !== 'leader' || m.reject) return undefined
      return m.index > raft.log.lastIndex()
        ? `entry ${m.index} is acknowledged, but this leader's log ends at ${raft.log.lastIndex()}`
        : undefined
    case 'vote':
    case 'preVote':
      return m.logTerm > m.term ? `a log of term ${m.logTerm} in term ${m.term}` : undefined
    default:
      return undefined
  }
}

/**
 * Returns an error text if the sender acts as the leader of a term for which this node has recorded another leader.
 * Returns undefined otherwise.
 */
function leaderContradiction(raft: Raft, { from, term }: Message): string | undefined {
  if (term > raft.term || raft.leader === NONE || raft.leader === from) return undefined
  return `${from} leads in term ${term}, but ${raft.leader} does`
}

/**
 * Returns an error text if the terms of the entries in an append message decrease, or exceed the term of the sending
 * leader. Returns undefined otherwise.
 */
function entriesContradiction({ entries, logTerm, term }: Append): string | undefined {
  let before = logTerm
  for (const entry of entries) {
    if (entry.term < before) return `entry ${entry.index} of term ${entry.term} after one of term ${before}`
    before = entry.term
  }
  return before > term ? `an entry of term ${before} from a leader of term ${term}` : undefined
}

function membersContradiction(raft: Raft, index: number, confState: ConfState): string | undefined {
  if (confState.voters.length === 0) return 'a snapshot without voters'
  try {
    restoreConfig(raft.newTracker(), index, confState)
    return undefined
  } catch (error) {
    return `a snapshot whose members contradict each other: ${(error as Error).message}`
  }
}
