import type { Ledger, LedgerEvent, Result } from '@tranca/ledger'
import type { Leadership, Replica, ReplicaProbe } from '../replica/replica.ts'
import type { Part } from './part.ts'

/**
 * An observer through which a simulator checks each step of a member. The observer decides nothing, and must not throw
 * or change anything.
 */
export interface Probe extends ReplicaProbe {
  /** Called when the member has started Raft and takes part in its cluster. */
  started(replica: Replica): void
  leadership(now: Leadership): void
  /**
   * Called when the member rejoins without a vote because it has lost data: its disk has less than the other members
   * have recorded for it.
   */
  lostVote(): void
  /** Called when a member that had rejoined without a vote is promoted to voter, and the promotion is on its disk. */
  votesAgain(): void
  /** Called when this leader has applied the first entry of its term, and starts to serve clients. */
  serving(): void
  /** Called when the Raft entry that is being applied produces the result of a request that was waiting. */
  answered(session: number, id: number, result: Result): void
  event(event: LedgerEvent): void
  /** Called when a snapshot, or a step in the conversion of old data, has replaced the ledger. */
  installed(index: number, ledger: Ledger): void
}

/** Returns a part (component) that forwards the member's events to a simulator's observer, the `probe`. */
export function probePart(probe: Probe | undefined): Part {
  if (probe === undefined) return {}
  return {
    takesPart: (replica) => probe.started(replica),
    leadershipChanged: (now) => probe.leadership(now),
    serving: () => probe.serving(),
    answered: (session, id, result) => probe.answered(session, id, result),
    event: (event) => probe.event(event),
    installed: (ledger, index) => probe.installed(index, ledger),
  }
}
