package tranca;

import java.util.Map;

/** No leader was found in time. The message has the answer of each address. */
public final class UnreachableException extends TrancaException {
  private static final long serialVersionUID = 1;
  /** The maps of java.util are serializable. */
  @SuppressWarnings("serial")
  private final Map<String, String> addresses;

  UnreachableException(String message, Map<String, String> addresses) {
    super("unreachable", message);
    this.addresses = addresses;
  }

  /** What each address answered last. */
  public Map<String, String> addresses() {
    return addresses;
  }
}
