package tranca;

import java.util.Map;

/** The session can no longer be guaranteed: everything that it held counts as lost. Final: connect again. */
public final class SessionLostException extends TrancaException {
  private static final long serialVersionUID = 1;
  /** The maps of java.util are serializable. */
  @SuppressWarnings("serial")
  private final Map<String, String> addresses;

  SessionLostException(String message, Map<String, String> addresses) {
    super("sessionLost", message);
    this.addresses = addresses;
  }

  /** What each address answered last. */
  public Map<String, String> addresses() {
    return addresses;
  }
}
