import { asV2 } from './confchange/change.ts'
import { changeConfig } from './confchange/changer.ts'
import { decodeConfChange } from './confchange/codec.ts'
import { fail } from './errors.ts'
import type { Raft } from './raft.ts'
import { appendAsLeader, broadcastAppend } from './replication.ts'
import {
  draftEntry,
  EMPTY_DATA,
  type Entry,
  type EntryDraft,
  NONE,
  type NodeId,
  OK,
  type Result,
  refuse,
} from './types.ts'

/**
 * Handles entries that were proposed at this node: a leader appends them, and a follower forwards them to the leader.
 * Either all are accepted or none. The log takes ownership of the `drafts` objects.
 */
export function propose(raft: Raft, drafts: readonly EntryDraft[]): Result {
  if (drafts.length === 0) fail('an empty proposal')
  return raft.role === 'leader' ? proposeAsLeader(raft, drafts) : forward(raft, raft.id, drafts)
}

/**
 * Handles proposed entries that arrived in a message. A leader copies the entries before it sets their index and term,
 * because other code may hold the same objects.
 */
export function proposeForwarded(raft: Raft, from: NodeId, entries: readonly Entry[]): Result {
  if (entries.length === 0) fail('an empty proposal')
  if (raft.role !== 'leader') return forward(raft, from, entries)
  return proposeAsLeader(
    raft,
    entries.map((entry) => draftEntry(entry.type, entry.data)),
  )
}

/**
 * Forwards a proposal from this follower to the leader, or returns a refusal. `from` is the member that first made the
 * proposal, and stays the same when the proposal is forwarded.
 */
function forward(raft: Raft, from: NodeId, entries: readonly Entry[]): Result {
  if (raft.role !== 'follower' || raft.leader === NONE) return refuse('noLeader')
  if (raft.config.disableProposalForwarding) return refuse('notLeader')
  raft.messages.push({ type: 'propose', from, to: raft.leader, term: 0, entries })
  return OK
}

function proposeAsLeader(raft: Raft, drafts: readonly EntryDraft[]): Result {
  // A removed member may still be the leader until all members have applied its removal, but it must not append
  // entries.
  if (raft.tracker.get(raft.id) === undefined) return refuse('notMember')
  if (raft.transferee !== NONE) return refuse('transferring')

  const first = raft.log.lastIndex() + 1
  for (let i = 0; i < drafts.length; i++) {
    const draft = drafts[i]!
    draft.index = first + i
    draft.term = raft.term
    if (draft.type === 'normal') continue
    if (mayChange(raft, draft)) {
      raft.pendingConfIndex = draft.index
    } else {
      // Turn the refused configuration change into an empty normal entry. The entry keeps its index, so that the
      // proposer sees it commit without an effect.
      draft.type = 'normal'
      draft.data = EMPTY_DATA
    }
  }
  if (!appendAsLeader(raft, drafts)) return refuse('tooLarge')
  broadcastAppend(raft)
  return OK
}

/**
 * Returns true if the leader may append this configuration change. At most one change may be in progress. In a joint
 * configuration, the only allowed change is to leave it. A change that no member could apply, such as the removal of
 * the last voter, is refused.
 */
function mayChange(raft: Raft, draft: EntryDraft): boolean {
  const change = asV2(decodeConfChange(draft))
  if (raft.config.disableConfChangeValidation) return true
  const pending = raft.pendingConfIndex > raft.log.applied
  const fits = raft.tracker.config.voters.isJoint === (change.changes.length === 0)
  return !pending && fits && changeConfig(raft.tracker, raft.log.lastIndex(), change).ok
}
