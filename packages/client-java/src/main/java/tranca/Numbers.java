package tranca;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import javax.sql.DataSource;

/**
 * Gapless numbers that commit together with the application's rows. Whatever dies at whatever point, a committed number is
 * confirmed and an uncommitted one returns. All threads share one object for each database.
 *
 * <pre>{@code
 * Numbers numbers = tranca.numbers(dataSource);
 * numbers.transaction(connection, draw -> insertOrder(connection, draw.next(maria, orders).text()));
 * }</pre>
 */
public final class Numbers implements AutoCloseable {
  /** After this time any client may settle a number. A longer transaction is safe: the database makes the others wait. */
  private static final long TTL_MS = 10_000;
  /** How many numbers that are on documents already one draw passes over. */
  private static final int SKIPS_MAX = 10_000;

  /** Draws numbers in the transaction of {@link #transaction}. */
  public interface Draw {
    DrawnNumber next(Owner owner, Sequence sequence) throws SQLException;
  }

  /** The statements of one transaction. It neither commits nor rolls back, except to a savepoint. */
  @FunctionalInterface
  public interface Work<T, E extends Exception> {
    T run(Draw draw) throws SQLException, E;
  }

  private final NumberTable table;
  private final Settler settler;

  Numbers(Session session, DataSource source, Consumer<Exception> onError) throws SQLException {
    table = new NumberTable(source);
    settler = new Settler(session, table, onError);
    settler.start();
  }

  /** The id of the database, as the cluster's list of numbers in doubt shows it. */
  public long database() {
    return table.id;
  }

  /**
   * Runs `work` and commits, or rolls back if it throws. Then it settles the numbers that were drawn. Autocommit is off
   * meanwhile. If the COMMIT throws, {@link DrawnNumber#settle} says whether it took effect.
   */
  public <T, E extends Exception> T transaction(Connection connection, Work<T, E> work) throws SQLException, E {
    boolean wasAutoCommit = connection.getAutoCommit();
    connection.setAutoCommit(false);
    Transaction transaction = new Transaction(connection);
    try {
      T result = work.run(transaction);
      transaction.commit();
      return result;
    } catch (Throwable error) {
      transaction.rollback(error);
      throw error;
    } finally {
      transaction.finish(wasAutoCommit);
    }
  }

  /**
   * Draws a number in a transaction that the application, or its framework, begins and ends. Call {@link DrawnNumber#settle}
   * after the end. A number that was drawn after a savepoint is void after a rollback to that savepoint.
   *
   * @throws SQLException if the row cannot be written: the transaction must then be rolled back
   * @throws IllegalArgumentException if autocommit is on
   */
  public DrawnNumber draw(Connection connection, Owner owner, Sequence sequence) throws SQLException {
    List<DrawnNumber> unsettled = new ArrayList<>();
    try {
      return draw(connection, owner, sequence, unsettled);
    } catch (SQLException | RuntimeException error) {
      unsettled.forEach(settler::settleSoon);
      throw error;
    }
  }

  /** Settles the numbers of lost holders now, as a thread does every two seconds. Returns how many stay in doubt. */
  public int settleDoubts() {
    return settler.round();
  }

  /** Ends the background work, for example before the pool closes. The end of the session does the same. */
  @Override
  public void close() {
    settler.stop();
  }

  /** `unsettled` gets the number that somebody must settle, also if its row cannot be written. */
  private DrawnNumber draw(Connection connection, Owner owner, Sequence sequence, List<DrawnNumber> unsettled)
      throws SQLException {
    if (connection.getAutoCommit()) {
      throw new IllegalArgumentException("connection: autocommit is on, expected an open transaction");
    }
    for (int skips = 0; skips < SKIPS_MAX; skips++) {
      DrawnNumber number = reserve(owner, sequence);
      unsettled.add(number);
      NumberTable.Outcome outcome = table.read(connection, number.reservation);
      if (outcome == null) {
        table.use(connection, number.reservation);
        return number;
      }
      // Emergency mode, or a cluster before its restore, has used it; or this process slept and was shut out.
      number.reservation.report(outcome, table.id);
      unsettled.remove(number);
    }
    String problem = SKIPS_MAX + " numbers in a row of " + sequence.fields.get("name") + " are on documents already";
    throw new TrancaException("database", problem + ": set the counter with tranca sequence set");
  }

  private DrawnNumber reserve(Owner owner, Sequence sequence) {
    Map<String, Object> asked = owner.fields(sequence);
    asked.putAll(Map.of("ttlMs", TTL_MS, "database", table.id));
    Map<String, Object> result = owner.session.request("sequence.reserve", asked);
    Map<String, Object> fields = new HashMap<>(Map.of("owner", owner.name(), "scope", sequence.scopeIn(result.get("period"))));
    fields.putAll(Map.of("name", asked.get("name"), "value", result.get("value"), "id", result.get("id")));
    if (result.get("row") == null) {
      owner.session.request("sequence.rollback", fields);
      throw new TrancaException("levelTooLow", "numbers in a transaction need a newer cluster: upgrade its members");
    }
    return new DrawnNumber(settler, new BoundReservation(owner.session, fields, Fields.of(result.get("row"))), result);
  }

  /** One call of {@link #transaction}. */
  private final class Transaction implements Draw {
    private final Connection connection;
    private final List<DrawnNumber> unsettled = new ArrayList<>();
    private boolean isOpen = true;
    /** The last COMMIT or ROLLBACK went through. */
    private boolean hasEnded;
    /** A COMMIT has failed. It may still take effect, also if the driver has connected again for the ROLLBACK. */
    private boolean isUncertain;

    Transaction(Connection connection) {
      this.connection = connection;
    }

    @Override
    public synchronized DrawnNumber next(Owner owner, Sequence sequence) throws SQLException {
      if (!isOpen) throw new IllegalStateException("draw: its transaction has ended, expected a call inside the work");
      return draw(connection, owner, sequence, unsettled);
    }

    synchronized void commit() throws SQLException {
      isOpen = false;
      isUncertain = true;
      connection.commit();
      isUncertain = false;
      hasEnded = true;
    }

    synchronized void rollback(Throwable cause) {
      isOpen = false;
      try {
        connection.rollback();
        hasEnded = true;
      } catch (SQLException | RuntimeException error) {
        if (error != cause) cause.addSuppressed(error);
      }
    }

    synchronized void finish(boolean wasAutoCommit) {
      // Turning autocommit on would commit a transaction that is still open.
      if (wasAutoCommit && hasEnded) {
        try {
          connection.setAutoCommit(true);
        } catch (SQLException ignored) {
          // The connection broke after the end. Its next use says so; the result of this transaction stands.
        }
      }
      for (DrawnNumber number : unsettled) {
        boolean isSettled = hasEnded && !isUncertain && number.settle(connection) != Settlement.PENDING;
        if (!isSettled) settler.settleSoon(number);
      }
    }
  }
}
