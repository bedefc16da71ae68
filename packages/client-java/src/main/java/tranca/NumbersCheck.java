package tranca;

import java.io.PrintStream;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.sql.DataSource;
import tranca.NumberTable.Outcome;

/**
 * Tries the hard cases of numbers in a transaction on a real database, and prints what holds. It needs two connections and no
 * cluster. It creates the table `tranca_numbers` if it is missing, writes scratch rows there, and deletes them again.
 */
public final class NumbersCheck {
  private static final long ANSWER_S = 5;
  private static final long CASE_S = 20;
  private static final String PASSWORD = "TRANCA_DATABASE_PASSWORD";

  private interface Connector {
    Connection connect() throws SQLException;
  }

  private interface Case {
    /**
     * Returns null if the case passes, or a text that says why this engine cannot be tested. Throws if the case fails.
     */
    String run() throws SQLException;
  }

  private final NumberTable table;
  private final Connection holder;
  private final Connection settler;
  private final String counter = "#check-" + Long.toHexString(new SecureRandom().nextLong());
  private long reservations;

  private NumbersCheck(Connection holder, Connection settler) throws SQLException {
    this.table = NumberTable.open(settler);
    this.holder = holder;
    this.settler = settler;
  }

  /** Takes a JDBC URL and a user. The password is in the variable TRANCA_DATABASE_PASSWORD. Exits with 1 if a case fails. */
  public static void main(String[] args) {
    if (args.length < 1 || args.length > 2 || !args[0].startsWith("jdbc:")) {
      System.err.println("usage: java tranca.NumbersCheck JDBC_URL [USER]\nThe password is read from " + PASSWORD + ".");
      System.exit(2);
    }
    Connector connector = () -> DriverManager.getConnection(args[0], args.length > 1 ? args[1] : null, System.getenv(PASSWORD));
    System.exit(run(connector, System.out) ? 0 : 1);
  }

  /**
   * Runs all cases, and returns true if none has failed. Pass the application's own pool, because its settings are
   * checked too.
   */
  public static boolean run(DataSource source, PrintStream out) {
    return run(Spring.poolOf(source)::getConnection, out);
  }

  private static boolean run(Connector connector, PrintStream out) {
    try (Connection holder = connector.connect(); Connection settler = connector.connect()) {
      return new NumbersCheck(holder, settler).runAll(out);
    } catch (SQLException | TrancaException error) {
      // Hide the URL in DriverManager's message, because it may contain a password.
      out.println("FAILED   database: " + describe(error).replaceAll("(jdbc:\\w+:)\\S+", "$1..."));
      return false;
    }
  }

  private boolean runAll(PrintStream out) throws SQLException {
    out.println("dialect  " + table.dialect.name);
    out.println("place    " + table.describePlace());
    Map<String, Case> cases = new LinkedHashMap<>();
    cases.put("rollback: the row goes with its transaction", this::rollback);
    cases.put("commit: a committed number counts as used", this::commit);
    cases.put("open: an open transaction gets no verdict, and no long wait", this::open);
    cases.put("others: another number is settled meanwhile", this::others);
    cases.put("late: a holder that comes after the verdict is shut out", this::late);
    cases.put("once: a used number is not drawn again", this::once);
    cases.put("autocommit: a draw outside a transaction is refused", this::autocommit);
    cases.put("lost: a rollback in the middle is noticed before the COMMIT", this::lost);
    cases.put("shared: the application's transaction is left alone", this::shared);
    cases.put("prune: old rows are deleted, and the largest stays", this::prune);
    boolean wasAutoCommit = holder.getAutoCommit();
    boolean holds = true;
    for (Map.Entry<String, Case> one : cases.entrySet()) {
      try {
        holder.setAutoCommit(false);
        String unknown = limited(one.getValue());
        out.println(unknown == null ? "ok       " + one.getKey() : "unknown  " + one.getKey() + "\n         " + unknown);
      } catch (ExecutionException error) {
        out.println("FAILED   " + one.getKey() + "\n         " + describe(error.getCause()));
        holds = false;
      } catch (TimeoutException | InterruptedException error) {
        if (error instanceof InterruptedException) Thread.currentThread().interrupt();
        out.println("FAILED   " + one.getKey() + "\n         no answer; rows with the counter " + counter + " may be left");
        for (Connection connection : List.of(holder, settler)) connection.abort(work -> Threads.start("tranca-check", work));
        return false;
      }
      if (!holder.getAutoCommit()) holder.rollback();
    }
    holder.setAutoCommit(wasAutoCommit);
    alone(sql -> sql.within(NumberTable.STATEMENT_TIMEOUT_S).execute("deleteCounter", Map.of("counter", counter)));
    return holds;
  }

