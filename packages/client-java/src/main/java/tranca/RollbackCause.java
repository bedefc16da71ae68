package tranca;

import java.math.BigInteger;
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
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds out whether a transaction has failed because a stored document already has its number. The database's error
 * message only suggests where to look, and a query then decides.
 */
final class RollbackCause {
  private static final String STORED = "numberStored";
  /**
   * The cause if a violated key contains the number, but no query can prove a stored document. If that happens again,
   * the cluster skips the number.
   */
  private static final String NUMBER_KEY = "numberKey";
  private static final String VIOLATED = "keyViolated";
  private static final String OTHER = "other";
  /** The largest distance below the failing number at which another number counts as recently issued. */
  private static final BigInteger RECENT_MAX = BigInteger.valueOf(Tuning.RECENT_MAX);
  private static final int LOOK_S = 2;
  /**
   * Matches a key value that can be put into a query. Other characters would need escapes that differ for each engine
   * and driver. It also excludes `null`, and a value that the error message has cut short with three dots.
   */
  private static final Pattern PLAIN_VALUE = Pattern.compile("(?!null$|.*\\.{3}$)[\\p{L}\\p{N}_ ./#-]*");
  private static final Pattern WORD = Pattern.compile("\\w+");

  /** The result of querying one unique key for the values in the error message. */
  private static final class KeyLook {
    final int columns;
    /** The columns of the stored row that has the error's values, or null if there is no such row. */
    final List<String> row;

    KeyLook(int columns, List<String> row) {
      this.columns = columns;
      this.row = row;
    }
  }

  private final DrawnNumber number;
  private final Sequence sequence;
  /**
   * The database's message about the violated unique key. Empty after any other error, and null if no error was seen.
   */
  private volatile String violation;
  private volatile String key = "";
  private volatile String cause;

  RollbackCause(DrawnNumber number, Sequence sequence) {
    this.number = number;
    this.sequence = sequence;
  }

  /** Records the error that has ended the transaction. */
  void note(Throwable error, Dialect dialect) {
    String message = DriverErrors.violationOf(error, dialect);
    violation = message.substring(0, Math.min(message.length(), Tuning.MESSAGE_MAX));
    if (violation.isEmpty() || !dialect.has("keyValues")) return;
    Matcher found = Pattern.compile(dialect.get("keyValues").text).matcher(violation);
    if (found.find()) key = found.group(1);
  }

  /**
   * Returns true if a query may find a stored document with the number. Such a number is settled alone, because a block
   * has one cause for all its numbers.
   */
  boolean isSuspect() {
    return key.isEmpty() ? sequence.lookup != null && violation != null && !violation.isEmpty() : isInKey(number.reservation);
  }

  /** Determines the cause, after the table has shown that the number was not committed. It never throws. */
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

  /**
   * Returns the fields of a rollback request with the cause added. The protocol has no cause `numberKey`, so that one
   * is sent as `keyViolated` with the evidence `duplicateKey`.
   */
  Map<String, Object> addTo(Map<String, Object> why) {
    Map<String, Object> fields = new HashMap<>(why);
    if (STORED.equals(cause) || NUMBER_KEY.equals(cause)) fields.replace("evidence", "duplicateKey");
    if (cause != null) fields.put("cause", cause.equals(NUMBER_KEY) ? VIOLATED : cause);
    return fields;
  }

  private boolean ask(Connection connection) throws SQLException {
    try {
      return sequence.lookup.hasDocument(connection, number);
    } finally {
      if (!connection.getAutoCommit()) connection.rollback();
    }
  }

  /** Returns true if the violated key contains the number, even as an integer or with fewer leading zeros. */
  private boolean isInKey(BoundReservation one) {
    String digits = Pattern.quote(one.value.replaceFirst("^0+", ""));
    return key.contains(one.value) || Pattern.compile("(?<!\\d)0*" + digits + "(?!\\d)").matcher(key).find();
  }

  /**
   * Returns true if the error message contains this text as a whole value of a key, between the engine's delimiters.
   */
  private boolean isInMessage(String text) {
    return Pattern.compile("[(' -]" + Pattern.quote(text) + " *[)',-]").matcher(violation).find();
  }

