package tranca;

/**
 * Thrown by a draw on a connection that is in no transaction. The number could not be rolled back with its document
 * there.
 */
public final class NotInTransactionException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  NotInTransactionException() {
    super(Mistake.of("notInTransaction").getMessage());
  }

  /** Returns `notInTransaction`, in the manner of {@link TrancaException#code}. */
  public String code() {
    return "notInTransaction";
  }
}
