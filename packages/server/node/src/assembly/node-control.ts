import type { Ledger, Sink } from '@tranca/ledger'
import type { Parts } from '../parts/part.ts'

/**
 * The functions that the parts (components) need from the member that runs them. None may be called while the parts are
 * being constructed.
 */
export interface NodeControl {
  readonly sink: Sink
  readonly parts: () => Parts
  /** Returns true if the member has started and has not begun to stop. */
  readonly isOpen: () => boolean
  /** Starts Raft with the given ledger, so that the member takes part in its cluster. */
  readonly enter: (ledger: Ledger) => void
  /** Replaces the member's ledger with the one restored from a snapshot. */
  readonly replaceLedger: (ledger: Ledger) => void
  readonly membersChanged: () => void
  /**
   * Runs the Raft ticks that are overdue and then calls `handle`, so that Raft's clock is up to date before Raft gets a
   * message.
   */
  readonly afterPassedTicks: (handle: () => void) => void
  /** Stops this member because it was removed from the cluster. */
  readonly retire: () => void
}
