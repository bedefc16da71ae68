import type { Change, Ledger } from '@tranca/ledger'
import type { ConfState, Entry } from '@tranca/raft-ts'
import { limits } from '../limits.ts'

/** The callback through which the checkpoint scheduler passes the data of a checkpoint to the storage. */
export interface CheckpointPorts {
  /**
   * Writes a checkpoint: takes the changed ledger rows, computes the digest, stores the rows, and then truncates the
   * Raft log. Calls may overlap.
   */
  checkpoint(changes: readonly Change[], at: { index: number; term: number; confState: ConfState }): void
}

/** The ledger as a checkpoint needs it. A conversion of old data has the same properties. */
type Changing = Pick<Ledger, 'changedRows' | 'takeChanges' | 'timeMs'>

/**
 * Decides when a checkpoint is due. All members make a checkpoint at the same log indexes, so that they can soon
 * compare the digests of their ledgers: at every multiple of `every.entries`, and at the first entry in each
 * `checkpointMs` of cluster time. A member makes an additional checkpoint when its log has grown by `every.size` since
 * the last one, or when so many rows have changed that collecting more would block the event loop.
 */
export class Checkpointer {
  readonly #ports: CheckpointPorts
  readonly #every: { readonly entries: number; readonly size: number }
  readonly #ledger: () => Changing
  /** The total size in bytes of the entries applied since the last checkpoint. */
  #size = 0
  /**
   * The number of the `checkpointMs` interval of cluster time in which the last checkpoint was made. It is computed
   * from the ledger's time, so all members have the same value at the same log index.
   */
  #round: number

  constructor(options: {
    ports: CheckpointPorts
    every: { readonly entries: number; readonly size: number }
    ledger: () => Changing
    /** The ledger's cluster time before this member applies its first entry. */
    timeMs: number
  }) {
    this.#ports = options.ports
    this.#every = options.every
    this.#ledger = options.ledger
    this.#round = roundOf(options)
  }

  /** Records that a Raft entry was applied, and starts a checkpoint if one is due. */
  applied(entry: Entry, confState: ConfState): void {
    this.#size += entry.data.length
    const ledger = this.#ledger()
    // Every membership change also triggers a checkpoint, because a new member needs a snapshot that lists it.
    const isDue =
      entry.index % this.#every.entries === 0 || entry.type !== 'normal' || roundOf(ledger) !== this.#round
    const isMuch = this.#size >= this.#every.size || ledger.changedRows >= limits.changedRowsMax
    if (isDue || isMuch) this.make(entry, confState)
  }

  /** Starts a checkpoint at this entry, which must be the last one that was applied. */
  make({ index, term }: Entry, confState: ConfState): void {
    this.restart()
    this.#ports.checkpoint(this.#ledger().takeChanges(), { index, term, confState })
  }

  /**
   * Resets the counters that decide when the next checkpoint is due. Called at each checkpoint, and after a snapshot
   * was installed, because the disk then matches the ledger.
   */
  restart(): void {
    this.#size = 0
    this.#round = roundOf(this.#ledger())
  }
}

function roundOf({ timeMs }: { readonly timeMs: number }): number {
  return Math.floor(timeMs / limits.checkpointMs)
}
