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

/** Whether a number has come back because a stored document has it. The text of an error only says where to look. */
final class RollbackCause {
  private static final String STORED = "numberStored";
  /** A violated key has the number, and no look explains why. If that happens again, the cluster passes over the number. */
  private static final String NUMBER_KEY = "numberKey";
  private static final String VIOLATED = "keyViolated";
  private static final String OTHER = "other";
  /** MariaDB names no table, so many keys may have the name in its error. */
  private static final int KEYS_MAX = 200;
  /** A key with more values has too many ways to divide them among fewer columns. */
  private static final int VALUES_MAX = 10;
  /** A number this far below the failing one counts as recent. */
  private static final BigInteger RECENT_MAX = BigInteger.valueOf(100);
  private static final int MESSAGE_MAX = 2_000;
  private static final int LOOK_S = 2;
  /**
   * A value that can be looked for. Other signs would need each engine's and each driver's escapes. An error shows `null` for no
   * value, and three dots at the end of one that is cut short.
   */
  private static final Pattern PLAIN_VALUE = Pattern.compile("(?!null$|.*\\.{3}$)[\\p{L}\\p{N}_ ./#-]*");
  private static final Pattern WORD = Pattern.compile("\\w+");

  /** The result of a look into one unique key. */
  private static final class KeyLook {
    /** How many columns the key has. */
    final int columns;
    /** The columns of the row that has the error's values. Null: there is none. */
    final List<String> row;

    KeyLook(int columns, List<String> row) {
      this.columns = columns;
      this.row = row;
    }
  }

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

  /** Completes the fields of a rollback. The protocol has no cause `numberKey`, so the evidence `duplicateKey` tells it apart. */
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

  /** A program may store the number as an integer, or with fewer zeros. */
  private boolean isInKey(BoundReservation one) {
    String digits = Pattern.quote(one.value.replaceFirst("^0+", ""));
    return key.contains(one.value) || Pattern.compile("(?<!\\d)0*" + digits + "(?!\\d)").matcher(key).find();
  }

  /** Whether the message has this text between the signs with which engines set the values of a key apart. */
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

  /** The known texts stay whole: a prefix or a company may have the separator. */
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
   * Whether a column has a number that the counter has issued shortly before. Its row is then probably the document of that number,
   * and the violated key is another one, such as the number of its order.
   */
  private boolean isRecentNumber(String column) {
    String value = number.value();
    if (column.length() < value.length()) return false;
    String start = column.substring(0, column.length() - value.length());
    String ending = column.substring(start.length());
    boolean isPrefix = (start + value).equals(number.text()) || !start.matches("(?s).*[\\d.]");
    if (!isPrefix || !ending.matches("\\d[\\dA-Z]*") || ending.compareTo(value) >= 0) return false;
    // Numbers with letters have no such distance, so all earlier ones count.
    return !(value + ending).matches("\\d+") || new BigInteger(value).subtract(new BigInteger(ending)).compareTo(RECENT_MAX) <= 0;
  }

  /** Looks into each unique key that the message may be about. Empty: nobody can look. */
  private List<KeyLook> lookUp(Statements sql, List<String> values, String separator) {
    boolean isPlain = values.size() <= VALUES_MAX && values.stream().allMatch(PLAIN_VALUE.asMatchPredicate());
    if (!sql.dialect.has("uniqueKeys") || !isPlain) return List.of();
    String names = listOf(WORD.matcher(violation).results().map(MatchResult::group));
    String ofKeys =
        sql.dialect.get("uniqueKeys").text.replace("{count}", String.valueOf(values.size())).replace("{names}", names).replace("{key}", key);
    try {
      List<List<String>> keys = sql.select(new Dialect.Sql(ofKeys), Map.of());
      if (keys.size() > KEYS_MAX) return List.of();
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

  /** All ways to join neighboring values so that `columns` are left, each as a list of SQL literals. */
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
