import { randomBytes } from 'node:crypto'
import type { Disk } from './disk.ts'
import { StorageRefusal } from './errors.ts'
import { LedgerStore } from './ledger-store.ts'
import type { StorageLimits } from './limits.ts'
import type { Stores } from './stores.ts'
import { Superblock } from './superblock.ts'
import type { CheckpointMeta, LogPoint } from './types.ts'
import { isZero } from './wal/layout.ts'
import { segmentName, segmentOf } from './wal/segment-header.ts'

/*
 * The layout of a member's data directory:
 *
 *   superblock      the cluster and node that own the directory, how far the log reached, and the current ledger folder
 *   log/            the segment files of the write-ahead log
 *   ledger-<n>/     the rows of the last checkpoint; n grows with each installed snapshot
 */
export const logFolder = 'log'

/** Returns the number n of a folder named `ledger-<n>`, or 0 for any other name. */
export function ledgerNumber(name: string): number {
  return /^ledger-[1-9]\d{0,8}$/.test(name) ? Number(name.slice(7)) : 0
}

/** The path and identity of a member's data directory, with the disk, key-value stores and limits used to access it. */
export interface Context {
  readonly directory: string
  readonly clusterId: string
  readonly nodeId: string
  /** The unique id to give to a newly created data directory. By default, a random id is generated. */
  readonly directoryId?: string | undefined
  readonly disk: Disk
  readonly stores: Stores
  readonly limits: StorageLimits
}

/** The start position of a log that was never used: index 0, term 0 and no members. */
export const emptyLogStart: CheckpointMeta & LogPoint = {
  index: 0,
  term: 0,
  sum: 0,
  confState: { voters: [], votersOutgoing: [], learners: [], learnersNext: [], autoLeave: false },
}

/**
 * Creates a data directory: first the log and the ledger, and last the superblock (the directory's metadata file). The
 * directory is valid only once the superblock exists.
 */
export async function createDirectory(
  context: Context,
  initial: CheckpointMeta & LogPoint,
  state: { starts: number; rejoining: boolean },
): Promise<LedgerStore> {
  const { directory, disk, stores, limits } = context
  const log = `${directory}/${logFolder}`
  await disk.makeDirectory(log)
  for (const name of await disk.list(log)) {
    if (segmentOf(name) === undefined || isZero(await disk.read(`${log}/${name}`))) continue
    throw new StorageRefusal('SUPERBLOCK_DAMAGED', 'the superblock is missing, but the log holds entries', {
      file: `${log}/${name}`,
    })
  }
  for (const name of await disk.list(directory)) {
    if (ledgerNumber(name) > 1) {
      throw new StorageRefusal('SUPERBLOCK_DAMAGED', 'the superblock is missing, but there is a ledger', {
        file: `${directory}/${name}`,
      })
    }
  }
  await requireFreeSpace(context)
  const folder = 'ledger-1'
  const ledger = await LedgerStore.create(stores, `${directory}/${folder}`, limits, initial)
  try {
    if (await disk.exists(`${directory}/superblock`)) {
      throw new StorageRefusal('LOCKED', 'another process made this directory at the same moment', {
        file: directory,
      })
    }
    await disk.preallocate(`${log}/${segmentName(1)}`, limits.segmentSize)
    await disk.syncDirectory(directory)
    await Superblock.create(disk, directory, {
      clusterId: context.clusterId,
      nodeId: context.nodeId,
      directoryId: context.directoryId ?? randomBytes(8).toString('hex'),
      starts: state.starts,
      rejoining: state.rejoining,
      joined: state.rejoining ? { at: state.starts + 1, as: 'repaired' } : { at: 0, as: 'new' },
      founding: [],
      log: {
        segment: 1,
        segmentSize: limits.segmentSize,
        record: 0,
        lastIndex: 0,
        lastTerm: 0,
        hardTerm: 0,
      },
      ledger: { folder, baseIndex: initial.index, baseTerm: initial.term, baseSum: initial.sum },
      checkpoint: initial.index,
      forks: [],
      clean: true,
    })
    return ledger
  } catch (error) {
    await ledger.close().catch(() => {})
    throw error
  }
}

/**
 * Throws DISK_FULL unless the disk has space for two log segments plus `freeSpaceMin`. A node that cannot preallocate
 * its second segment would stop after a few minutes of work.
 */
async function requireFreeSpace({ directory, disk, limits }: Context): Promise<void> {
  const free = await disk.freeSpace(directory)
  const needed = 2 * limits.segmentSize + limits.freeSpaceMin
  if (free >= needed) return
  const text = `a new directory needs ${needed} bytes on its disk, and ${free} are free`
  throw new StorageRefusal('DISK_FULL', text, { file: directory })
}
