package tranca;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Whether a number has come back because a stored document has it. The text of an error only says where to look. */
final class RollbackCause {
  private static final String STORED = "numberStored";
  /** A key of the number, alone or with company and branch, whose row nobody could look for. */
  private static final String NUMBER_KEY = "numberKey";
  private static final String VIOLATED = "keyViolated";
  private static final String OTHER = "other";
  /** MariaDB names no table, so several keys may have the name in its error. */
  private static final int KEYS_MAX = 20;
  private static final int MESSAGE_MAX = 2_000;
  private static final int LOOK_S = 2;
  /** Other values would need each engine's and each driver's escapes. */
  private static final Pattern PLAIN_VALUE = Pattern.compile("[\\p{L}\\p{N}_ ./#-]*");
  private static final Pattern WORD = Pattern.compile("\\w+");

  private final DrawnNumber number;
  private final Sequence sequence;
  /** Null: no error was seen. Empty: it was not about a unique key. */
  private volatile String violation;
  private volatile String key = "";
  private volatile String cause;

  RollbackCause(DrawnNumber number, Sequence sequence) {
    this.number = number;
    this.sequence = sequence;
  }

  /** Takes note of the error that has ended the transaction. */
  void note(Throwable error, Dialect dialect) {
    String message = DriverErrors.violationOf(error, dialect);
    violation = message.substring(0, Math.min(message.length(), MESSAGE_MAX));
    if (violation.isEmpty() || !dialect.has("keyValues")) return;
    Matcher found = Pattern.compile(dialect.get("keyValues").text).matcher(violation);
    if (found.find()) key = found.group(1);
  }

  /** Whether a look may find the number stored. It then joins no block, which has one cause for all its numbers. */
  boolean isSuspect() {
    return key.isEmpty() ? sequence.lookup != null && violation != null && !violation.isEmpty() : isInKey(number.reservation);
  }

  /** Call it when the table has said that the number is aborted. It never throws. */
  void find(Statements sql, Consumer<Exception> onError) {
    if (sequence.lookup != null && number.reservation.companions.isEmpty()) {
      try {
        cause = ask(sql.connection) ? STORED : OTHER;
      } catch (Exception | AssertionError | LinkageError error) {
        onError.accept(new ExecutionException("hasDocument has failed: " + error, error));
      }
    }
    if (cause == null && violation != null) cause = ofError(sql.within(LOOK_S));
  }

  /** Completes the fields of a rollback. A cluster below feature level 8 knows only the evidence. */
  Map<String, Object> addTo(Map<String, Object> why) {
    Map<String, Object> fields = new HashMap<>(why);
    if (STORED.equals(cause) || NUMBER_KEY.equals(cause)) fields.replace("evidence", "duplicateKey");
    if (cause != null && !cause.equals(NUMBER_KEY)) fields.put("cause", cause);
    return fields;
  }

  private boolean ask(Connection connection) throws SQLException {
    try {
      return sequence.lookup.hasDocument(connection, number);
    } finally {
      if (!connection.getAutoCommit()) connection.rollback();
    }
  }

  private boolean isInKey(BoundReservation one) {
    return key.contains(one.value.replaceFirst("^0+", ""));
  }

  private String ofError(Statements sql) {
    if (key.isEmpty()) return violation.isEmpty() ? OTHER : VIOLATED;
    List<BoundReservation> companions = number.reservation.companions;
    if (!isInKey(number.reservation) && companions.stream().noneMatch(this::isInKey)) return OTHER;
    Map<String, Object> scope = Fields.of(sequence.fields.get("scope"));
    String company = String.valueOf(scope.get("company")).strip();
    String branch = String.valueOf(scope.get("branch")).strip();
    // A prefix or a company may have the separator.
    String separator = sql.dialect.get("keySeparator").text;
    String masked = key;
    for (String known : List.of(number.text(), company, branch)) masked = masked.replace(known, known.replace(separator, "\0"));
    List<String> values = new ArrayList<>();
    for (String part : masked.split(separator, -1)) values.add(part.replace("\0", separator).strip());
    List<Boolean> found = lookUp(sql, values);
    if (!found.isEmpty() && !found.contains(true)) return OTHER;
    if (!values.removeAll(List.of(number.text(), number.value())) || !companions.isEmpty()) return VIOLATED;
    if (found.size() == 1) return STORED;
    return values.size() <= 2 && List.of(company, branch).containsAll(values) ? NUMBER_KEY : VIOLATED;
  }

  /** For each unique key that the message may name: whether a row has these values. Empty: nobody can look. */
  private List<Boolean> lookUp(Statements sql, List<String> values) {
    if (!sql.dialect.has("uniqueKeys") || !values.stream().allMatch(PLAIN_VALUE.asMatchPredicate())) return List.of();
    String names = listOf(WORD.matcher(violation).results().map(MatchResult::group));
    String ofKeys = sql.dialect.get("uniqueKeys").text.replace("{count}", String.valueOf(values.size())).replace("{names}", names);
    try {
      List<List<String>> keys = sql.select(new Dialect.Sql(ofKeys), Map.of());
      if (keys.size() > KEYS_MAX) return List.of();
      List<Boolean> found = new ArrayList<>();
      for (List<String> start : keys) {
        found.add(!sql.select(new Dialect.Sql(start.get(0) + " = (" + listOf(values.stream()) + ") LIMIT 1"), Map.of()).isEmpty());
      }
      return found;
    } catch (SQLException | RuntimeException refusal) {
      return List.of();
    }
  }

  private static String listOf(Stream<String> texts) {
    return texts.collect(Collectors.joining("', '", "'", "'"));
  }
}