  private String ofError(Statements sql) {
    if (violation.isEmpty()) return OTHER;
    List<BoundReservation> companions = number.reservation.companions;
    boolean isNamed = companions.isEmpty() && (isInMessage(number.text()) || isInMessage(number.value()));
    String unexplained = isNamed ? NUMBER_KEY : VIOLATED;
    if (key.isEmpty()) return unexplained;
    // A key without the number proves nothing: the database may have cut it short, or store the number in another form.
    if (!isInKey(number.reservation) && companions.stream().noneMatch(this::isInKey)) return VIOLATED;

    String separator = sql.dialect.get("keySeparator").text;
    List<String> values = splitKey(separator);
    List<KeyLook> looks = lookUp(sql, values, separator);
    if (!looks.isEmpty() && looks.stream().allMatch(look -> look.row == null)) return OTHER;
    List<KeyLook> exact = looks.stream().filter(look -> look.columns == values.size()).collect(Collectors.toList());
    if (exact.size() != 1 || exact.get(0).row == null || !companions.isEmpty()) return unexplained;
    List<String> trimmed = values.stream().map(String::strip).collect(Collectors.toList());
    boolean isOfAnother = exact.get(0).row.stream().anyMatch(column -> !trimmed.contains(column) && isRecentNumber(column));
    return (trimmed.contains(number.text()) || trimmed.contains(number.value())) && !isOfAnother ? STORED : unexplained;
  }

  /**
   * Splits the violated key into its values. The number, the company and the branch stay whole, even if they contain
   * the separator.
   */
  private List<String> splitKey(String separator) {
    Map<String, Object> scope = Fields.of(sequence.fields.get("scope"));
    String masked = key;
    for (Object one : List.of(number.text(), scope.get("company"), scope.get("branch"))) {
      String known = one.toString().strip();
      masked = masked.replace(known, known.replace(separator, "\0"));
    }
    return Stream.of(masked.split(Pattern.quote(separator), -1)).map(part -> part.replace("\0", separator)).collect(Collectors.toList());
  }

  /**
   * Returns true if a column holds a number that the counter has issued shortly before. Its row is then probably that
   * number's document, and the violated key is about something else, such as an order number.
   */
  private boolean isRecentNumber(String column) {
    String value = number.value();
    if (column.length() < value.length()) return false;
    String start = column.substring(0, column.length() - value.length());
    String ending = column.substring(start.length());
    boolean isPrefix = (start + value).equals(number.text()) || !start.matches("(?s).*[\\d.]");
    if (!isPrefix || !ending.matches("\\d[\\dA-Z]*") || ending.compareTo(value) >= 0) return false;
    // The distance cannot be computed for numbers with letters, so every earlier one counts as recent.
    return !(value + ending).matches("\\d+") || new BigInteger(value).subtract(new BigInteger(ending)).compareTo(RECENT_MAX) <= 0;
  }

  /** Queries each unique key that the error message may refer to. Returns an empty list if no query is possible. */
  private List<KeyLook> lookUp(Statements sql, List<String> values, String separator) {
    boolean isPlain = values.size() <= Tuning.KEY_VALUES_MAX && values.stream().allMatch(PLAIN_VALUE.asMatchPredicate());
    if (!sql.dialect.has("uniqueKeys") || !isPlain) return List.of();
    String names = listOf(WORD.matcher(violation).results().map(MatchResult::group));
    String ofKeys =
        sql.dialect.get("uniqueKeys").text.replace("{count}", String.valueOf(values.size())).replace("{names}", names).replace("{key}", key);
    try {
      List<List<String>> keys = sql.select(new Dialect.Sql(ofKeys), Map.of());
      if (keys.size() > Tuning.KEYS_MAX) return List.of();
      List<KeyLook> looks = new ArrayList<>();
      for (List<String> one : keys) {
        int columns = Integer.parseInt(one.get(1));
        String rows = divide(values, columns, separator).collect(Collectors.joining("), (", "(", ")"));
        List<List<String>> found = sql.select(new Dialect.Sql(one.get(0) + " IN (" + rows + ") LIMIT 1"), Map.of());
        looks.add(new KeyLook(columns, found.isEmpty() ? null : found.get(0)));
      }
      return looks;
    } catch (SQLException | RuntimeException refusal) {
      return List.of();
    }
  }

  /** Returns all ways to join neighboring values so that `columns` values remain, each as a list of SQL literals. */
  private static Stream<String> divide(List<String> values, int columns, String separator) {
    if (columns == 1) return Stream.of("'" + String.join(separator, values) + "'");
    return IntStream.rangeClosed(1, values.size() - columns + 1).boxed().flatMap(size -> {
      String first = "'" + String.join(separator, values.subList(0, size)) + "', ";
      return divide(values.subList(size, values.size()), columns - 1, separator).map(first::concat);
    });
  }

  private static String listOf(Stream<String> texts) {
    return texts.collect(Collectors.joining("', '", "'", "'"));
  }
}
