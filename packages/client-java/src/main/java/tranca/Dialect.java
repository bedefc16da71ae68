package tranca;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The SQL statements for one database engine. They are read from `dialects.txt`, which is generated from the dialects
 * of the TypeScript client. Those sources explain each statement. A line has a key and a statement, and the key `name`
 * begins a dialect.
 */
final class Dialect {
  private static final Pattern PARAMETER = Pattern.compile("(?<!:):(\\w+)");
  private static final Pattern LIST = Pattern.compile("\\{(\\w+)\\}");
  private static final Pattern PLAIN = Pattern.compile("[\\w./#-]*");
  /** All dialects, in the order in which the client tests whether a database speaks them. */
  static final List<Dialect> ALL = load();
  /** The dialect for any engine that is not recognized. */
  static final Dialect GENERIC = ALL.get(ALL.size() - 1);

  /** A JDBC statement, and the name of the parameter for each of its question marks. */
  static final class Sql {
    final String text;
    final List<String> parameters = new ArrayList<>();

    Sql(String source) {
      Matcher found = PARAMETER.matcher(source);
      while (found.find()) parameters.add(found.group(1));
      text = found.replaceAll("?");
    }

    /** Appends a clause without parameters to a statement. */
    Sql(Sql statement, Sql clause) {
      parameters.addAll(statement.parameters);
      text = statement.text + " " + clause.text;
    }
  }

  final String name;
  private final Map<String, List<Sql>> statements = new HashMap<>();

  private Dialect(String name) {
    this.name = name;
  }

  /**
   * Returns true for SQLite, whose database is a file. It has no replica, so a read is never stale. Also, a write there
   * fails every other transaction that has already read. So the library only reads where it would write on a server.
   */
  boolean isFile() {
    return name.equals("sqlite");
  }

  /** Returns all statements with this key. The list is empty if the engine needs none. */
  List<Sql> all(String key) {
    return statements.getOrDefault(key, List.of());
  }

  boolean has(String key) {
    return statements.containsKey(key);
  }

  Sql get(String key) {
    return statements.get(key).get(0);
  }

  /** Fills in a statement for many rows of one counter. */
  Sql withRows(String key, List<Map<String, Object>> rows) {
    String counter = literal(rows.get(0).get("counter"));
    Function<Function<Map<String, Object>, String>, String> list = item -> rows.stream().map(item).collect(Collectors.joining(", "));
    Function<Map<String, Object>, String> value = row -> literal(row.get("value"));
    Function<Map<String, Object>, String> reservation = row -> literal(row.get("reservation"));
    Function<Map<String, Object>, String> whole =
        row -> "(" + String.join(", ", counter, value.apply(row), reservation.apply(row), "0", literal(row.get("reservedMs"))) + ")";
    Map<String, Function<Map<String, Object>, String>> items = Map.of("values", value, "reservations", reservation, "rows", whole);
    return new Sql(LIST.matcher(get(key).text)
        .replaceAll(found -> found.group(1).equals("counter") ? counter : list.apply(items.get(found.group(1)))));
  }

  /** Returns a value as an SQL literal. Throws for a text that would need escaping. */
  private static String literal(Object value) {
    if (value instanceof Long) return value.toString();
    if (PLAIN.matcher((String) value).matches()) return "'" + value + "'";
    throw new TrancaException("invalid", "tranca_numbers: '" + value + "', expected only A-Z, a-z, 0-9 and _./#-");
  }

  private static List<Dialect> load() {
    List<Dialect> all = new ArrayList<>();
    try (InputStream file = Dialect.class.getResourceAsStream("dialects.txt")) {
      for (String line : new String(file.readAllBytes(), StandardCharsets.UTF_8).split("\\R")) {
        if (line.isEmpty() || line.startsWith("//")) continue;
        String[] parts = line.split(" ", 2);
        if (parts[0].equals("name")) all.add(new Dialect(parts[1]));
        else all.get(all.size() - 1).statements.computeIfAbsent(parts[0], key -> new ArrayList<>()).add(new Sql(parts[1]));
      }
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
    return List.copyOf(all);
  }
}
