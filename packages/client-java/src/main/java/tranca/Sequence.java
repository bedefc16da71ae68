package tranca;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Which sequence of numbers is meant, and how it is defined if there is none yet.
 *
 * <pre>{@code
 * Sequence orders = Sequence.named("SC5.C5_NUM").company("01").gapless(6);
 * }</pre>
 */
public final class Sequence {
  /** See {@link Sequence#hasDocument}. */
  @FunctionalInterface
  public interface DocumentLookup {
    boolean hasDocument(Connection connection, DrawnNumber number) throws SQLException;
  }

  final Map<String, Object> fields;
  /** Null: the application has given none. */
  final DocumentLookup lookup;
  final boolean isReused;

  private Sequence(Map<String, Object> fields, DocumentLookup lookup, boolean isReused) {
    this.fields = fields;
    this.lookup = lookup;
    this.isReused = isReused;
  }

  public static Sequence named(String name) {
    Map<String, Object> scope = Map.of("company", "", "branch", "");
    return new Sequence(Map.of("name", name, "scope", scope, "omitted", List.of("company", "branch")), null, false);
  }

  /** Each company has numbers of its own. Null counts as omitted. For a counter without one beside counters that have one, pass "". */
  public Sequence company(String company) {
    return placed("company", company);
  }

  /** Each branch of the company has numbers of its own. Null and "" are as in {@link #company}. */
  public Sequence branch(String branch) {
    return placed("branch", branch);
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

  /**
   * Any definition of docs/protocol.md (`spec`), with other digits, a prefix, or periods. A new sequence with periods needs
   * `utcOffsetMinutes`, such as -180 for Brasilia.
   */
  public Sequence spec(Map<String, ?> spec) {
    if (spec == null || spec.get("utcOffsetMinutes") != null) return with("spec", spec);
    Map<String, Object> marked = new HashMap<>(spec);
    marked.put("lacksOffset", true);
    return with("spec", marked);
  }

  /** The largest number in use: a counter that is not there yet starts behind it. Zero means the start of the sequence. */
  public Sequence startAfter(String last) {
    return with("seedIfAbsent", last);
  }

  /**
   * Looks whether a stored document has a number that comes back from a transaction, which is then set aside. The function may
   * run on a thread of the library. It must use the connection that it gets, and leave it open.
   */
  public Sequence hasDocument(DocumentLookup lookup) {
    return new Sequence(fields, lookup, isReused);
  }

  /**
   * With true, a number of `reserve` or `chain` is issued again after a crash or a time limit. Use it only if your program itself
   * checks whether a document has a number. Default: false, and such a number stays in doubt.
   */
  public Sequence reuse(boolean isReused) {
    return new Sequence(fields, lookup, isReused);
  }

  /** The scope of a number that was issued in this period. */
  Map<String, Object> scopeIn(Object period) {
    Map<String, Object> scope = new HashMap<>(Fields.of(fields.get("scope")));
    scope.put("period", period);
    return scope;
  }

  /** Sets the company or the branch, and whether the program has omitted it. */
  private Sequence placed(String part, String value) {
    List<Object> omitted = new ArrayList<>((List<?>) fields.get("omitted"));
    omitted.remove(part);
    if (value == null) omitted.add(part);
    return scoped(part, value == null ? "" : value).with("omitted", omitted);
  }

  private Sequence scoped(String field, String value) {
    Map<String, Object> scope = new HashMap<>(Fields.of(fields.get("scope")));
    scope.put(field, value);
    return with("scope", scope);
  }

  private Sequence with(String field, Object value) {
    Map<String, Object> more = new HashMap<>(fields);
    more.put(field, value);
    return new Sequence(more, lookup, isReused);
  }

  private static String first(int width) {
    return "0".repeat(Math.max(0, width - 1)) + "1";
  }
}
