package tranca;

/** The outcome of a number that was drawn in a transaction. */
public enum Settlement {
  /** The transaction has committed the number. */
  CONFIRMED,
  /** The transaction has not committed the number, and never will. Another document gets it. */
  RETURNED,
  /**
   * The outcome is unknown, because the database did not answer or the transaction is still open. Any running client
   * settles the number later. After a failover of the database, it may need an administrator.
   */
  PENDING
}
