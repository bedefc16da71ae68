package tranca;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/** The errors that all clients have for numbers in a transaction. A line of `mistakes.txt` is a name, a code and a text. */
final class Mistake {
  private static final List<String> LINES = load();
  private static final String FORGET = "DELETE FROM tranca_numbers WHERE counter IN ('#server', '#catalog', '#schema'";
  private static final String TEST_COPY =
      "If it is a copy for tests, run: tranca sequence copy --from PRODUCTION_NAMESPACE -n TEST_NAMESPACE -- QUERY_TOOL";

  private Mistake() {}

  static TrancaException of(String name) {
    return of(name, "");
  }

  static TrancaException of(String name, Object detail) {
    String[] parts = LINES.stream().filter(line -> line.startsWith(name + " ")).findFirst().orElseThrow().split(" ", 3);
    return new TrancaException(parts[1], parts[2].replace("{}", String.valueOf(detail)));
  }

  static TrancaException databaseCopied(String part, String found, Collection<String> expected) {
    return new TrancaException("databaseCopied", String.join("\n",
        "tranca_numbers was made in the " + part + " \"" + String.join("\" or \"", expected) + "\", and is in \"" + found + "\" now.",
        TEST_COPY,
        "If it has replaced its original, by a move, a restore or a failover, run: " + FORGET + ")",
        "If it is a second database for real documents, run: " + FORGET + ", '#database')"));
  }

  /** A physical copy is in the place of its original. */
  static TrancaException originalInUse(long database) {
    return new TrancaException("databaseCopied", String.join("\n",
        "another database with the id " + database + " is in use, and this tranca_numbers lacks its latest rows.",
        TEST_COPY,
        "If this is the real one, stop the programs of the other one, and start again"));
  }

  private static List<String> load() {
    try (InputStream file = Mistake.class.getResourceAsStream("mistakes.txt")) {
      return new String(file.readAllBytes(), StandardCharsets.UTF_8).lines().collect(Collectors.toList());
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }
}
