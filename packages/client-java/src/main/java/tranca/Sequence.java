package tranca;

import java.util.HashMap;
import java.util.Map;

/**
 * Which sequence of numbers is meant, and how it is defined if there is none yet.
 *
 * <pre>{@code
 * Sequence orders = Sequence.named("SC5.C5_NUM").company("01").gapless(6);
 * }</pre>
 */
public final class Sequence {
  final Map<String, Object> fields;

  private Sequence(Map<String, Object> fields) {
    this.fields = fields;
  }

  public static Sequence named(String name) {
    return new Sequence(Map.of("name", name, "scope", Map.of("company", "", "branch", "")));
  }

  /** Each company has numbers of its own. */
  public Sequence company(String company) {
    return scoped("company", company);
  }

  /** Each branch of the company has numbers of its own. */
  public Sequence branch(String branch) {
    return scoped("branch", branch);
  }

  /** For a backdated document: `2025`, `2025-12` or `2025-12-31`, as the sequence begins again. Default: the current period. */
  public Sequence period(String period) {
    return scoped("period", period);
  }

  /** Every number is used, or its gap is on record: for reserve. From 1 on, with so many digits. */
  public Sequence gapless(int width) {
    return spec(Map.of("kind", "gapless", "digits", "decimal", "width", width, "start", first(width)));
  }

  /** The counter only moves forward, and numbers that are not used are lost: for next and block. */
  public Sequence fast(int width) {
    return spec(Map.of("kind", "fast", "digits", "decimal", "width", width, "start", first(width)));
  }

  /** Any definition of docs/protocol.md (`spec`), with other digits, a prefix, or periods. */
  public Sequence spec(Map<String, ?> spec) {
    return with("spec", spec);
  }

  /** The largest number in use: a counter that is not there yet starts behind it. */
  public Sequence startAfter(String last) {
    return with("seedIfAbsent", last);
  }

  /** The scope of a number that was issued in this period. */
  Map<String, Object> scopeIn(Object period) {
    Map<String, Object> scope = new HashMap<>(Fields.of(fields.get("scope")));
    scope.put("period", period);
    return scope;
  }

  private Sequence scoped(String field, String value) {
    Map<String, Object> scope = new HashMap<>(Fields.of(fields.get("scope")));
    scope.put(field, value);
    return with("scope", scope);
  }

  private Sequence with(String field, Object value) {
    Map<String, Object> more = new HashMap<>(fields);
    more.put(field, value);
    return new Sequence(more);
  }

  private static String first(int width) {
    return "0".repeat(Math.max(0, width - 1)) + "1";
  }
}
