package tranca;

import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import javax.sql.DataSource;

/**
 * The table `tranca_numbers` in the application's database: the record of which numbers were committed.
 *
 * <p>A used number has a row with `aborted = 0`, written in the transaction of its document. A reservation that was not
 * committed gets a tombstone, `aborted = reservation`. Both have the same primary key. So the database makes a tombstone wait
 * for the open transaction, and refuses a transaction that comes after it.
 */
final class NumberTable {
  /** What the table says of a reservation. */
  enum Outcome {
    /** Its transaction has committed the number. */
    USED,
    /** Another transaction has committed the number: in emergency mode, before a restore, or after it was returned. */
    USED_BY_ANOTHER,
    ABORTED
  }

  private static final String CREATE = "CREATE TABLE tranca_numbers ("
      + "counter VARCHAR(100) NOT NULL, serial_no VARCHAR(64) NOT NULL, reservation NUMERIC(19) NOT NULL, "
      + "aborted NUMERIC(19) NOT NULL, reserved_ms NUMERIC(19) NOT NULL, "
      + "PRIMARY KEY (counter, serial_no, reservation), UNIQUE (counter, serial_no, aborted))";
  private static final String INSERT =
      "INSERT INTO tranca_numbers (counter, serial_no, reservation, aborted, reserved_ms) VALUES ";
  private static final String READ_ID = "SELECT reservation FROM tranca_numbers WHERE counter = '#database' AND serial_no = '#'";
  private static final Pattern LITERAL = Pattern.compile("[A-Za-z0-9_./#-]*");
  /** A frozen transaction would make a tombstone wait without a limit. JDBC counts in seconds. */
  private static final int DECIDE_TIMEOUT_S = 1;
  private static final int STATEMENT_TIMEOUT_S = 60;
  /** Statements in the application's transaction wait as long as its own do. */
  private static final int DRIVER_TIMEOUT = -1;

  /** Tells this database from others that use the same sequences. */
  final long id;
  private final DataSource source;

  /** Creates the table if it is missing. Many processes may do that at once. */
  NumberTable(DataSource source) throws SQLException {
    this.source = source;
    id = withConnection(NumberTable::readOrCreateId);
  }

  /** Reads in the application's open transaction. Null: nothing is committed. */
  Outcome read(Connection connection, BoundReservation number) throws SQLException {
    return outcomeOf(select(connection, selectOf(number), DRIVER_TIMEOUT), number);
  }

  /** Records the number as used, in the transaction of its document. */
  void use(Connection connection, BoundReservation number) throws SQLException {
    execute(connection, insertOf(number, 0), DRIVER_TIMEOUT);
  }

  /**
   * Reads on the connection whose transaction has just ended, so a missing row will never come. The read is necessary: a
   * savepoint may have taken the row back, and PostgreSQL turns the COMMIT of a failed transaction into a rollback.
   */
  Outcome readEnded(Connection connection, BoundReservation number) throws SQLException {
    Outcome outcome = readAlone(connection, number);
    return outcome == null ? Outcome.ABORTED : outcome;
  }

  /**
   * Decides what became of a reservation, whatever its holder does.
   *
   * @throws SQLException if the holder's transaction is still open, or the database is away
   */
  Outcome decide(BoundReservation number) throws SQLException {
    return withConnection(connection -> {
      Outcome before = readAlone(connection, number);
      if (before != null) return before;
      try {
        executeAlone(connection, insertOf(number, number.id), DECIDE_TIMEOUT_S);
        return Outcome.ABORTED;
      } catch (SQLException error) {
        // Drivers name a violated key in many ways. The row that violated it says the same everywhere.
        Outcome after = readAlone(connection, number);
        if (after == null) throw error;
        return after;
      }
    });
  }

  /**
   * Deletes the rows of used numbers that were reserved before this time; all of these must be settled. The largest number of
   * each counter stays, because emergency mode counts on from it. Tombstones stay, because a process may sleep for any time.
   */
  void prune(long beforeMs) throws SQLException {
    String used = "aborted = 0 AND reservation > 0";
    String largest = "SELECT counter, MAX(serial_no) FROM tranca_numbers WHERE " + used + " GROUP BY counter";
    withConnection(connection -> {
      for (List<String> row : selectAlone(connection, largest, STATEMENT_TIMEOUT_S)) {
        if (row.get(0).startsWith("#")) continue;
        String older = "counter = " + literal(row.get(0)) + " AND serial_no < " + literal(row.get(1));
        String delete = "DELETE FROM tranca_numbers WHERE " + used + " AND " + older + " AND reserved_ms < " + beforeMs;
        executeAlone(connection, delete, STATEMENT_TIMEOUT_S);
      }
      return null;
    });
  }

