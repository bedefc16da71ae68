import { logFolder } from './directory.ts'
import type { Disk } from './disk.ts'
import { StorageRefusal } from './errors.ts'
import { type Format, unknownSum } from './format.ts'
import { joinLog } from './join-log.ts'
import { readLedger } from './ledger-store.ts'
import { levelStores } from './level-stores.ts'
import type { Stores } from './stores.ts'
import { readSuperblock, superblockName } from './superblock.ts'
import { say } from './texts.ts'
import type { Entry, LedgerMeta, Row } from './types.ts'
import { ownerOf } from './wal/layout.ts'
import { readLog } from './wal/read-log.ts'

/** The state from which a start would begin: the last checkpoint, and the log's entries after it. */
export interface DirectoryContents {
  readonly clusterId: string
  readonly nodeId: string
  /** The node was stopped cleanly. */
  readonly clean: boolean
  /** The later incarnation of the cluster that the node has met. */
  readonly supersededBy?: string
  readonly checkpoint: LedgerMeta
  readonly rows: readonly Row[]
  /** All entries after the checkpoint, committed or not. */
  readonly entries: readonly Entry[]
  /** The node knows that entries up to here are committed; at least the checkpoint's index. */
  readonly commit: number
  /** The last Raft term that the node had seen. */
  readonly term: number
  /** The member for which it voted in that term; 0: none. */
  readonly vote?: number
  /** In format 1, the checkpoint's sum is `unknownSum`, and the entries are not converted. */
  readonly format?: Format
}

/**
 * Reads a stopped node's directory without changing anything, and returns the content that `verifyDirectory` only
 * checks. Refuses with the same `StorageRefusal` as a start, and with LOCKED if the directory changed meanwhile.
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
  const behind = joinLog(log, found.state, checkpoint, logPath, ledgerPath)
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
