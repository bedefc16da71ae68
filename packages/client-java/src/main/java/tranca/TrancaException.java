package tranca;

/** The base of all errors of this library. */
public class TrancaException extends RuntimeException {
  private static final long serialVersionUID = 1;
  private final String code;

  TrancaException(String code, String message) {
    super(message);
    this.code = code;
  }

  /**
   * Returns the error's code, such as `held`, `sessionLost`, `unreachable` or `closed`. Unlike messages, codes never
   * change.
   */
  public String code() {
    return code;
  }
}