  private static String limited(Case one) throws ExecutionException, InterruptedException, TimeoutException {
    FutureTask<String> task = new FutureTask<>(one::run);
    Threads.start("tranca-check", task);
    return task.get(CASE_S, TimeUnit.SECONDS);
  }

  private String rollback() throws SQLException {
    Map<String, Object> row = use(row("10"));
    holder.rollback();
    return expect(Outcome.ABORTED, row);
  }

  private String commit() throws SQLException {
    Map<String, Object> row = use(row("20"));
    holder.commit();
    require(table.hasCommitted(holder, row), "its holder does not see the row after the COMMIT");
    return expect(Outcome.USED, row);
  }

  private String open() throws SQLException {
    Map<String, Object> row = use(row("30"));
    long startedNs = System.nanoTime();
    Outcome verdict;
    try {
      verdict = decide(row);
    } catch (SQLException pending) {
      verdict = null;
    }
    require(verdict == null, "the verdict was " + verdict);
    require(System.nanoTime() - startedNs < TimeUnit.SECONDS.toNanos(ANSWER_S), "the settler waited over " + ANSWER_S + " s");
    holder.commit();
    return expect(Outcome.USED, row);
  }

  private String others() throws SQLException {
    use(row("40"));
    return expect(Outcome.ABORTED, row("41"));
  }

  private String late() throws SQLException {
    Map<String, Object> row = row("50");
    expect(Outcome.ABORTED, row);
    require(table.use(holder, row) == null, "the row was inserted after its tombstone");
    Map<String, Object> next = use(row("51"));
    holder.commit();
    return expect(Outcome.USED, next);
  }

  private String once() throws SQLException {
    use(row("60"));
    holder.commit();
    Map<String, Object> second = row("60");
    require(table.use(holder, second) == null, "the number was inserted twice");
    holder.commit();
    return expect(Outcome.USED_BY_ANOTHER, second);
  }

  private String autocommit() throws SQLException {
    Map<String, Object> row = row("70");
    holder.setAutoCommit(true);
    try {
      table.use(holder, row);
    } catch (NotInTransactionException refusal) {
      return expect(Outcome.ABORTED, row);
    }
    throw new SQLException("the draw was accepted");
  }

  private String lost() throws SQLException {
    if (table.dialect == Dialect.GENERIC) return "this engine does not tell: never go on after a failed statement";
    table.mark(holder);
    require(table.isSameTransaction(holder, table.use(holder, row("80"))), "a healthy transaction counts as lost");
    holder.rollback();
    table.mark(holder);
    String transaction = table.use(holder, row("81"));
    holder.rollback();
    use(row("82"));
    require(!table.isSameTransaction(holder, transaction), "the next transaction was taken for that of the draw");
    return null;
  }

  private String shared() throws SQLException {
    use(row("85"));
    Statements sql = table.on(holder);
    Place place = Place.of(sql);
    if (place.isUnknown() && !place.isInside(sql)) return "this engine does not tell: give Tranca the pool itself";
    try {
      table.guarded(holder, () -> {}, own -> null);
    } catch (TrancaException refusal) {
      if (refusal.code().equals("sharedConnection")) return null;
      throw refusal;
    }
    throw new SQLException("a connection with an open transaction was accepted");
  }

  private String prune() throws SQLException {
    Map<String, Object> old = use(row("90"));
    Map<String, Object> largest = use(row("91"));
    holder.commit();
    List<List<String>> counters =
        alone(sql -> sql.within((int) CASE_S).select("listCounters", Map.of("reservedMs", 2L)));
    require(counters.contains(List.of(counter, "91")), "the counter is not listed with its largest number");
    alone(sql -> table.prune(sql, counter, "91", 2));
    require(!table.hasCommitted(holder, old), "an old row has stayed");
    return expect(Outcome.USED, largest);
  }

  private Map<String, Object> row(String value) {
    return Map.of("counter", counter, "value", value, "reservation", ++reservations, "reservedMs", 1L);
  }

  private Map<String, Object> use(Map<String, Object> row) throws SQLException {
    require(table.use(holder, row) != null, "a new row was not inserted");
    return row;
  }

  private Outcome decide(Map<String, Object> row) throws SQLException {
    return alone(sql -> table.decide(sql, row));
  }

  private <T> T alone(NumberTable.Step<T> step) throws SQLException {
    return table.guarded(settler, () -> {}, step);
  }

  private String expect(Outcome wanted, Map<String, Object> row) throws SQLException {
    Outcome verdict = decide(row);
    require(verdict == wanted, "the verdict was " + verdict + ", expected " + wanted);
    return null;
  }

  private static void require(boolean holds, String otherwise) throws SQLException {
    if (!holds) throw new SQLException(otherwise);
  }

  private static String describe(Throwable error) {
    String text = error.getMessage() == null ? error.toString() : error.getMessage();
    return error.getCause() == null ? text : text + " (" + error.getCause().getMessage() + ")";
  }
}
