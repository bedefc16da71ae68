package tranca;

/** What became of a number that was drawn in a transaction. */
public enum Settlement {
  /** The transaction has committed the number. */
  CONFIRMED,
  /** The transaction has not committed the number, and never will. Another document gets it. */
  RETURNED,
  /**
   * The database did not answer, or the transaction is still open. Any living client settles the number later. After a failover
   * it may also wait for an administrator.
   */
  PENDING
}
