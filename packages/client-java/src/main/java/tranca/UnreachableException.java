package tranca;

import java.util.Map;

/** Thrown if no leader was found in time. The message has the last answer of each address. */
public final class UnreachableException extends TrancaException {
  private static final long serialVersionUID = 1;
  /** The last answer of each address. It is serializable, because it is a map of java.util. */
  @SuppressWarnings("serial")
  private final Map<String, String> addresses;

  UnreachableException(String message, Map<String, String> addresses) {
    super("unreachable", message);
    this.addresses = addresses;
  }

  /** Returns the last answer or error of each address. */
  public Map<String, String> addresses() {
    return addresses;
  }
}
