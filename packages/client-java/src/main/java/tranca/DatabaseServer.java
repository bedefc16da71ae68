package tranca;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/**
 * The facts that the client checks about a database server before it writes there. A row that is written on a replica
 * can stop the replication.
 */
final class DatabaseServer {
  final String address;
  final String catalog;
  private final boolean isReadOnly;

  private DatabaseServer(Statements sql) {
    List<String> row = read(sql, "server", "0", "-", "-");
    isReadOnly = row.get(0).equals("1");
    address = row.get(1);
    catalog = row.get(2);
  }

  /**
   * Throws if the server is read-only. The client must check that itself, because such a server may still let a
   * privileged user write.
   */
  static DatabaseServer mustBeWritable(Statements sql) {
    DatabaseServer server = new DatabaseServer(sql);
    if (server.isReadOnly) throw Mistake.of("readOnly", server.address);
    return server;
  }

  /** Throws if the server is read-only or a replica. It is used before `tranca_numbers` accepts a new server. */
  static void mustBePrimary(Statements sql) {
    DatabaseServer server = new DatabaseServer(sql);
    if (server.isReadOnly || read(sql, "isReplica", "0").get(0).equals("1")) throw Mistake.of("replica", server.address);
  }

  /**
   * Reads a text that identifies the database server and changes in a failover. If no such text can be read, the check
   * of the table fails, because the server may be another one.
   */
  static final class Timeline {
    private volatile boolean isHidden;

    String read(Statements sql) throws SQLException {
      if (!sql.dialect.has("timeline")) return "-";
      try {
        if (!isHidden) return sql.select("timeline", Map.of()).get(0).get(0);
      } catch (SQLException error) {
        if (!sql.dialect.has("started")) throw error;
      }
      String name = sql.select("started", Map.of()).get(0).get(0);
      isHidden = true;
      return name;
    }
  }

  /**
   * Returns the first row of a statement. Returns `unknown` if the engine lacks the statement, or if it fails, for
   * example for lack of a privilege.
   */
  private static List<String> read(Statements sql, String key, String... unknown) {
    try {
      return sql.dialect.has(key) ? sql.select(key, Map.of()).get(0) : List.of(unknown);
    } catch (SQLException error) {
      return List.of(unknown);
    }
  }
}
