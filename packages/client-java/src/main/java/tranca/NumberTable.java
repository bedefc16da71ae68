package tranca;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The table `tranca_numbers` in the application's database: the record of which numbers were committed.
 *
 * <p>A used number has a row with `aborted = 0`, written in the transaction of its document. A reservation that was not
 * committed gets a tombstone, `aborted = reservation`. Both have the same primary key. So the database refuses a tombstone while
 * the transaction is open, and a transaction that comes after it. Only a committed row decides; an absent one never does.
 *
 * <p>A `row` is the parameters of one reservation: counter, value, reservation and reservedMs.
 */
final class NumberTable {
  /** The code of the warning `ER_WARNING_NOT_COMPLETE_ROLLBACK` of MariaDB and MySQL. */
  private static final int INCOMPLETE_ROLLBACK = 1196;

  /** The outcome of a reservation, according to the table. */
  enum Outcome {
    /** The reservation's own transaction has committed the number. */
    USED,
    /** Another transaction has committed the number: in emergency mode, before a restore, or after it was returned. */
    USED_BY_ANOTHER,
    ABORTED
  }

  /** Whether an open transaction still has a number's row, so that its COMMIT would store it. */
  enum Kept {
    YES,
    NO,
    /** The row was not read, because the read could fail other transactions. */
    UNKNOWN
  }

  /** A piece of the library's work that runs on one connection. */
  interface Step<T> {
    T run(Statements sql) throws SQLException;
  }

  /**
   * The time limit, in seconds, for the statements that decide an outcome. Without it, some engines let the INSERT of a
   * tombstone wait for an open transaction without end.
   */
  static final int DECIDE_TIMEOUT_S = 1;
  static final int STATEMENT_TIMEOUT_S = 60;
  /**
   * The SQL state with which the dialect's statement `commit` fails if it runs in another transaction than the expected
   * one.
   */
  private static final String BAD_TEXT = "22P02";
  private static final String OTHER_TRANSACTION = "tranca/transactionLost";

  /** The id that tells this database apart from others that use the same sequences. */
  final long id;
  final Dialect dialect;
  /** True if a draw has found this table on another server, and {@link #guarded} has not recorded that server yet. */
  volatile boolean hasMoved;
  /**
   * The table's identity at the last read. Its id may differ from {@link #id}, because a migration may have changed or
   * removed it.
   */
  private volatile Identity identity;
  /**
   * True while INSERT statements return their rows. It becomes false after one has written a row and returned nothing.
   */
  private volatile boolean givesRows = true;
  /** True once the database has confirmed that a pooled connection without autocommit really is in a transaction. */
  private volatile boolean isPoolProven;
  /** True if this table and driver support the faster statements `useWithServer` and `commit`. */
  private final boolean isQuick;
  private final boolean hasEpoch;
  /** True if the INSERT of a draw can also return the {@link Epoch}, with the clause `returningEpoch`. */
  private volatile boolean returnsEpoch;
  /**
   * The identity, the table and the server's start time for which a draw has last verified the place. Draws that see
   * the same values skip that check.
   */
  private volatile List<Object> checked;

  private NumberTable(Dialect dialect, Identity identity, boolean isQuick, boolean hasEpoch, boolean isPlain) {
    this.hasEpoch = hasEpoch;
    this.returnsEpoch = isPlain && dialect.has("returningEpoch");
    this.isQuick = isQuick;
    this.id = identity.id;
    this.dialect = dialect;
    this.identity = identity;
  }

  /**
   * Opens the table without a cluster. A database server that the table has not recorded may hold a copy of the database,
   * and is refused, because only the cluster can accept it.
   */
  static NumberTable open(Connection connection) throws SQLException {
    return open(connection, (sql, id) -> false);
  }

