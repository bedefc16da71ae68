import type { NodeId, Term, VoteRequest } from './types.ts'

/**
 * The callbacks with which an application adds its own condition for leadership to Raft. A candidate sends a proof to
 * each voter, and each voter checks the proof. The Raft core forwards the bytes and never reads them. No callback may
 * throw or wait.
 */
export interface Eligibility {
  /**
   * Returns the proof that this node, as a candidate in `term`, sends to `voter`. Returns undefined to send no proof.
   */
  readonly prove: (voter: NodeId, term: Term) => Uint8Array | undefined
  /**
   * Checks the proof in a vote request. Returns undefined if the candidate may lead. Otherwise returns bytes that
   * describe an acceptable proof; this node then refuses its vote and sends these bytes to the candidate.
   */
  readonly judge: (request: VoteRequest) => Uint8Array | undefined
  /**
   * Called on a candidate when `voter` has refused its proof. `demand` describes the proof that the voter would accept.
   */
  readonly refused: (voter: NodeId, demand: Uint8Array) => void
  /** Returns true if this node, as the leader, may transfer leadership to `member`. */
  readonly mayTakeOver: (member: NodeId) => boolean
}

export const alwaysEligible: Eligibility = {
  prove: () => undefined,
  judge: () => undefined,
  refused: () => {},
  mayTakeOver: () => true,
}
