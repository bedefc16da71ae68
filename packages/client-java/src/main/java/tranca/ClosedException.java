package tranca;

/** Thrown by a call on a client that the program has closed. */
public final class ClosedException extends TrancaException {
  private static final long serialVersionUID = 1;

  ClosedException() {
    super("closed", "the client was closed");
  }
}