  /** Recognizes the engine, creates the table if it is missing, and refuses a copy. */
  static NumberTable open(Connection connection, Identity.MayMove mayMove) throws SQLException {
    Dialect dialect = detect(connection);
    if (dialect == Dialect.GENERIC) {
      Identity.readOrCreate(new Statements(connection, dialect).within(STATEMENT_TIMEOUT_S).alone());
      // Detect the engine again on a connection that is known to work, in case a temporary error hid it the first time.
      dialect = detect(connection);
    }
    Statements unguarded = new Statements(connection, dialect).within(STATEMENT_TIMEOUT_S);
    mustBeOutside(unguarded);
    Statements sql = unguarded.alone();
    Identity identity = Identity.readOrCreate(sql);
    if (dialect.has("isUnsafe") && sql.finds("isUnsafe", Map.of())) {
      throw Mistake.of("notTransactional");
    }
    boolean isPlain = !dialect.has("isPlain") || sql.finds("isPlain", Map.of());
    boolean isQuick = isPlain && dialect.has("useWithServer") && isOfPgJdbc(connection);
    return new NumberTable(dialect, identity.at(sql, mayMove), isQuick, dialect.has("epoch") && showsEpoch(sql), isPlain);
  }

  private static boolean showsEpoch(Statements sql) {
    try {
      return !sql.select("epoch", Map.of()).get(0).contains("null");
    } catch (SQLException refusal) {
      return false;
    }
  }

  /**
   * Returns a test that says whether the table still has every COMMIT since the epoch of a draw. No epoch passes it
   * after {@link #refresh} has found the table emptied. The statement `recovered` can be slow, so call this only after
   * a row was found missing.
   */
  Predicate<Epoch> hasLostNothing(Statements sql) throws SQLException {
    if (!hasEpoch || !Objects.equals(identity.id, id)) return draw -> false;
    Statements patient = sql.within(STATEMENT_TIMEOUT_S);
    String server = new Epoch(patient.select("epoch", Map.of()).get(0)).server;
    long recoveredUs = dialect.has("recovered") ? Statements.number(patient.select("recovered", Map.of()).get(0).get(0)) : 0;
    return draw -> draw.server.equals(server) && recoveredUs <= draw.clockUs;
  }

  /**
   * Returns true if the transaction that has read this epoch is provably still open. It serves engines without
   * transaction ids.
   */
  boolean hasLasted(Statements sql, Epoch epoch) throws SQLException {
    if (epoch == null || epoch.rollbacks.equals("-")) return false;
    List<String> row = sql.select("epoch", Map.of()).get(0);
    Epoch now = new Epoch(row);
    return now.server.equals(epoch.server) && now.rollbacks.equals(epoch.rollbacks) && new Place(row).isInside(sql);
  }

  /**
   * Returns true for PostgreSQL's own JDBC driver. It accepts two statements in one text, and sends no COMMIT after the
   * server has ended the transaction.
   */
  private static boolean isOfPgJdbc(Connection connection) throws SQLException {
    return "PostgreSQL JDBC Driver".equals(connection.getMetaData().getDriverName());
  }

  private static Dialect detect(Connection connection) {
    for (Dialect dialect : Dialect.ALL) {
      try {
        if (dialect.has("detect") && new Statements(connection, dialect).within(STATEMENT_TIMEOUT_S).finds("detect", Map.of())) {
          return dialect;
        }
      } catch (SQLException error) {
        // The database does not understand this dialect, so try the next one.
      }
    }
    return Dialect.GENERIC;
  }

  String describePlace() {
    return Place.describe(identity.place);
  }

  // -- in the application's transaction ------------------------------------------------------------------------

  Statements on(Connection connection) {
    return new Statements(connection, dialect);
  }

  /**
   * Records the number as used, in the transaction of its document, and returns the id of that transaction. Returns
   * null if another document has the number, or if its reservation has a tombstone.
   */
  String use(Connection connection, Map<String, Object> row) throws SQLException {
    return use(connection, row, false);
  }

  /** @param isPooled true if the library has taken the connection from the pool and begun the transaction */
  String use(Connection connection, Map<String, Object> row, boolean isPooled) throws SQLException {
    if (connection.getAutoCommit()) throw new NotInTransactionException();
    Statements sql = on(connection);
    if (givesRows && dialect.has("useAndPlace")) {
      List<List<String>> found = sql.select("useAndPlace", row);
      if (found.isEmpty()) {
        if (!sql.finds("hasRow", row)) return null;
        givesRows = false;
      } else {
        Place given = new Place(found.get(0));
        boolean isInside = given.transaction.equals("open") || (isPooled && isPoolProven && !given.isOutside());
        if (isInside && identity.isAt(given.parts)) return given.transaction;
      }
    } else {
      // Some drivers report 0 rows if the server sends no counts, as with NOCOUNT. So a read must confirm that the row
      // is missing.
      if (sql.execute("use", row) <= 0 && !sql.finds("hasRow", row)) return null;
    }
    return checkUse(sql, List.of(row), isPooled);
  }

