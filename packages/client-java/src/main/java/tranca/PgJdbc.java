package tranca;

import java.sql.Connection;
import java.sql.SQLException;

/** What PostgreSQL's driver knows without a statement. The driver is no dependency, so it is asked by reflection. */
final class PgJdbc {
  private static final Class<?> CONNECTION = find("org.postgresql.core.BaseConnection");

  private PgJdbc() {}

  /** Whether the server has reported an open transaction. False for any other driver. */
  static boolean isInside(Connection connection) {
    return stateOf(connection).equals("OPEN");
  }

  /** Whether the server has reported that no transaction is open. False for any other driver. */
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
