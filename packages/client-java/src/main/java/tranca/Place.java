package tranca;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/** The server, catalog and schema that a database connection leads to, and its current transaction. */
final class Place {
  static final List<String> PARTS = List.of("server", "catalog", "schema");

  /** The values of {@link #PARTS}, each `-` if the engine has none. */
  final List<String> parts;
  /** The id of the transaction, or `none` or `unknown`. A transaction that has written nothing may show as `none`. */
  final String transaction;

  Place(List<String> row) {
    parts = row.subList(0, PARTS.size());
    transaction = row.get(PARTS.size());
  }

  static Place of(Statements sql) throws SQLException {
    List<List<String>> rows = sql.select("place", Map.of());
    if (rows.isEmpty()) throw new TrancaException("wrongDatabase", "tranca_numbers has no row #database: open the numbers again");
    return new Place(rows.get(0));
  }

  boolean isOutside() {
    return transaction.equals("none");
  }

  boolean isUnknown() {
    return transaction.equals("unknown");
  }

  /** Returns true if the connection is in a transaction. Returns false if it is not, or if the engine cannot tell. */
  boolean isInside(Statements sql) throws SQLException {
    if (!isUnknown()) return !isOutside();
    // Without autocommit, the driver of SQLite always keeps a transaction open.
    if (sql.dialect.name.equals("sqlite") && !sql.connection.getAutoCommit()) return false;
    try {
      for (Dialect.Sql probe : sql.dialect.all("outside")) sql.execute(probe, Map.of());
      return false;
    } catch (SQLException error) {
      return true;
    }
  }

  static String describe(List<String> parts) {
    return "server " + parts.get(0) + ", catalog " + parts.get(1) + ", schema " + parts.get(2);
  }
}