  /**
   * Records the number as {@link #use} does, on a connection that the library has taken from the pool. It saves a
   * statement by checking the place only once for each table and server.
   */
  void useQuickly(Connection connection, DrawnNumber number) throws SQLException {
    Map<String, Object> row = number.reservation.row;
    if (!isQuick || !givesRows) {
      number.transaction = use(connection, row, true);
      return;
    }
    Statements sql = on(connection);
    List<List<String>> found = sql.select("useWithServer", row);
    if (found.isEmpty()) {
      if (!sql.finds("hasRow", row)) return;
      givesRows = false;
      number.transaction = checkUse(sql, List.of(row), true);
      return;
    }
    String transaction = found.get(0).get(0);
    Identity known = identity;
    List<Object> seen = List.of(known, found.get(0).get(1), found.get(0).get(3));
    if (!seen.equals(checked)) {
      Place place = Place.of(sql);
      if (!place.transaction.equals(transaction) || !known.isAt(place.parts)) {
        number.transaction = checkUse(sql, List.of(row), true);
        return;
      }
      checked = seen;
    }
    number.transaction = transaction;
    number.isOutermost = Long.parseLong(found.get(0).get(2)) == (Long.parseLong(transaction) & 0xffff_ffffL);
  }

  /**
   * Commits in one round trip, but only if the connection is still in this transaction. Otherwise it commits nothing,
   * and returns false.
   */
  boolean commitOnly(Connection connection, String transaction) throws SQLException {
    try {
      on(connection).select("commit", Map.of("transaction", Long.parseLong(transaction)));
      return true;
    } catch (SQLException error) {
      if (BAD_TEXT.equals(error.getSQLState()) && String.valueOf(error.getMessage()).contains(OTHER_TRANSACTION)) return false;
      throw error;
    }
  }

  /**
   * Records several numbers of one counter as {@link #use} does, in one statement. Removes the rows that were not
   * written from the list.
   */
  String useMany(Connection connection, List<Map<String, Object>> rows) throws SQLException {
    if (rows.size() == 1) return use(connection, rows.get(0));
    Statements sql = on(connection);
    if (sql.execute(dialect.withRows("useMany", rows), Map.of()) != rows.size()) keepPresent(sql, rows);
    return rows.isEmpty() ? null : checkUse(sql, rows, false);
  }

  /**
   * Records numbers as {@link #useMany} does, in a transaction that the application has begun, and also reads the
   * epoch. Most servers need one statement for both.
   *
   * @param onEpoch gets the epoch if rows were written and the server has one
   */
  String useInEpoch(Connection connection, List<Map<String, Object>> rows, Consumer<Epoch> onEpoch) throws SQLException {
    if (!hasEpoch) return useMany(connection, rows);
    Statements sql = on(connection);
    Dialect.Sql insert = rows.size() == 1 ? dialect.get("use") : dialect.withRows("useMany", rows);
    boolean isReturning = returnsEpoch;
    List<List<String>> returned = isReturning ? sql.select(new Dialect.Sql(insert, dialect.get("returningEpoch")), rows.get(0)) : List.of();
    int count = isReturning ? returned.size() : sql.execute(insert, rows.get(0));
    if (count != rows.size()) keepPresent(sql, rows);
    if (rows.isEmpty()) return null;
    if (returned.isEmpty()) returnsEpoch = false;

    List<String> columns = (returned.isEmpty() ? sql.select("epoch", Map.of()) : returned).get(0);
    onEpoch.accept(new Epoch(columns));
    Place place = new Place(columns);
    // An INSERT with autocommit also has a transaction id. Only the word `open`, or the driver's state, proves that a
    // BEGIN has run.
    boolean isProven = returned.isEmpty() || place.transaction.equals("open") || PgJdbc.isInside(connection);
    return checkUse(sql, rows, false, isProven ? place : Place.of(sql));
  }

