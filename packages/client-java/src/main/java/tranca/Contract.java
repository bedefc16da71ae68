package tranca;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The operations, events, causes and limits of the protocol. They are read from `contract.txt`, which is generated from
 * the protocol's schemas and has one line for each.
 *
 * <p>In that file, `(fields)` is a row, `{fields}` is a map, and `[item]` is a list. `&lt;word|word&gt;` is a word that
 * is sent as its index, and `#(name code (fields),...)` is one of several rows.
 */
final class Contract {
  static final Contract PROTOCOL = load();

  static final class Operation {
    final String name;
    final long code;
    final boolean isCommand;
    final Schema.Row request;
    final Schema.Row result;

    Operation(String name, long code, boolean isCommand, Schema.Row request, Schema.Row result) {
      this.name = name;
      this.code = code;
      this.isCommand = isCommand;
      this.request = request;
      this.result = result;
    }
  }

  static final class Event {
    final String name;
    final Schema.Row row;

    Event(String name, Schema.Row row) {
      this.name = name;
      this.row = row;
    }
  }

  final Map<String, Long> numbers = new HashMap<>();
  final Map<Long, Event> events = new HashMap<>();
  /**
   * The causes with which a member refuses a request without executing it. Such a refusal does not prove that the
   * session lives.
   */
  final Set<String> nodeCauses = new HashSet<>();
  private final Map<String, Operation> operations = new HashMap<>();

  private Contract() {}

  /** Returns the operation with this name. Throws IllegalArgumentException if there is none. */
  Operation operation(String name) {
    Operation operation = operations.get(name);
    if (operation == null) throw new IllegalArgumentException("'" + name + "' is no operation of the protocol");
    return operation;
  }

  int limit(String name) {
    return numbers.get(name).intValue();
  }

  private static Contract load() {
    Contract contract = new Contract();
    try (InputStream file = Contract.class.getResourceAsStream("contract.txt");
        BufferedReader lines = new BufferedReader(new InputStreamReader(file, StandardCharsets.UTF_8))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (!line.isEmpty() && !line.startsWith("//")) contract.add(new LineReader(line));
      }
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
    return contract;
  }

  private void add(LineReader line) {
    String kind = line.word();
    String name = line.word();
    if (kind.equals("cause")) {
      nodeCauses.add(name);
      return;
    }
    long number = Long.parseLong(line.word());
    if (kind.equals("number")) numbers.put(name, number);
    else if (kind.equals("event")) events.put(number, new Event(name, line.row()));
    else operations.put(name, new Operation(name, number, kind.equals("command"), line.row(), line.row()));
  }

  /** A parser for one line of `contract.txt`. */
  private static final class LineReader {
    private final String text;
    private int at = 0;

    LineReader(String text) {
      this.text = text;
    }

    /** Reads a run of letters, digits and dots, and skips one space after it. */
    String word() {
      int start = at;
      while (at < text.length() && (Character.isLetterOrDigit(text.charAt(at)) || text.charAt(at) == '.')) at++;
      String word = text.substring(start, at);
      skip(' ');
      return word;
    }

    Schema.Row row() {
      expect('(');
      Schema.Row row = new Schema.Row(fields(')'));
      skip(' ');
      return row;
    }

    private Schema schema() {
      switch (text.charAt(at)) {
        case '(':
          return row();
        case '{':
          at++;
          return new Schema.Keyed(fields('}'));
        case '[':
          at++;
          Schema item = schema();
          expect(']');
          return new Schema.ListOf(item);
        case '<':
          at++;
          List<String> words = new ArrayList<>();
          do words.add(word()); while (skip('|'));
          expect('>');
          return new Schema.OneOf(words);
        case '#':
          at++;
          return choice();
        default:
          throw new IllegalStateException("contract.txt: no schema at " + at + " in " + text);
      }
    }

    private Map<String, Schema> fields(char end) {
      Map<String, Schema> fields = new LinkedHashMap<>();
      while (!skip(end)) {
        String name = word();
        fields.put(name, skip(':') ? schema() : Schema.PLAIN);
        skip(',');
      }
      return fields;
    }

    private Schema choice() {
      Map<String, Long> codes = new LinkedHashMap<>();
      Map<String, Schema.Row> rows = new LinkedHashMap<>();
      expect('(');
      while (!skip(')')) {
        String name = word();
        codes.put(name, Long.parseLong(word()));
        rows.put(name, row());
        skip(',');
      }
      return new Schema.Choice(codes, rows);
    }

    private boolean skip(char sign) {
      if (at >= text.length() || text.charAt(at) != sign) return false;
      at++;
      return true;
    }

    private void expect(char sign) {
      if (!skip(sign)) throw new IllegalStateException("contract.txt: expected " + sign + " at " + at + " in " + text);
    }
  }
}
