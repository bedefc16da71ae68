package tranca;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/** What the client reads about a server before it writes there. A row that is written on a replica can stop its replication. */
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

  /** A read-only server may let a privileged user write. */
  static DatabaseServer mustBeWritable(Statements sql) {
    DatabaseServer server = new DatabaseServer(sql);
    if (server.isReadOnly) throw Mistake.of("readOnly", server.address);
    return server;
  }

  /** For a server that the table has not recorded. */
  static void mustBePrimary(Statements sql) {
    DatabaseServer server = new DatabaseServer(sql);
    if (server.isReadOnly || read(sql, "isReplica", "0").get(0).equals("1")) throw Mistake.of("replica", server.address);
  }

  /** A server that cannot be named fails the check, because it may be another one. */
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

  /** Gives `unknown` if the engine has no such statement, or if this user or a hosted edition does not get an answer. */
  private static List<String> read(Statements sql, String key, String... unknown) {
    try {
      return sql.dialect.has(key) ? sql.select(key, Map.of()).get(0) : List.of(unknown);
    } catch (SQLException error) {
      return List.of(unknown);
    }
  }
}
