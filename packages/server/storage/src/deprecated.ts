// This file keeps the exported names of earlier releases, as deprecated aliases. `NodeStorage` also has some deprecated
// methods.

import { DurableLog } from './durable-log.ts'
import type { SuperblockState } from './superblock.ts'
import { systemDisk } from './system-disk.ts'

/** @deprecated Use `systemDisk`. */
export const nodeDisk = systemDisk
/** @deprecated Use `DurableLog`. */
export const RaftLog = DurableLog
/** @deprecated Use `DurableLog`. */
export type RaftLog = DurableLog
/** @deprecated The data that members record about each other is stored in the ledger, not in the superblock file. */
export type PeerMemory = NonNullable<SuperblockState['peers']>[string]
