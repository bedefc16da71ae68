package tranca;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/** A running `tranca dev --temporary`. The member ends when its standard input is closed, and so at the latest with this process. */
final class TemporaryMember {
  private static final String COMMAND = "tranca dev --temporary";

  final String address;
  private final Process process;
  private final BufferedReader output;
  /** The names of the settings that the running `tranca dev --temporary` accepts on its standard input. */
  private final List<?> knownSettings;

  TemporaryMember() {
    // On Windows, the command `tranca` is a batch script, so it must be started through the shell.
    boolean isWindows = System.getProperty("os.name").startsWith("Windows");
    List<String> command = isWindows ? List.of("cmd", "/c", COMMAND) : List.of("sh", "-c", COMMAND);
    try {
      process = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
      output = new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
      Map<String, Object> started = read("did not start: expected the command tranca on the PATH. If it is there, it has printed the reason");
      address = (String) ((List<?>) started.get("addresses")).get(0);
      knownSettings = (List<?>) started.getOrDefault("settings", List.of());
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  /**
   * Sends a setting (`products` or `date`) to the child process that runs the test server, and waits until the server has
   * applied it.
   */
  synchronized void set(String setting, Object value) {
    if (!knownSettings.contains(setting)) {
      throw new TrancaException("levelTooLow", setting + ": the command tranca on the PATH is too old, expected the version of this client");
    }
    try {
      process.getOutputStream().write((Json.write(Map.of(setting, value)) + "\n").getBytes(StandardCharsets.UTF_8));
      process.getOutputStream().flush();
      Object error = read("has ended").get("error");
      if (error != null) throw new TrancaException("invalid", (String) error);
    } catch (IOException error) {
      throw new TrancaException("unreachable", COMMAND + " has ended: " + error.getMessage());
    }
  }

  /** Stops the member, and waits until the command has ended. */
  synchronized void close() {
    try (BufferedReader rest = output) {
      process.getOutputStream().close();
      rest.transferTo(Writer.nullWriter());
    } catch (IOException error) {
      // A broken pipe means that the child process has ended already, so there is nothing left to stop.
    }
  }

  /**
   * Reads the next line of JSON that the child process prints.
   *
   * @param problem the text for the error that is thrown if the output has ended
   */
  private Map<String, Object> read(String problem) throws IOException {
    String line = output.readLine();
    if (line == null) throw new TrancaException("unreachable", COMMAND + " " + problem);
    return Json.read(line);
  }
}
