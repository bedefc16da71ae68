import { featureLevel } from '@tranca/protocol'
import { restoreDirectory, systemDisk } from '@tranca/storage'
import type { Config } from '../config/schema.ts'
import { foundingRows } from './founding.ts'

/**
 * Creates the data directory of a new cluster in which only this member is a voter, so that it serves without waiting
 * for the others. The other members are learners: each starts with an empty directory that is marked as repaired, and
 * becomes a voter when it has caught up.
 */
export async function foundAlone({ cluster, data, id, members, storage }: Config): Promise<void> {
  const { ledger, meta } = foundingRows(members, { answer: () => {}, event: () => {} })
  // Set the feature level now, because the leader would raise the level only after all members have reported their
  // versions.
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
