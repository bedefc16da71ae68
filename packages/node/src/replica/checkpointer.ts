import { type Change, isLedByFormat1, type Ledger } from '@tranca/ledger'
import type { ConfState, Entry } from '@tranca/raft-ts'
import { limits } from '../limits.ts'

/** The data of one checkpoint, for the disk and for reports. */
export interface CheckpointPorts {
  /** Takes the changed rows in, computes the digest, writes and then cuts the log. Calls may overlap. */
  checkpoint(changes: readonly Change[], at: { index: number; term: number; confState: ConfState }): void
}

/**
 * Says when a checkpoint is due: at every multiple of `every.entries`, and with the first entry of each `checkpointMs`
 * of cluster time, so that all members make one at the same indexes, and their digests are compared before long; and
 * in between when this node's log has grown by
 * `every.size` since its last one, or so many rows have changed that to take them would hold up a turn.
 */
export class Checkpointer {
  readonly #ports: CheckpointPorts
  readonly #every: { readonly entries: number; readonly size: number }
  readonly #ledger: () => Ledger
  /** Bytes of entries applied since the last checkpoint. */
  #size = 0
  /** Which `checkpointMs` of cluster time it is, by the ledger: the same on all members at each index. */
  #round: number
  /** No checkpoint was made at entries of format 1, so the next entry makes up for it. */
  #isOwed = false

  constructor(options: {
    ports: CheckpointPorts
    every: { readonly entries: number; readonly size: number }
    ledger: () => Ledger
    /** The ledger's time before the first entry. */
    timeMs: number
  }) {
    this.#ports = options.ports
    this.#every = options.every
    this.#ledger = options.ledger
    this.#round = roundOf(options)
  }

  /** An entry has been applied. */
  applied(entry: Entry, confState: ConfState): void {
    this.#size += entry.data.length
    // With every change of members too: who is new needs a snapshot in which it occurs.
    const ledger = this.#ledger()
    // Members may differ in details until the first leader of a later version has removed them.
    if (isLedByFormat1(ledger)) {
      this.#isOwed = true
      return
    }
    const isDue =
      this.#isOwed ||
      entry.index % this.#every.entries === 0 ||
      entry.type !== 'normal' ||
      roundOf(ledger) !== this.#round
    const isMuch = this.#size >= this.#every.size || ledger.changedRows >= limits.changedRowsMax
    if (!isDue && !isMuch) return
    this.restart()
    const { index, term } = entry
    this.#ports.checkpoint(ledger.takeChanges(), { index, term, confState })
  }

  /** A snapshot was installed: the disk has what the ledger has. */
  restart(): void {
    this.#size = 0
    this.#isOwed = false
    this.#round = roundOf(this.#ledger())
  }
}

function roundOf({ timeMs }: { readonly timeMs: number }): number {
  return Math.floor(timeMs / limits.checkpointMs)
}
