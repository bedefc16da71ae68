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

/**
 * Checks whether `tranca_numbers` has lost rows or is a copy. The cluster says which rows to count, and it decides by
 * comparing the counts with its own records.
 */
final class TableCheck {
  /** How long a check waits for each answer of the cluster. */
  private static final Wait ANSWER = Wait.UNINTERRUPTIBLE.atMost(TimeUnit.SECONDS.toNanos(2));
  /** The row with the database's id. A check that writes no mark row looks for this row instead. */
  private static final Map<String, Object> ID_ROW = Map.of("counter", "#database", "mark", "#");

  enum Result {
    CHECKED,
    COPY
  }

  private final Caller session;
  private final DatabaseServer.Timeline timeline = new DatabaseServer.Timeline();
  private volatile boolean hasPassed;
  private volatile long failedNs = System.nanoTime() - Tuning.FAILURE_REPORT_NS;
  /** The time of the cluster's last restore for which this client has already sent its committed numbers, or null. */
  private volatile Object restoredMs;

  TableCheck(Caller session) {
    this.session = session;
  }

  /**
   * Opens and checks the table, and throws `databaseCopied` for a copy. A table in its recorded place opens even if the
   * cluster does not answer, and the settler checks it later.
   */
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

  /** Handles an answer to `sequence.inDoubt`, and returns true if the cluster asks for a check. */
  boolean note(Dialect dialect, long database, Map<String, Object> page) {
    Object lastRestoreMs = page.get("restoredMs");
    if (lastRestoreMs != null && !lastRestoreMs.equals(restoredMs)) sendCommitted(database);
    restoredMs = lastRestoreMs;
    return Boolean.TRUE.equals(page.get("checkDue")) && !isFinal(dialect);
  }

  /** Reports a failed check to the cluster, so that `tranca doctor` can name the error. */
  void reportFailure(long database, Exception error) {
    if (System.nanoTime() - failedNs < Tuning.FAILURE_REPORT_NS) return;
    failedNs = System.nanoTime();
    tell(Map.of("database", database, "failure", cut(DriverErrors.summaryOf(error))));
  }

  /**
   * Tells the cluster that these reservations were not committed. Other clients can then return them after a failover
   * of the database, even if this process has ended.
   */
  void reportUncommitted(long database, List<Long> ids) {
    if (!ids.isEmpty()) tell(Map.of("database", database, "uncommitted", ids));
  }

  /**
   * Runs one check. If it throws, nothing was checked.
   *
   * @param sql a runner that commits each statement
   * @param start `samePlace` or `otherServer` when the table is being opened, and null otherwise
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
    for (int at = 0; at < all.size(); at += Tuning.COMMITTED_MAX) {
      ask("sequence.checkTable", Map.of("database", database, "committed", all.subList(at, Math.min(all.size(), at + Tuning.COMMITTED_MAX))));
    }
  }

  /**
   * Returns true if no further check is needed: an SQLite file that has passed one cannot lose commits while it is
   * open.
   */
  private boolean isFinal(Dialect dialect) {
    return dialect.isFile() && hasPassed;
  }

  /** Sends a report without waiting for the answer, because the cluster stays safe if the report is lost. */
  private void tell(Map<String, ?> fields) {
    session.start("sequence.checkTable", fields);
  }

  private Map<String, Object> ask(String operation, Map<String, ?> fields) {
    return session.await(session.start(operation, fields), ANSWER);
  }

  /**
   * Counts the rows in each span of the task. The list ends early if a statement does not see the new mark row, as on a
   * lagging replica.
   */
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
    StandardCharsets.UTF_8.newEncoder().encode(characters, ByteBuffer.allocate(Tuning.FAILURE_TEXT_BYTES_MAX), true);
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
