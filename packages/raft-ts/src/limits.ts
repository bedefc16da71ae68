/** The value that turns off a size limit in bytes. */
export const NO_LIMIT = Number.POSITIVE_INFINITY

/** The default limits of the Raft library. */
export const limits = Object.freeze({
  /**
   * The default limit on unacknowledged append messages to one follower. At the limit, the leader pauses sending to
   * that follower.
   */
  inflightMsgsMax: 256,
  /**
   * The limit on reads that wait at the leader, either for confirmation by a quorum or for the first commit of the
   * term.
   */
  readsPendingMax: 65_536,
})