  private static long readOrCreateId(Connection connection) throws SQLException {
    SQLException failure = new SQLException("the table tranca_numbers cannot be read or created");
    Long id = readId(connection, failure);
    if (id != null) return id;
    long newId = 1 + (new SecureRandom().nextLong() >>> 16);
    // Each statement fails if another process was quicker. Only the result counts.
    for (String sql : List.of(CREATE, INSERT + "('#database', '#', " + newId + ", 0, 0)")) {
      try {
        executeAlone(connection, sql, STATEMENT_TIMEOUT_S);
      } catch (SQLException error) {
        if (failure.getCause() == null) failure.initCause(error);
      }
    }
    id = readId(connection, failure);
    if (id == null) throw failure;
    return id;
  }

  private static Long readId(Connection connection, SQLException failure) {
    try {
      List<List<String>> rows = selectAlone(connection, READ_ID, STATEMENT_TIMEOUT_S);
      return rows.isEmpty() ? null : Long.valueOf(rows.get(0).get(0));
    } catch (SQLException error) {
      failure.addSuppressed(error);
      return null;
    }
  }

  private static Outcome readAlone(Connection connection, BoundReservation number) throws SQLException {
    return outcomeOf(selectAlone(connection, selectOf(number), DECIDE_TIMEOUT_S), number);
  }

  private static String selectOf(BoundReservation number) {
    return "SELECT reservation, aborted FROM tranca_numbers WHERE counter = " + literal(number.counter)
        + " AND serial_no = " + literal(number.value) + " AND aborted IN (0, " + number.id + ")";
  }

  private static Outcome outcomeOf(List<List<String>> rows, BoundReservation number) {
    for (List<String> row : rows) {
      if (!row.get(1).equals("0")) continue;
      return row.get(0).equals(Long.toString(number.id)) ? Outcome.USED : Outcome.USED_BY_ANOTHER;
    }
    return rows.isEmpty() ? null : Outcome.ABORTED;
  }

  private static String insertOf(BoundReservation number, long aborted) {
    return INSERT + "(" + literal(number.counter) + ", " + literal(number.value) + ", " + number.id + ", " + aborted + ", "
        + number.reservedMs + ")";
  }

  /** All clients send the same SQL, with literals. Only text that needs no escaping is allowed. */
  private static String literal(String text) {
    if (LITERAL.matcher(text).matches()) return "'" + text + "'";
    throw new TrancaException("invalid", "tranca_numbers: '" + text + "', expected only A-Z, a-z, 0-9 and _./#-");
  }

  // -- connections and statements ------------------------------------------------------------------------------

  private interface Step<T> {
    T run(Connection connection) throws SQLException;
  }

  /** A pool gets its connection back as it gave it. */
  private <T> T withConnection(Step<T> step) throws SQLException {
    try (Connection connection = source.getConnection()) {
      // A dirty read would take an open transaction for a committed one.
      if (connection.getTransactionIsolation() != Connection.TRANSACTION_READ_UNCOMMITTED) return step.run(connection);
      connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
      try {
        return step.run(connection);
      } finally {
        connection.setTransactionIsolation(Connection.TRANSACTION_READ_UNCOMMITTED);
      }
    }
  }

  /** Runs one statement as a whole transaction, with or without autocommit. */
  private static <T> T alone(Connection connection, Step<T> step) throws SQLException {
    if (connection.getAutoCommit()) return step.run(connection);
    try {
      T result = step.run(connection);
      connection.commit();
      return result;
    } catch (SQLException error) {
      try {
        connection.rollback();
      } catch (SQLException second) {
        error.addSuppressed(second);
      }
      throw error;
    }
  }

  private static List<List<String>> selectAlone(Connection connection, String sql, int timeoutS) throws SQLException {
    return alone(connection, same -> select(same, sql, timeoutS));
  }

  private static void executeAlone(Connection connection, String sql, int timeoutS) throws SQLException {
    alone(connection, same -> execute(same, sql, timeoutS));
  }

  private static int execute(Connection connection, String sql, int timeoutS) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      if (timeoutS != DRIVER_TIMEOUT) statement.setQueryTimeout(timeoutS);
      return statement.executeUpdate(sql);
    }
  }

  /** The rows, each as the texts of its columns. */
  private static List<List<String>> select(Connection connection, String sql, int timeoutS) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      if (timeoutS != DRIVER_TIMEOUT) statement.setQueryTimeout(timeoutS);
      try (ResultSet found = statement.executeQuery(sql)) {
        List<List<String>> rows = new ArrayList<>();
        while (found.next()) {
          List<String> row = new ArrayList<>();
          for (int column = 1; column <= found.getMetaData().getColumnCount(); column++) row.add(found.getString(column));
          rows.add(row);
        }
        return rows;
      }
    }
  }
}
