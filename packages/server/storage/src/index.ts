/**
 * This package stores a node's data on disk: the Raft log in a write-ahead log, the ledger's rows in LevelDB, and a
 * metadata file (the superblock) that records how far the log has reached. Opening a directory either recovers all
 * acknowledged data or fails.
 *
 * @example
 * const storage = await openNodeStorage({ directory: 'data/node-1', clusterId: 'erp', nodeId: '1' })
 * const ledger = restore(storage.rows)
 * await storage.log.append({ hardState, entries }) // durable when resolved
 * await storage.checkpoint(changes, { index, term, confState })
 * await storage.close()
 *
 * @module
 */
export type { BackupHead } from './backup/format.ts'
export { backupBytes } from './backup/produce.ts'
export type { BackupContents } from './backup/read.ts'
export { readBackup, readBackupFile, readBackupHead } from './backup/read.ts'
export type { WrittenBackup } from './backup/write.ts'
export { writeBackup } from './backup/write.ts'
export type { Disk, DiskFile } from './disk.ts'
export { diskStores, forgetLocks } from './disk-stores.ts'
export type { Append, LogStatus } from './durable-log.ts'
export { DurableLog } from './durable-log.ts'
export type { RefusalPlace, StorageErrorCode } from './errors.ts'
export { isDiskFailure, StorageError, StorageRefusal, storageErrorCodes } from './errors.ts'
export { format1Mark } from './format.ts'
export type { PreparedCheckpoint } from './ledger-store.ts'
export { levelStores } from './level-stores.ts'
export type { StorageLimits } from './limits.ts'
export { defaultLimits } from './limits.ts'
export { sumAfter } from './log-sum.ts'
export type { DiskCall, MemoryDiskOptions } from './memory-disk.ts'
export { MemoryDisk } from './memory-disk.ts'
export type { IncomingSnapshot, NodeStorage, Recovered } from './node-storage.ts'
export type { OpenNodeStorageOptions } from './open-node-storage.ts'
export { openNodeStorage } from './open-node-storage.ts'
export { userName } from './permission.ts'
export type { DirectoryContents } from './read-directory.ts'
export { readDirectory } from './read-directory.ts'
export type { ResetOptions } from './rejoin.ts'
export { resetForRejoin } from './rejoin.ts'
export type { RestoreOptions } from './restore-directory.ts'
export { restoreDirectory } from './restore-directory.ts'
export type { OutgoingSnapshot } from './snapshot/send.ts'
export type { Store, StoreOperation, Stores, StoreView } from './stores.ts'
export type { Joined, SuperblockState } from './superblock.ts'
export { readSuperblock } from './superblock.ts'
export { systemDisk } from './system-disk.ts'
export type {
  Change,
  CheckpointMeta,
  ConfState,
  Entry,
  EntryType,
  HardState,
  IndexTerm,
  LedgerMeta,
  LogPoint,
  RaftSnapshot,
  Row,
} from './types.ts'
export type { Finding, VerifyReport, VerifySummary } from './verify.ts'
export { verifyDirectory } from './verify.ts'
export type { LogEvidence } from './wal/read-log.ts'
