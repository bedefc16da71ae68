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
import { replay } from '../replica/entry-reader.ts'
import { say } from '../texts/errors.ts'

/** The content of a backup, or of the directory of a stopped node, with its log applied to the end. */
export interface Source {
  readonly path: string
  readonly kind: 'backup' | 'directory'
  readonly cluster: string
  readonly node: string
  /** Which life of the cluster; '' for one that was founded and never had a leader. */
  readonly incarnation: string
  /** A directory's: the later incarnation that its node has met. */
  readonly supersededBy?: string
  /** Last entry, and its term. */
  readonly index: number
  readonly term: number
  /** Up to here it knows entries to be committed. Later ones may have been acknowledged by members that are gone. */
  readonly committed: number
  /** The wall clock of the leader at the last entry that has one; 0: none has. */
  readonly wallMs: number
  /** Count of rows and their hash at the last checkpoint. */
  readonly checkpoint: LedgerMeta
  readonly members: readonly MemberRow[]
  readonly numbers: readonly LastNumber[]
  readonly sessions: number
  /** Serial number of the license key; 0: there is none. */
  readonly keySerial: number
  /** Serials of the hardlocks that the license key lists. Absent: it asks for none. */
  readonly hardlocks?: readonly string[]
  /** A backup's: when it was written, and by which version of the software. */
  readonly takenMs?: number
  readonly software?: string
  /** The state itself. */
  readonly rows: readonly RowEntry[]
  /** The log from the checkpoint on, with its running checksum, to compare histories. */
  readonly points: readonly LogPoint[]
}

/**
 * Reads one source without changing anything.
 *
 * @throws StorageError and StorageRefusal with what is wrong with it; NodeError NO_SOURCE
 */
export async function readSource(path: string): Promise<Source> {
  const found = await stat(path).catch((cause: unknown) => {
    throw new NodeError('NO_SOURCE', `${path}: ${(cause as Error).message}`, { cause })
  })
  return found.isDirectory() ? readNodeDirectory(path) : readBackupSource(path)
}

/** The same for a directory, which may be on a simulated disk. */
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
  const ledger = Ledger.restore(held.rows, {
    sink: { answer: () => {}, event: () => {} },
    levelMax: featureLevel,
  })
  let { wallMs } = ledger
  for (const entry of entries) {
    replay(ledger, entry)
    if (ledger.wallMs > 0) wallMs = ledger.wallMs
  }
  ledger.checkInvariants()
  const rows = [...ledger.rows()]
  const key = ledger.query({ op: 'key.show' })
  const { body } = ledger.licenseKey().hardlockFile ?? ledger.licenseKey()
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
