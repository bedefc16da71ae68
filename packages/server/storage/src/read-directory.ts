import { logFolder } from './directory.ts'
import type { Disk } from './disk.ts'
import { StorageRefusal } from './errors.ts'
import { type Format, unknownSum } from './format.ts'
import { checkLogAgainstLedger } from './join-log.ts'
import { readLedger } from './ledger-store.ts'
import { levelStores } from './level-stores.ts'
import type { Stores } from './stores.ts'
import { readSuperblock, superblockName } from './superblock.ts'
import { say } from './texts.ts'
import type { Entry, LedgerMeta, Row } from './types.ts'
import { ownerOf } from './wal/layout.ts'
import { readLog } from './wal/read-log.ts'

/** The content of a data directory from which a node would start: the last checkpoint, and the log entries after it. */
export interface DirectoryContents {
  readonly clusterId: string
  readonly nodeId: string
  /** True if the node was shut down cleanly. */
  readonly clean: boolean
  /**
   * The id of a newer incarnation of the cluster (one created by a later restore), if the node has had contact with
   * one.
   */
  readonly supersededBy?: string
  readonly checkpoint: LedgerMeta
  readonly rows: readonly Row[]
  /** All log entries after the checkpoint, committed or not. */
  readonly entries: readonly Entry[]
  /** The commit index that the node had stored. It is at least the checkpoint's index. */
  readonly commit: number
  /** The last Raft term that the node had seen. */
  readonly term: number
  /** The id of the member that the node voted for in its last term, or 0 if it did not vote. */
  readonly vote?: number
  /**
   * The format version of the data directory. For format 1, the checkpoint's `sum` is `unknownSum`, and the entries are
   * returned unconverted.
   */
  readonly format?: Format
}

/**
 * Reads and returns the content of a stopped node's data directory, without changing anything. (`verifyDirectory` only
 * checks the content.) Throws the same `StorageRefusal` as a start of the node would, and LOCKED if the directory
 * changed during the read.
 */
export async function readDirectory(
  disk: Disk,
  directory: string,
  stores: Stores = levelStores('.'),
): Promise<DirectoryContents> {
  const file = `${directory}/${superblockName}`
  const found = await readSuperblock(disk, directory)
  if (found === undefined)
    throw new StorageRefusal('SUPERBLOCK_DAMAGED', 'the superblock is missing', { file })
  const { clusterId, nodeId, clean, supersededBy, log: evidence, ledger } = found.state
  const { format } = found
  const logPath = `${directory}/${logFolder}`
  const ledgerPath = `${directory}/${ledger.folder}`
  const log = await readLog({ disk, directory: logPath, owner: ownerOf(clusterId, nodeId), evidence, format })
  const rows: Row[] = []
  const checkpoint = await readRows(stores, ledgerPath, rows)
  const behind = checkLogAgainstLedger(log, found.state, checkpoint, logPath, ledgerPath)
  const after = await readSuperblock(disk, directory)
  if (after?.sequence !== found.sequence) {
    throw new StorageRefusal('LOCKED', say('beingUsed'), { file: directory })
  }
  const { tail, hardState } = log
  const last = behind ? checkpoint.index : tail.last.index
  return {
    clusterId,
    nodeId,
    clean,
    ...(supersededBy !== undefined && { supersededBy }),
    format,
    checkpoint: format === 1 && checkpoint.index > 0 ? { ...checkpoint, sum: unknownSum } : checkpoint,
    rows,
    entries: behind ? [] : tail.slice(checkpoint.index + 1, last + 1),
    commit: Math.max(Math.min(hardState.commit, last), checkpoint.index),
    term: Math.max(hardState.term, checkpoint.term),
    vote: hardState.term < checkpoint.term ? 0 : hardState.vote,
  }
}

async function readRows(stores: Stores, path: string, rows: Row[]): Promise<LedgerMeta> {
  const store = await stores.inspect(path)
  try {
    return (await readLedger(store, path, (row) => rows.push(row))).meta
  } finally {
    await store.close()
  }
}
