package tranca;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * Reads the transaction state that PostgreSQL's driver keeps, which needs no statement. It uses reflection, because the
 * driver is not a dependency.
 */
final class PgJdbc {
  private static final Class<?> CONNECTION = find("org.postgresql.core.BaseConnection");

  private PgJdbc() {}

  /** Returns true if the server has reported an open transaction. Returns false for any other driver. */
  static boolean isInside(Connection connection) {
    return stateOf(connection).equals("OPEN");
  }

  /** Returns true if the server has reported that no transaction is open. Returns false for any other driver. */
  static boolean isIdle(Connection connection) {
    return stateOf(connection).equals("IDLE");
  }

  private static String stateOf(Connection connection) {
    try {
      if (CONNECTION == null || !connection.isWrapperFor(CONNECTION)) return "";
      return String.valueOf(CONNECTION.getMethod("getTransactionState").invoke(connection.unwrap(CONNECTION)));
    } catch (SQLException | ReflectiveOperationException | RuntimeException error) {
      return "";
    }
  }

  private static Class<?> find(String name) {
    try {
      return Class.forName(name, false, PgJdbc.class.getClassLoader());
    } catch (ClassNotFoundException | LinkageError error) {
      return null;
    }
  }
}
