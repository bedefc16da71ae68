import { propose } from './proposal.ts'
import type { Raft } from './raft.ts'
import { shrinkUncommitted } from './replication.ts'
import { entriesSize } from './size.ts'
import { draftEntry, EMPTY_DATA, type Entry, type Index, type Snapshot } from './types.ts'

/**
 * Records that the application has applied `entries`, and subtracts their bytes from the size of the uncommitted
 * proposals.
 */
export function entriesApplied(raft: Raft, entries: readonly Entry[]): void {
  const last = entries.at(-1)
  if (last === undefined) return
  appliedTo(raft, last.index, entriesSize(entries))
  shrinkUncommitted(raft, entries)
}

/** Records that the snapshot is durable, and advances the applied index to the index of the snapshot. */
export function snapshotApplied(raft: Raft, snapshot: Snapshot): void {
  raft.log.unstable.stableSnapshotTo(snapshot.index)
  appliedTo(raft, snapshot.index, 0)
}

function appliedTo(raft: Raft, index: Index, size: number): void {
  const applied = Math.max(index, raft.log.applied)
  raft.log.appliedTo(applied, size)
  if (raft.role !== 'leader' || !raft.tracker.config.autoLeave || applied < raft.pendingConfIndex) return
  // The leader has applied the joint configuration, so propose the empty change that leaves that configuration. A
  // refused proposal (for example during a leadership transfer) does no harm: the proposal is repeated after the next
  // applied entry, or by the next leader.
  propose(raft, [draftEntry('confChangeV2', EMPTY_DATA)])
}
