package tranca;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * The connection of a draw, after its transaction has ended. A caller of `settle` may still hold it, and it may be the last one of
 * the pool. Or the caller has given it back, and another thread has it now. So the library uses it only where that is proven safe.
 */
final class HeldConnection {
  /** HikariCP makes a new object of this class for each user of a connection. Other pools may share theirs. */
  private static final String HIKARI_CONNECTION = "com.zaxxer.hikari.pool.HikariProxyConnection";

  private final Thread thread = Thread.currentThread();
  private final Connection connection;
  private final TrackedConnection tracker;

  /**
   * Make it on the thread of the draw.
   *
   * @param tracker null if the connection does not come from {@link Numbers#dataSource}
   */
  HeldConnection(Connection connection, TrackedConnection tracker) {
    this.connection = connection;
    this.tracker = tracker;
  }

  /** The connection, if the calling thread still holds it and has begun no further transaction. Otherwise null. */
  Connection take(NumberTable table) {
    if (Thread.currentThread() != thread) return null;
    boolean isHeld = tracker != null ? !tracker.isReleased : connection.getClass().getName().equals(HIKARI_CONNECTION);
    // The tracker would take the library's own COMMIT for the end of a transaction.
    Connection plain = tracker != null ? tracker.connection : connection;
    try {
      return isHeld && !plain.isClosed() && isIdle(table.on(plain)) ? plain : null;
    } catch (SQLException error) {
      return null;
    }
  }

  /** The guard of the table is not enough here: on some engines it misses a transaction that has only read. */
  private static boolean isIdle(Statements sql) throws SQLException {
    boolean isInnoDb = sql.dialect.name.equals("mariadb") || sql.dialect.name.startsWith("mysql");
    return isInnoDb ? !Place.of(sql).isInside(sql) : PgJdbc.isIdle(sql.connection);
  }
}
