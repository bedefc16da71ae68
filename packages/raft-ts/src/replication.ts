import { fail } from './errors.ts'
import type { Raft } from './raft.ts'
import { payloadSize } from './size.ts'
import type { Progress } from './tracker/progress.ts'
import { type Entry, type Index, NONE, type NodeId } from './types.ts'

/**
 * Sends member `to` the next entries that it needs. If it needs none, sends an empty append, which carries the commit
 * index.
 */
export function sendAppend(raft: Raft, to: NodeId): void {
  maybeSendAppend(raft, to, true)
}

/**
 * Sends at most one message to member `to`: the next entries, a snapshot if those entries are compacted, or an empty
 * append if `evenEmpty` is set. Returns false if nothing was sent.
 */
export function maybeSendAppend(raft: Raft, to: NodeId, evenEmpty: boolean): boolean {
  const progress = raft.tracker.get(to) ?? fail(`append to ${to}, who is no member`)
  if (progress.isPaused) return false
  const { log } = raft
  const index = progress.next - 1
  const logTerm = log.term(index)
  if (typeof logTerm !== 'number') return maybeSendSnapshot(raft, to, progress)

  // While the follower's in-flight window is full, only empty appends are sent. They carry the commit index, and their
  // responses restart replication if messages were lost.
  const throttled = progress.state === 'replicate' && progress.inflights.full
  const entries = throttled ? [] : log.entriesFrom(progress.next, raft.config.maxSizePerMsg)
  if (typeof entries === 'string') return maybeSendSnapshot(raft, to, progress)
  if (entries.length === 0 && !evenEmpty) return false

  const commit = log.committed
  raft.messages.push({ type: 'append', from: raft.id, to, term: raft.term, index, logTerm, entries, commit })
  progress.sentEntries(entries.length, payloadSize(entries))
  progress.sentCommit = commit
  return true
}

function maybeSendSnapshot(raft: Raft, to: NodeId, progress: Progress): boolean {
  // Send no snapshot to a member that has not responded recently. The member would probably not receive it, and
  // snapshots are expensive.
  if (!progress.recentActive) return false
  const snapshot = raft.log.snapshot()
  if (snapshot === 'temporarilyUnavailable') return false
  if (snapshot.index === 0) fail(`${to} needs a snapshot, but there is none`)
  progress.becomeSnapshot(snapshot.index)
  raft.messages.push({ type: 'snapshot', from: raft.id, to, term: raft.term, snapshot })
  return true
}

export function broadcastAppend(raft: Raft): void {
  const { ids } = raft.tracker
  for (let i = 0; i < ids.length; i++) {
    if (ids[i] !== raft.id) sendAppend(raft, ids[i]!)
  }
}

export function probeAgain(raft: Raft): void {
  for (const id of raft.tracker.ids) {
    const progress = raft.tracker.get(id)!
    if (progress.state !== 'probe') continue
    progress.flowPaused = false
    sendAppend(raft, id)
  }
}

/**
 * Sends an append, usually empty, to each member that was not yet informed that the entries up to `index` are
 * committed.
 */
export function tellCommit(raft: Raft, index: Index): void {
  for (const id of raft.tracker.ids) {
    if (id !== raft.id && raft.tracker.get(id)!.canBumpCommit(index)) sendAppend(raft, id)
  }
}

/**
 * Sends a heartbeat to all other members. The heartbeat names the newest waiting read, so that a lost confirmation of
 * that read is requested again.
 */
export function broadcastHeartbeat(raft: Raft): void {
  broadcastHeartbeatFor(raft, raft.reads.lastContext)
}

export function broadcastHeartbeatFor(raft: Raft, context: string): void {
  const { ids } = raft.tracker
  for (let i = 0; i < ids.length; i++) {
    if (ids[i] !== raft.id) sendHeartbeat(raft, ids[i]!, context)
  }
}

function sendHeartbeat(raft: Raft, to: NodeId, context: string): void {
  const progress = raft.tracker.get(to)!
  // Limit the commit index in the heartbeat to the follower's `match`. After `match`, the follower's log may differ
  // from the leader's, and the follower must not commit entries that it does not have.
  const commit = Math.min(progress.match, raft.log.committed)
  raft.messages.push({ type: 'heartbeat', from: raft.id, to, term: raft.term, commit, context })
  progress.sentCommit = commit
}

/**
 * Advances the commit index to the last entry that a quorum has stored, if that entry is of the current term. Returns
 * true if the commit index moved.
 */
export function maybeCommit(raft: Raft): boolean {
  return raft.log.maybeCommit(raft.tracker.committed(), raft.term)
}

/**
 * Returns true if an entry of the current term is committed. Until then, a new leader's commit index may be out of date
 * (Raft dissertation, section 6.4).
 */
export function hasCommittedInTerm(raft: Raft): boolean {
  return raft.log.term(raft.log.committed) === raft.term
}

/**
 * Appends entries to the leader's log; their index and term must already be set. Like any other member, the leader
 * acknowledges the entries to itself only after they are durable. Returns false if the entries would exceed
 * `maxUncommittedEntriesSize`.
 */
export function appendAsLeader(raft: Raft, entries: readonly Entry[]): boolean {
  if (!growUncommitted(raft, entries)) return false
  const index = raft.log.append(entries)
  raft.messagesAfterAppend.push({
    type: 'appendResponse',
    from: raft.id,
    to: raft.id,
    term: raft.term,
    index,
    reject: false,
    rejectHint: 0,
    logTerm: 0,
  })
  return true
}

/**
 * Adds the payload of `entries` to the uncommitted size, or returns false if that would exceed
 * `maxUncommittedEntriesSize`. A batch of any size is accepted while nothing is uncommitted, so that a large batch is
 * not refused forever. Entries without data are always accepted.
 */
function growUncommitted(raft: Raft, entries: readonly Entry[]): boolean {
  const size = payloadSize(entries)
  const { uncommittedSize } = raft
  if (uncommittedSize > 0 && size > 0 && uncommittedSize + size > raft.config.maxUncommittedEntriesSize)
    return false
  raft.uncommittedSize = uncommittedSize + size
  return true
}

export function shrinkUncommitted(raft: Raft, entries: readonly Entry[]): void {
  // Do not let the uncommitted size fall below 0. The applied entries may come from earlier leaders, and those were
  // never added to the size.
  raft.uncommittedSize = Math.max(0, raft.uncommittedSize - payloadSize(entries))
}

export function sendTimeoutNow(raft: Raft, to: NodeId): void {
  raft.messages.push({ type: 'timeoutNow', from: raft.id, to, term: raft.term })
}

export function abortTransfer(raft: Raft): void {
  raft.transferee = NONE
}
