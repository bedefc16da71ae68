// Names of earlier releases. `NodeStorage` has some deprecated methods too.

import { DurableLog } from './durable-log.ts'
import type { SuperblockState } from './superblock.ts'
import { systemDisk } from './system-disk.ts'

/** @deprecated Use `systemDisk`. */
export const nodeDisk = systemDisk
/** @deprecated Use `DurableLog`. */
export const RaftLog = DurableLog
/** @deprecated Use `DurableLog`. */
export type RaftLog = DurableLog
/** @deprecated The ledger has what members remember of each other. */
export type PeerMemory = NonNullable<SuperblockState['peers']>[string]
