package tranca;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Lets the cluster compare a table with what it remembers. The cluster says which rows to count, and it alone decides. */
final class TableCheck {
  /** How long a check waits for each answer of the cluster. */
  private static final Wait ANSWER = Wait.UNINTERRUPTIBLE.atMost(TimeUnit.SECONDS.toNanos(2));
  /** The counters of one request. */
  private static final int COMMITTED_MAX = 250;
  /** The cluster hears of a failed check at most this often. */
  private static final long FAILURE_NS = TimeUnit.SECONDS.toNanos(10);
  private static final int TEXT_BYTES_MAX = 200;
  /** A check that writes no mark looks for this row instead. */
  private static final Map<String, Object> ID_ROW = Map.of("counter", "#database", "mark", "#");

  enum Result {
    CHECKED,
    COPY
  }

  private final Caller session;
  private final DatabaseServer.Timeline timeline = new DatabaseServer.Timeline();
  private volatile boolean hasPassed;
  private volatile long failedNs = System.nanoTime() - FAILURE_NS;
  /** The last restore after which the cluster was told the committed numbers. */
  private volatile Object restoredMs;

  TableCheck(Caller session) {
    this.session = session;
  }

  /** A table in its recorded place opens also without an answer: the settler checks it later. A copy gives `databaseCopied`. */
  NumberTable openTable(Connection connection, Consumer<Exception> onError) throws SQLException {
    NumberTable table = NumberTable.open(connection, (sql, id) -> run(sql, id, "otherServer") == Result.CHECKED);
    try {
      if (hasPassed || table.guarded(connection, () -> {}, sql -> run(sql, table.id, "samePlace")) != Result.COPY) return table;
    } catch (SQLException | TrancaException error) {
      onError.accept(error);
      return table;
    }
    throw Mistake.originalInUse(table.id);
  }

  /** Takes note of an answer to sequence.inDoubt, and returns whether it asks for a check. */
  boolean note(Dialect dialect, long database, Map<String, Object> page) {
    Object lastRestoreMs = page.get("restoredMs");
    if (lastRestoreMs != null && !lastRestoreMs.equals(restoredMs)) sendCommitted(database);
    restoredMs = lastRestoreMs;
    return Boolean.TRUE.equals(page.get("checkDue")) && !isFinal(dialect);
  }

  /** Lets `tranca doctor` name the error. */
  void reportFailure(long database, Exception error) {
    if (System.nanoTime() - failedNs < FAILURE_NS) return;
    failedNs = System.nanoTime();
    tell(Map.of("database", database, "failure", cut(DriverErrors.summaryOf(error))));
  }

  /** Lets other clients return these reservations after a failover, if this process has ended by then. */
  void reportUncommitted(long database, List<Long> ids) {
    if (!ids.isEmpty()) tell(Map.of("database", database, "uncommitted", ids));
  }

  /**
   * After an error of the database or the cluster, nothing was checked.
   *
   * @param sql commits each statement
   * @param start null, except when the table is opened
   */
  Result run(Statements sql, long database, String start) throws SQLException {
    if (isFinal(sql.dialect)) return Result.CHECKED;
    DatabaseServer server = DatabaseServer.mustBeWritable(sql);
    boolean readsOnly = sql.dialect.isFile();
    Map<String, Object> request =
        new HashMap<>(Map.of("database", database, "address", cut(server.address), "catalog", cut(server.catalog), "readsOnly", readsOnly));
    if (start != null) request.put("start", start);
    Map<String, Object> answer = ask("sequence.checkTable", request);
    for (Object inserted = ""; answer.get("task") != null; ) {
      Map<String, Object> task = Fields.of(answer.get("task"));
      pause((Long) task.get("waitMs"));
      if (!task.get("mark").equals(inserted) && !readsOnly) {
        inserted = task.get("mark");
        sql.execute("tombstone", Map.of("counter", task.get("counter"), "value", inserted, "reservation", 0L, "reservedMs", 0L));
      }
      Map<String, Object> report = new HashMap<>(request);
      report.putAll(Map.of("task", task, "counts", count(sql, task, readsOnly ? ID_ROW : task), "timeline", timeline.read(sql)));
      answer = ask("sequence.checkTable", report);
    }
    if ("copy".equals(answer.get("verdict"))) return Result.COPY;
    if (!"checked".equals(answer.get("verdict"))) {
      throw Mistake.of("unreadRow");
    }
    hasPassed = true;
    if (answer.get("prune") != null) {
      Map<String, Object> prune = Fields.of(answer.get("prune"));
      sql.execute("deleteMarks", Map.of("marks", prune.get("counter"), "mark", prune.get("mark")));
    }
    return Result.CHECKED;
  }

  private void sendCommitted(long database) {
    List<Map<String, String>> all = new ArrayList<>();
    CommittedNumbers.OF_PROCESS.of(database).forEach((counter, value) -> all.add(Map.of("counter", counter, "value", value)));
    for (int at = 0; at < all.size(); at += COMMITTED_MAX) {
      ask("sequence.checkTable", Map.of("database", database, "committed", all.subList(at, Math.min(all.size(), at + COMMITTED_MAX))));
    }
  }

  /** A file does not go back while it is open. */
  private boolean isFinal(Dialect dialect) {
    return dialect.isFile() && hasPassed;
  }

  /** The cluster is safe without these reports, so nobody waits for the answer. */
  private void tell(Map<String, ?> fields) {
    session.start("sequence.checkTable", fields);
  }

  private Map<String, Object> ask(String operation, Map<String, ?> fields) {
    return session.await(session.start(operation, fields), ANSWER);
  }

  /** The list ends early if a statement does not see the new mark, as on a lagging replica. */
  private static List<Long> count(Statements sql, Map<String, Object> task, Map<String, Object> mark) throws SQLException {
    List<Long> counts = new ArrayList<>();
    for (Object one : (List<?>) task.get("spans")) {
      Map<String, Object> span = Fields.of(one);
      Map<String, Object> values = Map.of("counter", span.get("counter"), "value", span.get("from"), "last", span.get("to"),
          "marks", mark.get("counter"), "mark", mark.get("mark"));
      List<List<String>> rows = sql.within(NumberTable.STATEMENT_TIMEOUT_S).select("countSpan", values);
      if (rows.isEmpty()) break;
      counts.add(Statements.number(rows.get(0).get(0)));
    }
    return counts;
  }

  private static String cut(String text) {
    CharBuffer characters = CharBuffer.wrap(text);
    StandardCharsets.UTF_8.newEncoder().encode(characters, ByteBuffer.allocate(TEXT_BYTES_MAX), true);
    return text.substring(0, characters.position());
  }

  private static void pause(long ms) {
    try {
      if (ms > 0) Thread.sleep(ms);
    } catch (InterruptedException error) {
      Thread.currentThread().interrupt();
      throw new TrancaException("aborted", "sequence.checkTable: the thread was interrupted");
    }
  }
}
