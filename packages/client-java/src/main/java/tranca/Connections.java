package tranca;

import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;

/** Ends a connection of a pool. To give it back is not enough: the pool turns autocommit on while a late statement may run. */
final class Connections {
  private Connections() {}

  /** After its ROLLBACK. H2 and SQLite ignore `abort`, so their connection only goes back. */
  static void discard(DataSource pool, Connection connection, NumberTable table) {
    quietly(() -> connection.abort(Runnable::run));
    // This method of HikariCP spares its warning, and works whatever SQLSTATE the driver gives a closed connection.
    quietly(() -> {
      if (NumberTable.isBroken(connection)) pool.getClass().getMethod("evictConnection", Connection.class).invoke(pool, connection);
    });
    // Otherwise a pool learns of the end only from a statement that fails.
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
      // The connection has ended, or its driver or pool lacks the method.
    }
  }
}
