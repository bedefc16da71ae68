package tranca;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The errors about numbers in a transaction that all client libraries share. Each line of `mistakes.txt` has a name, a
 * code and a text.
 */
final class Mistake {
  private static final List<String> LINES = load();

  private Mistake() {}

  static TrancaException of(String name) {
    return of(name, "");
  }

  static TrancaException of(String name, Object detail) {
    String[] parts = lineOf(name).split(" ", 3);
    return new TrancaException(parts[1], parts[2].replace("\\n", "\n").replace("{}", String.valueOf(detail)));
  }

  static TrancaException databaseCopied(String part, String found, Collection<String> expected) {
    return of("databaseCopied", "the " + part + " \"" + String.join("\" or \"", expected) + "\", and is in \"" + found + "\" now");
  }

  /** Returns the error for a physical copy of a database, which reports the same place as its original. */
  static TrancaException originalInUse(long database) {
    return of("originalInUse", database);
  }

  /** Returns the codes with which database drivers report this kind of error. */
  static List<String> driverCodes(String kind) {
    return List.of(lineOf("codes." + kind).split(" ", 2)[1].split(" "));
  }

  private static String lineOf(String name) {
    return LINES.stream().filter(line -> line.startsWith(name + " ")).findFirst().orElseThrow();
  }

  private static List<String> load() {
    try (InputStream file = Mistake.class.getResourceAsStream("mistakes.txt")) {
      return new String(file.readAllBytes(), StandardCharsets.UTF_8).lines().collect(Collectors.toList());
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }
}
