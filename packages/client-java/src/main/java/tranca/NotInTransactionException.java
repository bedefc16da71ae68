package tranca;

/** A number was drawn on a connection without a transaction: a rollback of its document could not take it back. */
public final class NotInTransactionException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  NotInTransactionException() {
    super(Mistake.of("notInTransaction").getMessage());
  }

  /** As {@link TrancaException#code}. */
  public String code() {
    return "notInTransaction";
  }
}
