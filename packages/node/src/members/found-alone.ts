import { featureLevel } from '@tranca/protocol'
import { restoreDirectory, systemDisk } from '@tranca/storage'
import type { Config } from '../config/schema.ts'
import { foundingRows } from './founding.ts'

/**
 * Writes the directory of a new cluster in which only this member votes, so it serves without waiting for the others.
 * They are learners: each starts with a repaired directory, and gets its vote when it has caught up.
 */
export async function foundAlone({ cluster, data, id, members, storage }: Config): Promise<void> {
  const { ledger, meta } = foundingRows(members, { answer: () => {}, event: () => {} })
  // The leader would raise it only after it has heard all members.
  ledger.applyDuty({ op: 'level.raised', level: featureLevel })
  const learners = meta.confState.voters.filter((each) => each !== id)
  await restoreDirectory({
    directory: data,
    clusterId: cluster,
    nodeId: String(id),
    disk: systemDisk(),
    limits: { segmentSize: storage.segmentSize },
    rows: [...ledger.rows()],
    meta: { ...meta, confState: { ...meta.confState, voters: [id], learners } },
  })
}
