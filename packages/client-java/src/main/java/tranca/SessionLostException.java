package tranca;

import java.util.Map;

/**
 * Thrown when the client can no longer be sure that its session lives. Everything that the session held counts as lost.
 * A connector opens a new session, and any other client must connect again.
 */
public final class SessionLostException extends TrancaException {
  private static final long serialVersionUID = 1;
  /** The last answer of each address. It is serializable, because it is a map of java.util. */
  @SuppressWarnings("serial")
  private final Map<String, String> addresses;

  SessionLostException(String message, Map<String, String> addresses) {
    super("sessionLost", message);
    this.addresses = addresses;
  }

  /** Returns the last answer or error of each address. */
  public Map<String, String> addresses() {
    return addresses;
  }
}
