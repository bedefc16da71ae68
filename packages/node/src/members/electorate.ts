import { asV2, decodeConfChange, type HardState, type NodeId, type Storage } from '@tranca/raft-ts'
import { promotedStart } from '../replica/changes.ts'

/** The voters after the entry at `index` was applied. */
export interface Electorate {
  readonly index: number
  readonly voters: readonly NodeId[]
}

/**
 * The lists of voters that a starting node knows: the last one that it knows to be committed, and the later
 * ones in its log. Only the future of the log can show whether the later ones are valid. A checkpoint alone
 * is not enough: if the last one was damaged or never written, an older one remains, and its voters may be
 * gone.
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
 * Which start of `id` the log promotes to a voter last; 0: none. Whether that entry is committed does not matter to the
 * member itself: the leader that wrote it had seen that the member has all it ever acknowledged.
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
