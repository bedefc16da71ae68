import type { ConfState, Entry, HardState, Index, Snapshot, Term } from './types.ts'

/** The result of a log lookup whose index is before the first stored entry. */
export type Compacted = 'compacted'
/** The result of a log lookup whose index is after the last stored entry. */
export type Unavailable = 'unavailable'

/**
 * The interface through which the Raft core reads the stored part of the log. The methods are synchronous, so they must
 * read from memory. The core never writes: the caller stores the content of each `Ready` or `storageAppend` message.
 * The storage may lag behind, because the core keeps its own copy of entries until their write is acknowledged.
 *
 * Entry `firstIndex() - 1` is compacted, but its term must still be available.
 */
export interface Storage {
  /**
   * Returns the hard state and the configuration that were stored when the node stopped. A new node returns a hard
   * state of zeros and the initial configuration.
   */
  initialState(): { readonly hardState: HardState; readonly confState: ConfState }
  /**
   * Returns the entries from index `lo` to `hi - 1`, limited to a protobuf size of `sizeMax` bytes. The first entry is
   * returned even if it is larger.
   */
  entries(lo: Index, hi: Index, sizeMax: number): readonly Entry[] | Compacted | Unavailable
  /**
   * Returns the term of the entry at `index`. The term must be available for all indexes from `firstIndex() - 1` to
   * `lastIndex()`.
   */
  term(index: Index): Term | Compacted | Unavailable
  /** Returns the index of the first entry that is still stored, or `lastIndex() + 1` if there is none. */
  firstIndex(): Index
  /** Returns the index of the last entry, or 0 for an empty log that was never compacted. */
  lastIndex(): Index
  /**
   * Returns the newest snapshot, or 'temporarilyUnavailable' while a snapshot is being created. In that case the Raft
   * core asks again later.
   */
  snapshot(): Snapshot | 'temporarilyUnavailable'
}
