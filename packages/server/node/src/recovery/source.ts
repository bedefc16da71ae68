import { stat } from 'node:fs/promises'
import { type LastNumber, Ledger, lastNumbers, type MemberRow, type RowEntry } from '@tranca/ledger'
import type { LicenseKey } from '@tranca/license-key'
import { featureLevel } from '@tranca/protocol'
import type { Entry } from '@tranca/raft-ts'
import {
  type LedgerMeta,
  type LogPoint,
  readBackup,
  readDirectory,
  type Stores,
  sumAfter,
  systemDisk,
} from '@tranca/storage'
import { convertEntry } from '../environment/convert-entry.ts'
import { NodeError } from '../errors.ts'
import { batchTime } from '../replica/batch.ts'
import { convert } from '../replica/conversion.ts'
import { replay } from '../replica/entry-reader.ts'
import { say } from '../texts/errors.ts'

/**
 * A source for a restore: the state in a backup, or in the data directory of a stopped member, with all its log entries
 * applied.
 */
export interface Source {
  readonly path: string
  readonly kind: 'backup' | 'directory'
  readonly cluster: string
  readonly node: string
  /**
   * The id of the cluster's incarnation (its life between two restores). It is '' for a cluster that was founded but
   * never had a leader.
   */
  readonly incarnation: string
  /**
   * The id of a later incarnation (the cluster after a restore) that the member has been in contact with. Only a data
   * directory can have it, not a backup.
   */
  readonly supersededBy?: string
  /** The index of the last log entry in the backup or data directory. `term` is the term of that entry. */
  readonly index: number
  readonly term: number
  /**
   * The highest log index that the backup or data directory records as committed. Later entries may also have been
   * acknowledged, by members that are now lost.
   */
  readonly committed: number
  /** The leader's wall-clock time in the last log entry that carries one. It is 0 if no entry does. */
  readonly wallMs: number
  /** The metadata of the last checkpoint, including the number of rows and their hash. */
  readonly checkpoint: LedgerMeta
  readonly members: readonly MemberRow[]
  readonly numbers: readonly LastNumber[]
  readonly sessions: number
  /** The serial number of the installed license key, or 0 if none is installed. */
  readonly keySerial: number
  /**
   * The serial numbers of the hardlocks (USB or TPM keys) that the license key lists. Absent if the license key
   * requires no hardlock.
   */
  readonly hardlocks?: readonly string[]
  /**
   * The time at which the backup was written. `software` is the version that wrote it. Both are absent for a data
   * directory.
   */
  readonly takenMs?: number
  readonly software?: string
  /** All rows of the ledger, after the log has been applied. */
  readonly rows: readonly RowEntry[]
  /**
   * The index, term and running checksum of each log entry from the checkpoint on. They are used to detect that the
   * logs of two restore sources have diverged.
   */
  readonly points: readonly LogPoint[]
}

/**
 * Reads a backup file or a data directory as a source for a restore. Changes nothing on disk.
 *
 * @throws StorageError or StorageRefusal if the source is damaged or unusable; NodeError NO_SOURCE if the path is
 *   missing or has no data
 */
export async function readSource(path: string): Promise<Source> {
  const found = await stat(path).catch((cause: unknown) => {
    throw new NodeError('NO_SOURCE', `${path}: ${(cause as Error).message}`, { cause })
  })
  return found.isDirectory() ? readNodeDirectory(path) : readBackupSource(path)
}

/** Reads the data directory of a stopped member as a source for a restore. The directory may be on a simulated disk. */
export async function readNodeDirectory(path: string, disk = systemDisk(), stores?: Stores): Promise<Source> {
  const contents = await readDirectory(disk, path, stores)
  const { clusterId, nodeId, supersededBy, checkpoint, rows, commit } = contents
  const entries = contents.format === 1 ? contents.entries.map(convertEntry) : contents.entries
  if (checkpoint.index === 0) {
    throw new NodeError('NO_SOURCE', say('noData', { path }))
  }
  const about = { path, kind: 'directory' as const, cluster: clusterId, node: nodeId, committed: commit }
  return {
    ...sourceOf(about, { checkpoint, rows, entries }),
    ...(supersededBy !== undefined && { supersededBy }),
  }
}

async function readBackupSource(path: string): Promise<Source> {
  const { head, rows, entries } = await readBackup(systemDisk(), path)
  const { clusterId: cluster, nodeName: node, index: committed, takenMs, software, checkpoint } = head
  const about = { path, kind: 'backup' as const, cluster, node, committed, takenMs, software }
  return sourceOf(about, { checkpoint, rows, entries })
}

function sourceOf(
  about: Pick<Source, 'path' | 'kind' | 'cluster' | 'node' | 'committed' | 'takenMs' | 'software'>,
  held: { checkpoint: LedgerMeta; rows: readonly RowEntry[]; entries: readonly Entry[] },
): Source {
  const { checkpoint, entries } = held
  const converted = convert(held.rows, entries)
  const ledger = Ledger.restore(converted.rows, {
    sink: { answer: () => {}, event: () => {} },
    levelMax: featureLevel,
  })
  for (const entry of converted.entries) replay(ledger, entry)
  const timed = entries.findLast(({ type, data }) => type === 'normal' && data.length > 0)
  const { wallMs } = timed ? batchTime(timed.data, timed.index) : ledger
  ledger.checkInvariants()
  const rows = [...ledger.rows()]
  const key = ledger.query({ op: 'key.show' })
  const { body } = ledger.licenses.licenseKey().hardlockFile ?? ledger.licenses.licenseKey()
  const hardlock = body !== '' ? (JSON.parse(body) as LicenseKey).hardlock : undefined
  return {
    ...about,
    ...(hardlock && { hardlocks: hardlock.devices.map(({ serial }) => serial) }),
    incarnation: ledger.incarnation,
    index: entries.at(-1)?.index ?? checkpoint.index,
    term: entries.at(-1)?.term ?? checkpoint.term,
    wallMs,
    checkpoint,
    members: ledger.members(),
    numbers: lastNumbers(rows),
    sessions: ledger.counts().sessions,
    keySerial: key.ok ? key.value.serial : 0,
    rows,
    points: pointsOf(checkpoint, entries),
  }
}

function pointsOf({ index, term, sum }: LedgerMeta, entries: readonly Entry[]): LogPoint[] {
  const points: LogPoint[] = [{ index, term, sum }]
  for (const entry of entries) {
    points.push({ index: entry.index, term: entry.term, sum: sumAfter(points.at(-1)!.sum, entry) })
  }
  return points
}
