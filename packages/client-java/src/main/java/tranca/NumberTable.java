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

  /** What the table says of a reservation. */
  enum Outcome {
    /** Its transaction has committed the number. */
    USED,
    /** Another transaction has committed the number: in emergency mode, before a restore, or after it was returned. */
    USED_BY_ANOTHER,
    ABORTED
  }

  /** Whether a COMMIT would store a row. */
  enum Kept {
    YES,
    NO,
    /** The question could fail other transactions. */
    UNKNOWN
  }

  /** Work of the library on one connection. */
  interface Step<T> {
    T run(Statements sql) throws SQLException;
  }

  /** Some engines let a tombstone wait for an open transaction without a limit. JDBC counts in seconds. */
  static final int DECIDE_TIMEOUT_S = 1;
  static final int STATEMENT_TIMEOUT_S = 60;
  /** How the statement `commit` fails in another transaction. */
  private static final String BAD_TEXT = "22P02";
  private static final String OTHER_TRANSACTION = "tranca/transactionLost";

  /** Tells this database from others that use the same sequences. */
  final long id;
  final Dialect dialect;
  /** A draw has met another server with this table, and {@link #guarded} has not followed it yet. */
  volatile boolean hasMoved;
  /** Its id is that of the last look: a migration may have changed or removed it. */
  private volatile Identity identity;
  /** False since an INSERT has written its row without giving it. */
  private volatile boolean givesRows = true;
  /** The database has said that a connection of the pool without autocommit is in a transaction. */
  private volatile boolean isPoolProven;
  /** The statements `useWithServer` and `commit` work with this table and driver. */
  private final boolean isQuick;
  private final boolean hasEpoch;
  /** The INSERT of a draw can give the epoch, with the clause `returningEpoch`. */
  private volatile boolean returnsEpoch;
  /** The identity with which a draw has last found its table in the right place, that table, and the start of its server. */
  private volatile List<Object> checked;

  private NumberTable(Dialect dialect, Identity identity, boolean isQuick, boolean hasEpoch, boolean isPlain) {
    this.hasEpoch = hasEpoch;
    this.returnsEpoch = isPlain && dialect.has("returningEpoch");
    this.isQuick = isQuick;
    this.id = identity.id;
    this.dialect = dialect;
    this.identity = identity;
  }

  /** Without a cluster to ask, another server counts as a copy. */
  static NumberTable open(Connection connection) throws SQLException {
    return open(connection, (sql, id) -> false);
  }

  /** Recognizes the engine, creates the table if it is missing, and refuses a copy. */
  static NumberTable open(Connection connection, Identity.MayMove mayMove) throws SQLException {
    Dialect dialect = detect(connection);
    if (dialect == Dialect.GENERIC) {
      Identity.readOrCreate(new Statements(connection, dialect).within(STATEMENT_TIMEOUT_S).alone());
      // The connection works now, so it was no passing error that hid the engine.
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
   * Gives a test for the epoch of a draw: whether the table still has every COMMIT since then. No epoch passes it after
   * {@link #refresh} has found the table emptied. The statement `recovered` can be slow, so call this only after a row was missed.
   */
  Predicate<Epoch> hasLostNothing(Statements sql) throws SQLException {
    if (!hasEpoch || !Objects.equals(identity.id, id)) return draw -> false;
    Statements patient = sql.within(STATEMENT_TIMEOUT_S);
    String server = new Epoch(patient.select("epoch", Map.of()).get(0)).server;
    long recoveredUs = dialect.has("recovered") ? Statements.number(patient.select("recovered", Map.of()).get(0).get(0)) : 0;
    return draw -> draw.server.equals(server) && recoveredUs <= draw.clockUs;
  }

  /** For an engine without ids of transactions: whether the one that has read this epoch is proven to be still open. */
  boolean hasLasted(Statements sql, Epoch epoch) throws SQLException {
    if (epoch == null || epoch.rollbacks.equals("-")) return false;
    List<String> row = sql.select("epoch", Map.of()).get(0);
    Epoch now = new Epoch(row);
    return now.server.equals(epoch.server) && now.rollbacks.equals(epoch.rollbacks) && new Place(row).isInside(sql);
  }

  /** This driver takes two statements in one text, and sends no COMMIT when the server has ended the transaction. */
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
        // It is another engine.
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
   * Records the number as used, in the transaction of its document. Gives the id of that transaction; null: the number is on
   * a document already, or its reservation has a tombstone.
   */
  String use(Connection connection, Map<String, Object> row) throws SQLException {
    return use(connection, row, false);
  }

  /** @param isPooled the library has taken the connection from the pool, and begun the transaction */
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
      // A server that sends no counts, as with NOCOUNT, makes some drivers say 0.
      if (sql.execute("use", row) <= 0 && !sql.finds("hasRow", row)) return null;
    }
    return checkUse(sql, List.of(row), isPooled);
  }

  /** As {@link #use}, on a connection of the pool. It reads the place only once for each table and server. */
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
   * Commits this transaction and no other, in one trip to the server.
   *
   * @return false: the connection is in another transaction, and nothing was committed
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

  /** As {@link #use}, for rows of one counter in one statement. It removes from the list the rows that it has not written. */
  String useMany(Connection connection, List<Map<String, Object>> rows) throws SQLException {
    if (rows.size() == 1) return use(connection, rows.get(0));
    Statements sql = on(connection);
    if (sql.execute(dialect.withRows("useMany", rows), Map.of()) != rows.size()) keepPresent(sql, rows);
    return rows.isEmpty() ? null : checkUse(sql, rows, false);
  }

  /**
   * As {@link #useMany}, in a transaction that the application has begun. On most servers, one statement also gives the epoch.
   *
   * @param onEpoch is called if rows were written and the server has an epoch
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
    // An INSERT with autocommit shows the id of a transaction too. Only the word `open`, or the driver, proves a BEGIN.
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

  /** Removes from these rows of one counter those that the table lacks. Only for their holder. */
  private void keepPresent(Statements sql, List<Map<String, Object>> rows) throws SQLException {
    Set<List<Object>> used = new HashSet<>();
    for (List<String> found : list(sql, rows)) {
      if (Statements.number(found.get(2)) == 0) used.add(List.of(found.get(0), Statements.number(found.get(1))));
    }
    rows.removeIf(row -> !used.contains(List.of(row.get("value"), row.get("reservation"))));
  }

  /** Only for the holder, when it will never commit the rows. */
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

  /** At the beginning of a transaction, for {@link #isSameTransaction}. */
  void mark(Connection connection) throws SQLException {
    if (dialect.has("mark")) on(connection).execute("mark", Map.of());
  }

  /**
   * Whether the ROLLBACK that has just run has left rows behind, as it does in a MyISAM table. A document may then have a number
   * whose row is gone.
   */
  boolean wasRollbackIncomplete(Connection connection) {
    if (!dialect.has("warnings")) return false;
    // MySQL cannot prepare this statement.
    try (Statement statement = connection.createStatement(); ResultSet rows = statement.executeQuery(dialect.get("warnings").text)) {
      while (rows.next()) {
        if (rows.getInt(2) == INCOMPLETE_ROLLBACK) return true;
      }
      return false;
    } catch (SQLException error) {
      // The error of the transaction says more.
      return false;
    }
  }

  /**
   * Whether the transaction of {@link #mark} and {@link #use} still lives. After a deadlock, some engines roll back everything
   * and begin a new transaction without a word.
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

  /** Whether the engine has an id for each transaction. */
  boolean hasTransactionIds() {
    return !dialect.has("verify") && dialect != Dialect.GENERIC;
  }

  /** Just before the holder's COMMIT: whether no savepoint has taken the row back. */
  Kept keepsRow(Connection connection, Map<String, Object> row) throws SQLException {
    return keptOf(on(connection).select("keepsRow", row).get(0));
  }

  /** Whether {@link #keepsRowIn} works with this engine. */
  boolean checksInOne() {
    return dialect.get("keepsRow").text.contains("place_transaction");
  }

  /** {@link #isSameTransaction} and {@link #keepsRow} in one statement. Null: it is another transaction. */
  Kept keepsRowIn(Connection connection, String transaction, Map<String, Object> row) throws SQLException {
    List<String> found = on(connection).select("keepsRow", row).get(0);
    return found.get(1).equals(transaction) ? keptOf(found) : null;
  }

  private static Kept keptOf(List<String> found) {
    long count = Statements.number(found.get(0));
    return count < 0 ? Kept.UNKNOWN : count > 0 ? Kept.YES : Kept.NO;
  }

  // -- on a connection without work of the application ---------------------------------------------------------

  /** Whether the transaction that has just ended on this connection has committed the row. */
  boolean hasCommitted(Connection connection, Map<String, Object> row) throws SQLException {
    return on(connection).within(STATEMENT_TIMEOUT_S).alone().finds("hasRow", row);
  }

  /**
   * Runs `step` with statements that commit one by one. First it makes sure that the connection is in no transaction of the
   * application, and in this database. The connection stays as it was.
   *
   * @param beforeEach is called before each statement
   */
  <T> T guarded(Connection connection, Runnable beforeEach, Step<T> step) throws SQLException {
    Statements unguarded = on(connection).within(DECIDE_TIMEOUT_S).announcing(beforeEach);
    Place place = mustBeOutside(unguarded.within(STATEMENT_TIMEOUT_S));
    Statements sql = unguarded.alone();
    hasMoved = false;
    if (!identity.isAt(place.parts)) follow(sql.within(STATEMENT_TIMEOUT_S), place.parts);
    // The other dialects have reads that are never dirty.
    boolean isDirty = dialect == Dialect.GENERIC && connection.getTransactionIsolation() == Connection.TRANSACTION_READ_UNCOMMITTED;
    if (!isDirty) return step.run(sql);
    connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
    try {
      return step.run(sql);
    } finally {
      connection.setTransactionIsolation(Connection.TRANSACTION_READ_UNCOMMITTED);
    }
  }

  /** Refuses a connection that has work of the application. Otherwise it ends the transaction that its own question began. */
  static Place mustBeOutside(Statements sql) throws SQLException {
    Place place = Place.of(sql);
    if (place.isInside(sql)) throw Mistake.of("sharedConnection");
    if (!sql.connection.getAutoCommit()) sql.connection.rollback();
    return place;
  }

  /** The database is somewhere else now. That is accepted after a failover, or if its table says that it was moved. */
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

  /** Notes the table's present id, so that it is recognized after a failover although a migration has created it again. */
  void refresh(Statements sql) throws SQLException {
    Long present = Identity.read(sql.within(STATEMENT_TIMEOUT_S)).id;
    identity = identity.withId(present);
  }

  private boolean isOwn(Identity found) {
    return Objects.equals(found.id, id) || Objects.equals(found.id, identity.id);
  }

  /**
   * Decides what became of a reservation, whatever its holder does.
   *
   * @throws SQLException if the holder's transaction is still open, or the database is away
   */
  Outcome decide(Statements sql, Map<String, Object> row) throws SQLException {
    return decide(sql, row, false);
  }

  /** @param hasEnded the caller is the holder, and will not commit the row any more */
  Outcome decide(Statements sql, Map<String, Object> row, boolean hasEnded) throws SQLException {
    List<List<String>> found = sql.select("readRow", row);
    if (found.isEmpty()) {
      if (hasEnded && dialect.isFile()) return outcomeOfUncommitted(sql, row);
      // A holder has just written on this server itself.
      if (!hasEnded) DatabaseServer.mustBeWritable(sql);
      SQLException refusal = null;
      try {
        sql.execute("tombstone", row);
      } catch (SQLException error) {
        // Drivers name a violated key in many ways. The row that violated it says the same everywhere.
        refusal = error;
      }
      found = sql.select("readRow", row);
      if (found.isEmpty()) throw refusal != null ? refusal : new SQLException("tranca_numbers: a row is not visible yet");
    }
    // A pool such as PgBouncer may send each statement to another place.
    List<String> parts = found.get(0).subList(1, 1 + Place.PARTS.size());
    if (!identity.isAt(parts)) throw wrongDatabase(parts);
    return Statements.number(found.get(0).get(0)) == 0 ? Outcome.USED : outcomeOfUncommitted(sql, row);
  }

  private static Outcome outcomeOfUncommitted(Statements sql, Map<String, Object> row) throws SQLException {
    return sql.select("readUsed", row).isEmpty() ? Outcome.ABORTED : Outcome.USED_BY_ANOTHER;
  }

  /**
   * The values of these rows that no transaction has committed. Only for their holder, after the end of its transaction. The last
   * row gets a tombstone, and a read that sees it is not too old for the others.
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
   * Deletes up to a thousand rows of used numbers below `largest` that were reserved before this time; all of these must be
   * settled. False: there was none. The largest number of a counter stays, because emergency mode counts on from it. Tombstones
   * stay, because a process may sleep for any time.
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
