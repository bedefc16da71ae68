import type { Ledger, Sink } from '@tranca/ledger'
import type { Parts } from '../parts/part.ts'

/** What the parts need from the node that runs them. Nothing may be called while they are built. */
export interface NodeControl {
  readonly sink: Sink
  readonly parts: () => Parts
  /** It has started, and has not begun to stop. */
  readonly isOpen: () => boolean
  /** The node takes part in its cluster from here on, with this ledger. */
  readonly enter: (ledger: Ledger) => void
  /** A snapshot has replaced the ledger. */
  readonly replaceLedger: (ledger: Ledger) => void
  readonly membersChanged: () => void
  /** Brings Raft's clock up to date before Raft gets a message. */
  readonly afterPassedTicks: (handle: () => void) => void
  /** This member was removed, and stops. */
  readonly retire: () => void
}
