import { asV2, decodeConfChange, type HardState, type NodeId, type Storage } from '@tranca/raft-ts'
import { promotedStart } from '../replica/changes.ts'

/** The list of voting members after the log entry at `index` was applied. */
export interface Electorate {
  readonly index: number
  readonly voters: readonly NodeId[]
}

/**
 * Returns the lists of voters that a starting node finds on its disk: the last list that is known to be committed, and
 * the later lists in its log, which may or may not become committed.
 * The checkpoint's list alone is not enough. If the last checkpoint was damaged or never written, an older one is used,
 * and its voters may have been removed.
 */
export function storedElectorates(
  log: Pick<Storage, 'entries' | 'lastIndex'> & { readonly hardState: HardState },
  checkpoint: Electorate,
): Electorate[] {
  const electorates = [checkpoint]
  const [from, to] = [checkpoint.index + 1, log.lastIndex() + 1]
  const entries = from < to ? log.entries(from, to, Number.POSITIVE_INFINITY) : []
  if (typeof entries === 'string') return electorates
  for (const entry of entries) {
    if (entry.type === 'normal') continue
    const voters = new Set(electorates.at(-1)!.voters)
    for (const { type, nodeId } of asV2(decodeConfChange(entry)).changes) {
      if (type === 'addNode') voters.add(nodeId)
      else voters.delete(nodeId)
    }
    if (entry.index <= log.hardState.commit) electorates.length = 0
    electorates.push({ index: entry.index, voters: [...voters] })
  }
  return electorates
}

/**
 * Returns the start count (the number of process starts) that member `id` had at its last promotion to voter in the
 * log, or 0 if the log has no promotion. A member may trust its own promotion even if the entry is uncommitted, because
 * the leader first checked that the member has every entry that it ever acknowledged.
 */
export function storedPromotion(
  log: Pick<Storage, 'entries' | 'firstIndex' | 'lastIndex'>,
  id: NodeId,
  lastIndex = log.lastIndex(),
): number {
  const [from, to] = [log.firstIndex(), Math.min(lastIndex, log.lastIndex()) + 1]
  const entries = from < to ? log.entries(from, to, Number.POSITIVE_INFINITY) : []
  if (typeof entries === 'string') return 0
  const starts = entries.map((entry) =>
    entry.type === 'normal' ? 0 : (promotedStart(decodeConfChange(entry), id) ?? 0),
  )
  return Math.max(0, ...starts)
}
