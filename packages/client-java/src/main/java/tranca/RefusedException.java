package tranca;

import java.util.Map;

/** An expected refusal of the cluster, such as `held` or `exhausted`. Nothing was changed. */
public final class RefusedException extends TrancaException {
  private static final long serialVersionUID = 1;
  /** Its maps and lists are those of java.util, which are serializable. */
  @SuppressWarnings("serial")
  private final Map<String, Object> detail;

  RefusedException(String operation, String cause, Map<String, Object> detail) {
    this(operation, cause, detail, cureOf(operation, cause));
  }

  RefusedException(String operation, String cause, Map<String, Object> detail, String hint) {
    super(cause, operation + " was refused: " + cause + (detail.isEmpty() ? "" : " " + detail) + hint);
    this.detail = detail;
  }

  private static String cureOf(String operation, String cause) {
    boolean takesSpec = "sequence.reserve".equals(operation) || "sequence.next".equals(operation);
    return takesSpec && "unknownSequence".equals(cause) ? ": check the name, or define the sequence in this call, as with gapless(width)" : "";
  }

  /** More about the cause, with the fields of docs/protocol.md: the holders, the rule, the field that is wrong. */
  public Map<String, Object> detail() {
    return detail;
  }
}