  /**
   * Looks for the rows of numbers whose transactions have ended, with one statement for each counter. A number whose row is there
   * gets the outcome USED. A missing row decides nothing, because the read may come from a replica.
   */
  void notePresent(Statements sql, List<BoundReservation> numbers) throws SQLException {
    Map<Object, List<BoundReservation>> counters = new HashMap<>();
    for (BoundReservation number : numbers) counters.computeIfAbsent(number.row.get("counter"), key -> new ArrayList<>()).add(number);
    for (List<BoundReservation> same : counters.values()) {
      List<Map<String, Object>> rows = new ArrayList<>();
      for (BoundReservation number : same) rows.add(number.row);
      keepPresent(sql, rows);
      Set<Map<String, Object>> present = new HashSet<>(rows);
      for (BoundReservation number : same) {
        if (present.contains(number.row)) number.outcome = Outcome.USED;
        else if (number.commit != null) number.commit.isRowMissing = true;
      }
    }
  }

  /**
   * Removes from this list the rows that the table lacks. The rows must be of one counter, and drawn by this process.
   */
  private void keepPresent(Statements sql, List<Map<String, Object>> rows) throws SQLException {
    Set<List<Object>> used = new HashSet<>();
    for (List<String> found : list(sql, rows)) {
      if (Statements.number(found.get(2)) == 0) used.add(List.of(found.get(0), Statements.number(found.get(1))));
    }
    rows.removeIf(row -> !used.contains(List.of(row.get("value"), row.get("reservation"))));
  }

  /**
   * Deletes the rows of numbers. Only the process that drew them may do so, once it knows that it will never commit
   * them.
   */
  void deleteRows(Statements sql, List<Map<String, Object>> rows) throws SQLException {
    if (rows.size() == 1) sql.execute("deleteRow", rows.get(0));
    else sql.execute(dialect.withRows("deleteRows", rows), Map.of());
  }

  private List<List<String>> list(Statements sql, List<Map<String, Object>> rows) throws SQLException {
    return sql.select(dialect.withRows("listRows", rows), Map.of());
  }

  private String checkUse(Statements sql, List<Map<String, Object>> inserted, boolean isPooled) throws SQLException {
    return checkUse(sql, inserted, isPooled, Place.of(sql));
  }

  private String checkUse(Statements sql, List<Map<String, Object>> inserted, boolean isPooled, Place place) throws SQLException {
    Identity found = identity.isOtherServer(place.parts) ? Identity.read(sql) : null;
    boolean isMoved = found != null && isOwn(found);
    if (isMoved) hasMoved = true;
    boolean isHere = isMoved || identity.isAt(place.parts);
    if (isHere && !place.isOutside()) {
      if (isMoved && dialect.has("adoptServer") && found.isOtherServer(place.parts)) sql.execute("adoptServer", inserted.get(0));
      if (isPooled) isPoolProven = true;
      return place.transaction;
    }
    deleteRows(sql, inserted);
    throw isHere ? new NotInTransactionException() : wrongDatabase(place.parts);
  }

  /** Marks the start of a transaction, so that {@link #isSameTransaction} can recognize it later. */
  void mark(Connection connection) throws SQLException {
    if (dialect.has("mark")) on(connection).execute("mark", Map.of());
  }

  /**
   * Returns true if the ROLLBACK that has just run has left rows behind, as it does in a MyISAM table. A document may
   * then have a number whose row is gone.
   */
  boolean wasRollbackIncomplete(Connection connection) {
    if (!dialect.has("warnings")) return false;
    // Use a plain statement, because MySQL cannot prepare this one.
    try (Statement statement = connection.createStatement(); ResultSet rows = statement.executeQuery(dialect.get("warnings").text)) {
      while (rows.next()) {
        if (rows.getInt(2) == INCOMPLETE_ROLLBACK) return true;
      }
      return false;
    } catch (SQLException error) {
      // Ignore this error, because the caller reports the more useful one that has ended the transaction.
      return false;
    }
  }

