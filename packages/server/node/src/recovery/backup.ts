import type { Ledger } from '@tranca/ledger'
import { type BackupHead, backupBytes, type Entry, type NodeStorage } from '@tranca/storage'
import type { Config } from '../config/schema.ts'
import type { Clock } from '../environment/clock.ts'
import { NodeError } from '../errors.ts'
import type { Replica } from '../replica/replica.ts'
import { VERSION } from '../version.ts'

export interface BackupSources {
  readonly config: Pick<Config, 'cluster' | 'id'>
  readonly name: string
  readonly storage: NodeStorage
  readonly clock: Clock
  replica(): Replica | undefined
  ledger(): Ledger
}

export interface OpenBackup {
  readonly head: BackupHead
  readonly bytes: AsyncGenerator<Buffer>
  /** Closes the backup. The caller must call this, because an open backup keeps old ledger rows on the disk. */
  close(): Promise<void>
}

/**
 * The maximum number of attempts to open a backup. An attempt fails if a new checkpoint is written at that moment, and
 * the log entries that the backup needs are deleted.
 */
const triesMax = 5

/**
 * Opens a backup of everything that this member has applied: its last checkpoint, and the log entries after that
 * checkpoint.
 *
 * @throws NodeError NOTHING_APPLIED if the member has no data yet
 */
export async function openBackup(sources: BackupSources): Promise<OpenBackup> {
  const { config, name, storage, clock } = sources
  for (let tries = 1; ; tries++) {
    const replica = sources.replica()
    const snapshot = await storage.openSnapshot()
    const { meta } = snapshot
    if (!replica || meta.index === 0) {
      await snapshot.close()
      throw new NodeError('NOTHING_APPLIED', `member '${name}' has no data to save yet`)
    }
    // End the backup at the last entry that is both applied and in this member's log. A leader may apply an entry that
    // two other members have stored before its own log has that entry.
    const last = Math.max(meta.index, Math.min(replica.applied, storage.log.lastIndex()))
    const entries = entriesOf(storage, meta.index, last)
    if (entries === undefined) {
      await snapshot.close()
      if (tries === triesMax)
        throw new NodeError('STORAGE_FAILED', 'the log is cut faster than it can be saved')
      continue
    }
    const head: BackupHead = {
      clusterId: config.cluster,
      incarnation: sources.ledger().incarnation,
      nodeId: String(config.id),
      nodeName: name,
      software: VERSION,
      takenMs: clock.wallMs(),
      checkpoint: meta,
      index: last,
      term: entries.at(-1)?.term ?? meta.term,
    }
    return { head, bytes: backupBytes(head, snapshot, entries), close: () => snapshot.close() }
  }
}

/**
 * Returns the log entries after index `from`, up to and including index `to`. Returns undefined if the log has already
 * dropped some of them.
 */
function entriesOf({ log }: NodeStorage, from: number, to: number): readonly Entry[] | undefined {
  if (to === from) return []
  const entries = log.entries(from + 1, to + 1, Number.POSITIVE_INFINITY)
  return typeof entries === 'string' ? undefined : [...entries]
}
