package tranca;

import java.security.SecureRandom;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The id of a database, and the places (server, catalog and schema) where it may be. A copy of the database has the
 * same id but another place, which is how the client recognizes it.
 */
final class Identity {
  private static final int ID_MAX = 999_999_999;

  /** Decides whether the table with this id may be used on a server that it has not recorded. */
  interface MayMove {
    boolean test(Statements sql, Long id) throws SQLException;
  }

  /** The id that `tranca_numbers` records, or null if it has none. */
  final Long id;
  /** The server, catalog and schema where the database was found. Null before {@link #at}. */
  final List<String> place;
  private final Map<String, Set<String>> allowed;

  private Identity(Long id, List<String> place, Map<String, Set<String>> allowed) {
    this.id = id;
    this.place = place;
    this.allowed = allowed;
  }

  static Identity read(Statements sql) throws SQLException {
    Long id = null;
    Map<String, Set<String>> allowed = new HashMap<>();
    for (List<String> row : sql.select("readIdentity", Map.of())) {
      if (row.get(0).equals("#database")) id = Statements.number(row.get(2));
      else allowed.computeIfAbsent(row.get(0).substring(1), part -> new TreeSet<>()).add(row.get(1));
    }
    return new Identity(id, null, allowed);
  }

  /** Creates the table and its id if they are missing. Many processes may do that at once. */
  static Identity readOrCreate(Statements sql) throws SQLException {
    SQLException failure = new SQLException("the table tranca_numbers cannot be read or created");
    Identity found = readWithId(sql, failure);
    if (found != null) return found;
    DatabaseServer.mustBeWritable(sql);
    // Each statement fails if another process has run it first, so only the final read decides about success.
    for (String key : List.of("createTable", "insertId")) {
      try {
        sql.execute(key, Map.of("database", 1L + new SecureRandom().nextInt(ID_MAX)));
      } catch (SQLException error) {
        if (failure.getCause() == null) failure.initCause(error);
      }
    }
    found = readWithId(sql, failure);
    if (found == null) throw failure;
    return found;
  }

  private static Identity readWithId(Statements sql, SQLException failure) {
    try {
      Identity found = read(sql);
      return found.id == null ? null : found;
    } catch (SQLException error) {
      failure.addSuppressed(error);
      return null;
    }
  }

  /**
   * Returns this identity with the connection's place, and records that place if the table has none yet. Throws
   * `databaseCopied` if the table belongs to another place.
   */
  Identity at(Statements sql, MayMove mayMove) throws SQLException {
    List<String> here = Place.of(sql).parts;
    Identity known = this;
    for (int at = 0; at < here.size(); at++) {
      if (!here.get(at).equals("-") && !known.allowed.containsKey(Place.PARTS.get(at))) known = record(sql, at);
    }
    if (known.isOtherServer(here)) DatabaseServer.mustBePrimary(sql);
    if (known.isOtherServer(here) && mayMove.test(sql, id)) {
      try {
        sql.execute(sql.dialect.all("insertPlace").get(0), Map.of());
      } catch (SQLException error) {
        // Another process may have recorded the server first. The next read shows whether it is recorded.
      }
      known = read(sql);
    }
    int wrong = known.mismatch(here, 0);
    if (wrong < 0) return new Identity(id, here, known.allowed);
    String part = Place.PARTS.get(wrong);
    throw Mistake.databaseCopied(part, here.get(wrong), known.allowed.getOrDefault(part, Set.of()));
  }

  private static Identity record(Statements sql, int part) throws SQLException {
    DatabaseServer.mustBeWritable(sql);
    try {
      sql.execute(sql.dialect.all("insertPlace").get(part), Map.of());
    } catch (SQLException error) {
      // The error is harmless if another process has recorded this part first.
      if (!read(sql).allowed.containsKey(Place.PARTS.get(part))) throw error;
    }
    return read(sql);
  }

  Identity withId(Long present) {
    return new Identity(present, place, allowed);
  }

  boolean isAt(List<String> parts) {
    return mismatch(parts, 0) < 0;
  }

  /** Returns true if only the server differs from the recorded place, as it does after a failover. */
  boolean isOtherServer(List<String> parts) {
    return !isAt(parts) && mismatch(parts, 1) < 0;
  }

  /**
   * Returns the index of the first part, from `first` on, that the table does not allow. Returns -1 if all are allowed.
   */
  private int mismatch(List<String> parts, int first) {
    for (int at = first; at < parts.size(); at++) {
      if (!parts.get(at).equals("-") && !allows(Place.PARTS.get(at), parts.get(at))) return at;
    }
    return -1;
  }

  private boolean allows(String part, String value) {
    Set<String> values = allowed.getOrDefault(part, Set.of());
    return values.contains(value) || values.contains("*");
  }
}