  /**
   * Returns true if the transaction of {@link #mark} and {@link #use} is still open. After a deadlock, some engines
   * roll back everything and silently begin a new transaction.
   *
   * @throws SQLException if the transaction has failed, or the connection is broken
   */
  boolean isSameTransaction(Connection connection, String transaction) throws SQLException {
    if (!dialect.has("verify")) return Place.of(on(connection)).transaction.equals(transaction);
    try {
      on(connection).execute("verify", Map.of());
      return true;
    } catch (SQLException error) {
      if (isBroken(connection)) throw error;
      return false;
    }
  }

  static boolean isBroken(Connection connection) throws SQLException {
    return !connection.isValid(STATEMENT_TIMEOUT_S);
  }

  boolean hasTransactionIds() {
    return !dialect.has("verify") && dialect != Dialect.GENERIC;
  }

  /** Checks just before a COMMIT that no rollback to a savepoint has removed the row. */
  Kept keepsRow(Connection connection, Map<String, Object> row) throws SQLException {
    return keptOf(on(connection).select("keepsRow", row).get(0));
  }

  /**
   * Returns true if this engine supports {@link #keepsRowIn}, which checks the transaction and the row in one
   * statement.
   */
  boolean checksInOne() {
    return dialect.get("keepsRow").text.contains("place_transaction");
  }

  /**
   * Checks the row as {@link #keepsRow} does. Returns null if the connection is in another transaction than the given
   * one.
   */
  Kept keepsRowIn(Connection connection, String transaction, Map<String, Object> row) throws SQLException {
    List<String> found = on(connection).select("keepsRow", row).get(0);
    return found.get(1).equals(transaction) ? keptOf(found) : null;
  }

  private static Kept keptOf(List<String> found) {
    long count = Statements.number(found.get(0));
    return count < 0 ? Kept.UNKNOWN : count > 0 ? Kept.YES : Kept.NO;
  }

  // -- on a connection without work of the application ---------------------------------------------------------

  /** Returns true if the transaction that has just ended on this connection has committed the row. */
  boolean hasCommitted(Connection connection, Map<String, Object> row) throws SQLException {
    return on(connection).within(STATEMENT_TIMEOUT_S).alone().finds("hasRow", row);
  }

  /**
   * Runs `step` with statements that commit one by one. First it checks that the connection leads to this database, and
   * is in no transaction of the application. It leaves the connection's settings as they were.
   *
   * @param beforeEach runs before each statement
   */
  <T> T guarded(Connection connection, Runnable beforeEach, Step<T> step) throws SQLException {
    Statements unguarded = on(connection).within(DECIDE_TIMEOUT_S).announcing(beforeEach);
    Place place = mustBeOutside(unguarded.within(STATEMENT_TIMEOUT_S));
    Statements sql = unguarded.alone();
    hasMoved = false;
    if (!identity.isAt(place.parts)) follow(sql.within(STATEMENT_TIMEOUT_S), place.parts);
    // Only the generic dialect can read uncommitted rows. The statements of the others never do.
    boolean isDirty = dialect == Dialect.GENERIC && connection.getTransactionIsolation() == Connection.TRANSACTION_READ_UNCOMMITTED;
    if (!isDirty) return step.run(sql);
    connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
    try {
      return step.run(sql);
    } finally {
      connection.setTransactionIsolation(Connection.TRANSACTION_READ_UNCOMMITTED);
    }
  }

  /**
   * Throws `sharedConnection` if the connection is in a transaction of the application. Otherwise returns its place,
   * and ends the transaction that this check has begun.
   */
  static Place mustBeOutside(Statements sql) throws SQLException {
    Place place = Place.of(sql);
    if (place.isInside(sql)) throw Mistake.of("sharedConnection");
    if (!sql.connection.getAutoCommit()) sql.connection.rollback();
    return place;
  }

  /**
   * Accepts a new place of the database after a failover, or if the table records the move. Throws for any other place.
   */
  private void follow(Statements sql, List<String> parts) throws SQLException {
    Identity found;
    try {
      found = Identity.read(sql);
    } catch (SQLException error) {
      throw (TrancaException) wrongDatabase(parts).initCause(error);
    }
    if (!isOwn(found)) throw wrongDatabase(parts);
    identity = found.at(sql, (same, own) -> true);
  }

