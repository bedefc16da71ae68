package tranca;

import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;

/**
 * Destroys a pooled connection. Returning it to the pool is not enough after a failed transaction: the pool turns
 * autocommit on, so a late statement of that transaction would commit.
 */
final class Connections {
  private Connections() {}

  /**
   * Destroys a connection that was rolled back. H2 and SQLite ignore `abort`, so their connection only returns to the
   * pool.
   */
  static void discard(DataSource pool, Connection connection, NumberTable table) {
    quietly(() -> connection.abort(Runnable::run));
    // HikariCP's `evictConnection` avoids a warning in its log, and works with any SQLSTATE for a closed connection.
    quietly(() -> {
      if (NumberTable.isBroken(connection)) pool.getClass().getMethod("evictConnection", Connection.class).invoke(pool, connection);
    });
    // Other pools notice a dead connection only when a statement fails, so run one.
    quietly(() -> Place.of(table.on(connection)));
    quietly(connection::rollback);
    quietly(connection::close);
  }

  interface Call {
    void run() throws SQLException, ReflectiveOperationException;
  }

  static void quietly(Call call) {
    try {
      call.run();
    } catch (SQLException | ReflectiveOperationException | RuntimeException | AbstractMethodError expected) {
      // The connection is already closed, or its driver or pool lacks the method.
    }
  }
}
