import type { ConfState, Entry, EntryType, HardState, Snapshot } from '@tranca/raft-ts'

export type { ConfState, Entry, EntryType, HardState, Snapshot as RaftSnapshot }

/**
 * The types of log entries. A type's position in this list is the byte that is stored on disk, so add new types at the
 * end and never reorder the list.
 */
export const entryTypes = ['normal', 'confChange', 'confChangeV2'] as const satisfies readonly EntryType[]

export interface IndexTerm {
  readonly index: number
  readonly term: number
}

/**
 * A position in the log (index and term), with the running checksum of all entries up to that position (see
 * `sumAfter`).
 */
export interface LogPoint extends IndexTerm {
  readonly sum: number
}

/**
 * One key-value row of the ledger. The state machine provides its rows for a checkpoint, and gets them back when the
 * node starts.
 */
export interface Row {
  readonly key: string
  readonly value: unknown
}

/**
 * One changed ledger row for a checkpoint. The value `undefined` deletes the row. The caller must not modify a value
 * after passing it to the storage.
 */
export interface Change {
  readonly key: string
  readonly value: unknown
}

/** The metadata of a checkpoint or snapshot: its log position and the cluster's members at that position. */
export interface CheckpointMeta {
  /** The index of the last applied log entry whose effects the checkpoint's rows include. */
  readonly index: number
  readonly term: number
  readonly confState: ConfState
  /** Additional data that the node stores with the checkpoint. It may contain only plain, serializable values. */
  readonly extra?: unknown
}

/**
 * A checkpoint's metadata, with the fields that the storage adds: the log's running checksum, the number of rows, and
 * the order-independent hash of the rows (hexadecimal).
 */
export interface LedgerMeta extends CheckpointMeta {
  /** The running checksum of all log entries up to the checkpoint's `index`. */
  readonly sum: number
  readonly rows: number
  readonly digest: string
}
