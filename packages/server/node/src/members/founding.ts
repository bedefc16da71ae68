import { type Change, Ledger, type Sink } from '@tranca/ledger'
import type { ConfState } from '@tranca/raft-ts'

/**
 * Builds the first state of a new cluster, at index 1 and term 1. The state is equal on all founding members, because
 * it depends only on the configuration. A member that joins later starts from a snapshot, and never builds this state
 * itself.
 */
export function foundingRows(
  members: readonly { id: number; name: string; peer: string; client: string }[],
  sink: Sink,
): {
  ledger: Ledger
  changes: readonly Change[]
  meta: { index: number; term: number; confState: ConfState }
} {
  const sorted = [...members].sort((a, b) => a.id - b.id)
  const draft = new Ledger({ sink })
  draft.begin({ index: 1, term: 1, timeMs: 0, wallMs: 0 })
  for (const { id, name, peer, client } of sorted)
    draft.applyDuty({ op: 'member.set', id, name, peer, client })
  // Leave out the lines of the history (table `j`). The founding has no time, so they would be dated 1970.
  const changes = draft.takeChanges().filter(({ key }) => !key.startsWith('j/'))
  const confState: ConfState = {
    voters: sorted.map((member) => member.id),
    votersOutgoing: [],
    learners: [],
    learnersNext: [],
    autoLeave: false,
  }
  return { ledger: Ledger.restore(changes, { sink }), changes, meta: { index: 1, term: 1, confState } }
}
