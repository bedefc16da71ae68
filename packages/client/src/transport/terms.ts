import type { Link } from './link.ts'

/**
 * Compares the Raft terms that the nodes on two connections report. The result is positive if `one` reports the later
 * term, and negative if `other` does.
 *
 * The result is 0 if the terms are equal or cannot be compared: a node that knows no leader reports no term, and a
 * restore of the cluster starts a new history of terms.
 */
export function compareTerms(one: Link, other: Link): number {
  if (one.term === undefined || other.term === undefined) return 0
  return one.welcome?.incarnation === other.welcome?.incarnation ? one.term - other.term : 0
}

/**
 * Returns true if the node on `witness` reports a different leader, with a higher term, than the node on `current`. A
 * majority has then elected that leader, so the node on `current` can no longer commit anything.
 */
export function isReplaced(current: Link, witness: Link): boolean {
  return compareTerms(witness, current) > 0 && witness.leader?.node !== current.node
}
