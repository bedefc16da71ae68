package tranca;

import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs the statements of a dialect on one connection, with bind parameters. */
final class Statements {
  final Connection connection;
  final Dialect dialect;
  /** The time limit for each statement, in seconds. With zero, the application's own setting applies. */
  private final int timeoutS;
  private final boolean commitsEach;
  private final Runnable beforeEach;

  /** Creates a runner for the application's transaction. It never commits or rolls back. */
  Statements(Connection connection, Dialect dialect) {
    this(connection, dialect, 0, false, () -> {});
  }

  private Statements(Connection connection, Dialect dialect, int timeoutS, boolean commitsEach, Runnable beforeEach) {
    this.connection = connection;
    this.dialect = dialect;
    this.timeoutS = timeoutS;
    this.commitsEach = commitsEach;
    this.beforeEach = beforeEach;
  }

  /** Returns a runner that commits each statement. Use it only on a connection without work of the application. */
  Statements alone() throws SQLException {
    return new Statements(connection, dialect, timeoutS, !connection.getAutoCommit(), beforeEach);
  }

  Statements within(int seconds) {
    return new Statements(connection, dialect, seconds, commitsEach, beforeEach);
  }

  Statements announcing(Runnable beforeEach) {
    return new Statements(connection, dialect, timeoutS, commitsEach, beforeEach);
  }

  /** Runs a statement, and returns its rows as the trimmed texts of their columns. An INSERT may return rows too. */
  List<List<String>> select(String key, Map<String, ?> values) throws SQLException {
    return select(dialect.get(key), values);
  }

  List<List<String>> select(Dialect.Sql sql, Map<String, ?> values) throws SQLException {
    return run(sql, values, statement -> {
      if (!statement.execute()) return List.of();
      try (ResultSet found = statement.getResultSet()) {
        List<List<String>> rows = new ArrayList<>();
        int columns = found.getMetaData().getColumnCount();
        while (found.next()) {
          List<String> row = new ArrayList<>();
          for (int column = 1; column <= columns; column++) row.add(String.valueOf(found.getString(column)).strip());
          rows.add(row);
        }
        return rows;
      }
    });
  }

  /** Returns true if the statement's first value is a number above zero. */
  boolean finds(String key, Map<String, ?> values) throws SQLException {
    List<List<String>> rows = select(key, values);
    return !rows.isEmpty() && number(rows.get(0).get(0)) > 0;
  }

  /** Runs a statement, and returns the number of changed rows. */
  int execute(String key, Map<String, ?> values) throws SQLException {
    return execute(dialect.get(key), values);
  }

  int execute(Dialect.Sql sql, Map<String, ?> values) throws SQLException {
    return run(sql, values, PreparedStatement::executeUpdate);
  }

  /** Parses a whole number. Some drivers write a NUMERIC with a decimal point or an exponent. */
  static long number(String text) {
    return new BigDecimal(text).longValueExact();
  }

  private interface Call<T> {
    T on(PreparedStatement statement) throws SQLException;
  }

  private <T> T run(Dialect.Sql sql, Map<String, ?> values, Call<T> call) throws SQLException {
    beforeEach.run();
    try {
      T result;
      try (PreparedStatement statement = connection.prepareStatement(sql.text); Limit limit = new Limit(statement)) {
        int at = 0;
        for (String name : sql.parameters) {
          Object value = values.get(name);
          if (value instanceof String) statement.setString(++at, (String) value);
          else statement.setLong(++at, (Long) value);
        }
        result = call.on(statement);
      }
      if (commitsEach) connection.commit();
      return result;
    } catch (SQLException error) {
      try {
        if (commitsEach) connection.rollback();
      } catch (SQLException second) {
        if (second != error) error.addSuppressed(second);
      }
      throw error;
    }
  }

  /**
   * Sets the time limit of one statement, and restores the old one afterwards, because H2 keeps it for the whole
   * connection.
   */
  private final class Limit implements AutoCloseable {
    private final Statement statement;
    private final int beforeS;

    Limit(Statement statement) throws SQLException {
      this.statement = statement;
      beforeS = timeoutS == 0 ? 0 : statement.getQueryTimeout();
      if (timeoutS != 0) statement.setQueryTimeout(timeoutS);
    }

    @Override
    public void close() throws SQLException {
      if (timeoutS != 0) statement.setQueryTimeout(beforeS);
    }
  }
}