  /**
   * Reads the table's current id. If a migration has created the table again, it is then still recognized after a
   * failover.
   */
  void refresh(Statements sql) throws SQLException {
    Long present = Identity.read(sql.within(STATEMENT_TIMEOUT_S)).id;
    identity = identity.withId(present);
  }

  private boolean isOwn(Identity found) {
    return Objects.equals(found.id, id) || Objects.equals(found.id, identity.id);
  }

  /**
   * Decides the outcome of a reservation. If the table has no row for it, a tombstone ensures that it can never commit.
   *
   * @throws SQLException if the reservation's transaction is still open, or the database is unreachable
   */
  Outcome decide(Statements sql, Map<String, Object> row) throws SQLException {
    return decide(sql, row, false);
  }

  /** @param hasEnded true if this process drew the number, and will never commit its row */
  Outcome decide(Statements sql, Map<String, Object> row, boolean hasEnded) throws SQLException {
    List<List<String>> found = sql.select("readRow", row);
    if (found.isEmpty()) {
      if (hasEnded && dialect.isFile()) return outcomeOfUncommitted(sql, row);
      // The process that drew the number has just written on this server, so only other processes need the check.
      if (!hasEnded) DatabaseServer.mustBeWritable(sql);
      SQLException refusal = null;
      try {
        sql.execute("tombstone", row);
      } catch (SQLException error) {
        // Drivers report a violated key in many ways. So the next read decides, by finding the conflicting row.
        refusal = error;
      }
      found = sql.select("readRow", row);
      if (found.isEmpty()) throw refusal != null ? refusal : new SQLException("tranca_numbers: a row is not visible yet");
    }
    // Check the place of this very read, because a pooler such as PgBouncer may send each statement to another server.
    List<String> parts = found.get(0).subList(1, 1 + Place.PARTS.size());
    if (!identity.isAt(parts)) throw wrongDatabase(parts);
    return Statements.number(found.get(0).get(0)) == 0 ? Outcome.USED : outcomeOfUncommitted(sql, row);
  }

  private static Outcome outcomeOfUncommitted(Statements sql, Map<String, Object> row) throws SQLException {
    return sql.select("readUsed", row).isEmpty() ? Outcome.ABORTED : Outcome.USED_BY_ANOTHER;
  }

  /**
   * Returns the values of these rows that no transaction has committed. Only the process that drew them may call it,
   * after their transaction has ended. The last row gets a tombstone, and a read that sees this tombstone is recent
   * enough for the other rows too.
   */
  Set<Object> unusedOf(Statements sql, List<Map<String, Object>> rows) throws SQLException {
    Map<String, Object> last = rows.get(rows.size() - 1);
    if (decide(sql, last, true) != Outcome.ABORTED) return Set.of();
    Set<Object> unused = new HashSet<>();
    for (Map<String, Object> row : rows) unused.add(row.get("value"));
    boolean isFresh = dialect.isFile();
    for (List<String> found : list(sql, rows)) {
      if (Statements.number(found.get(2)) == 0) unused.remove(found.get(0));
      isFresh |= last.get("reservation").equals(Statements.number(found.get(1)));
    }
    return isFresh ? unused : Set.of();
  }

  /**
   * Deletes up to a thousand rows of used numbers below `largest` that were reserved before `beforeMs`. All such
   * numbers must be settled. Returns false if there was no such row.
   *
   * <p>The largest number of a counter stays, because emergency mode continues from it. Tombstones stay too, because a
   * paused process may try to commit at any later time.
   */
  boolean prune(Statements sql, String counter, String largest, long beforeMs) throws SQLException {
    Statements patient = sql.within(STATEMENT_TIMEOUT_S);
    String bound = patient.select("pruneBound", Map.of("counter", counter, "value", largest, "reservedMs", beforeMs)).get(0).get(0);
    if (bound.equals("#")) return false;
    DatabaseServer.mustBeWritable(patient);
    return patient.execute("prune", Map.of("counter", counter, "value", bound, "reservedMs", beforeMs)) != 0;
  }

  private TrancaException wrongDatabase(List<String> parts) {
    return Mistake.of("wrongDatabase", "this connection is at " + Place.describe(parts) + ", and the numbers belong to " + describePlace());
  }
}
