package tranca;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * The application's connection of a draw, which the library would like to use after the transaction has ended. The
 * caller of `settle` may still hold it as the pool's last connection. But the pool may also have given it to another
 * thread. So the library uses it only where that is provably safe.
 */
final class HeldConnection {
  /**
   * The class of HikariCP's connections. Each borrower gets a new object, so an open one still belongs to its borrower.
   * Other pools may reuse their objects.
   */
  private static final String HIKARI_CONNECTION = "com.zaxxer.hikari.pool.HikariProxyConnection";

  private final Thread thread = Thread.currentThread();
  private final Connection connection;
  private final TrackedConnection tracker;

  /**
   * Remembers the connection and the current thread, which must be the thread of the draw.
   *
   * @param tracker null if the connection does not come from {@link Numbers#dataSource}
   */
  HeldConnection(Connection connection, TrackedConnection tracker) {
    this.connection = connection;
    this.tracker = tracker;
  }

  /**
   * Returns the connection if the calling thread still holds it and has begun no further transaction. Otherwise returns
   * null.
   */
  Connection take(NumberTable table) {
    if (Thread.currentThread() != thread) return null;
    boolean isHeld = tracker != null ? !tracker.isReleased : connection.getClass().getName().equals(HIKARI_CONNECTION);
    // Bypass the tracker, which would take the library's own COMMIT for the end of the application's transaction.
    Connection plain = tracker != null ? tracker.connection : connection;
    try {
      return isHeld && !plain.isClosed() && isIdle(table.on(plain)) ? plain : null;
    } catch (SQLException error) {
      return null;
    }
  }

  /**
   * Returns true if the connection is certainly in no transaction. {@link NumberTable#guarded} is not enough for that,
   * because on some engines it misses a transaction that has only read.
   */
  private static boolean isIdle(Statements sql) throws SQLException {
    boolean isInnoDb = sql.dialect.name.equals("mariadb") || sql.dialect.name.startsWith("mysql");
    return isInnoDb ? !Place.of(sql).isInside(sql) : PgJdbc.isIdle(sql.connection);
  }
}
