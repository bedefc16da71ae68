package tranca;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import javax.sql.DataSource;

/** One call of {@link Numbers#transaction}: it begins and ends the transaction, and settles its numbers. */
final class NumberTransaction implements Numbers.Draw {
  /** Fewer numbers are settled one by one. So a number that fails in each small transaction is still noticed. */
  private static final int BLOCK_MIN = 10;
  /** PostgreSQL's answer to each statement after one that has failed. */
  private static final String FAILED_TRANSACTION = "25P02";

  private final Numbers numbers;
  private final NumberTable table;
  private final Settler settler;
  private final Connection connection;
  /** The library has taken the connection from the pool. */
  private final boolean isPooled;
  /** The locks inside which the transaction has begun. It does not commit if one of them is lost. */
  private final List<Lock> blocks = Enclosing.blocks();
  /** The work may draw from other threads. A monitor would pin virtual ones. */
  private final ReentrantLock guard = new ReentrantLock();
  /** All that must be settled, also those that were passed over. */
  private final List<DrawnNumber> reserved = new ArrayList<>();
  /** The id of the transaction at the first draw. */
  private String id;
  private boolean isOpen = true;
  /** The last COMMIT or ROLLBACK went through. */
  private boolean hasEnded;
  /** A COMMIT has failed. It may still take effect, also if the driver has connected again for the ROLLBACK. */
  private boolean isUncertain;
  private boolean hasCommitted;
  /** The transaction of a draw has ended behind our back, or its rollback was incomplete. */
  private TrancaException lost;
  /** Of a lost transaction: a document may have them without their rows. */
  private final List<DrawnNumber> doubtful = new ArrayList<>();
  /** Null: the numbers of a failed work are settled on its own connection. */
  private DataSource reconnectTo;

  NumberTransaction(Numbers numbers, Connection connection, boolean isPooled) {
    this.numbers = numbers;
    this.table = numbers.table;
    this.settler = numbers.settler;
    this.connection = connection;
    this.isPooled = isPooled;
  }

  /** For a work without a {@link GuardedConnection}: its failure ends the connection, so no late statement commits. */
  void reconnectAfterFailure(DataSource source) {
    reconnectTo = source;
  }

  /** Does everything that needs the connection. {@link #report} must follow. */
  <T, E extends Exception> T run(Numbers.Work<T, E> work) throws SQLException, E {
    boolean wasAutoCommit = connection.getAutoCommit();
    connection.setAutoCommit(false);
    try {
      table.mark(connection);
      T result;
      try (Enclosing inside = new Enclosing(Enclosing.Kind.TRANSACTION, null)) {
        result = work.run(this);
      }
      close();
      commit();
      return result;
    } catch (Throwable error) {
      close();
      rollback(error);
      for (DrawnNumber number : reserved) number.reservation.cause.note(error, table.dialect);
      throw error;
    } finally {
      for (DrawnNumber number : reserved) {
        if (!mayBeStored(number)) number.reservation.noteNoCommit();
      }
      // Turning autocommit on would commit a transaction that is still open.
      if (hasEnded) finish(wasAutoCommit);
    }
  }

  @Override
  public DrawnNumber next(Owner owner, Sequence sequence) throws SQLException {
    guard.lock();
    try {
      mustBeOpen();
      DrawnNumber number = numbers.draw(connection, owner, sequence, reserved, form());
      mustBeSame(number);
      return number;
    } finally {
      guard.unlock();
    }
  }

  @Override
  public DrawnNumbers many(Owner owner, Sequence sequence, int count) throws SQLException {
    guard.lock();
    try {
      mustBeOpen();
      DrawnNumbers drawn = numbers.drawMany(connection, owner, sequence, count, reserved, form());
      drawn.blocks.forEach(this::mustBeSame);
      return drawn;
    } finally {
      guard.unlock();
    }
  }

  private Numbers.Form form() {
    return isPooled ? Numbers.Form.POOLED : Numbers.Form.BORROWED;
  }

  private void mustBeOpen() {
    if (isOpen) return;
    TrancaException ended = Mistake.of("transactionEnded", "draw");
    throw new IllegalStateException(ended.getMessage(), ended);
  }

  private void mustBeSame(DrawnNumber number) {
    if (id == null) id = number.transaction;
    if (!id.equals(number.transaction)) lost = DrawnNumber.transactionLost(null);
    if (lost != null) throw lost;
  }

  /** Waits for the cluster, so a connection of the pool is given back before. */
  void report() {
    List<BoundReservation> decided = new ArrayList<>();
    for (DrawnNumber number : reserved) {
      if (doubtful.contains(number)) number.leaveInDoubt(lost);
      else if (number.reservation.outcome == null) number.settleLater();
      else if (!isPooled || !number.reservation.confirmSoon(numbers.database(), settler::log)) decided.add(number.reservation);
    }
    settler.report(decided);
  }

  private void close() {
    guard.lock();
    isOpen = false;
    guard.unlock();
  }

  private void commit() throws SQLException {
    // The proxy of a framework may have work of its own before the COMMIT.
    boolean isOneTrip = reconnectTo != null && id != null && lost == null && reserved.stream().allMatch(number -> number.isOutermost);
    if (!isOneTrip) verify();
    Lock.mustAllowCommit(blocks);
    if (isOneTrip) verifyAndCommit();
    isUncertain = true;
    // After the one trip, this only informs the pool.
    connection.commit();
    isUncertain = false;
    hasCommitted = true;
    hasEnded = true;
    for (DrawnNumber number : reserved) {
      if (number.wasStored()) number.reservation.outcome = NumberTable.Outcome.USED;
    }
  }

  private void verifyAndCommit() throws SQLException {
    for (DrawnNumber number : reserved) number.kept = NumberTable.Kept.YES;
    // A connection that was closed before has sent no COMMIT.
    isUncertain = !connection.isClosed();
    try {
      if (table.commitOnly(connection, id)) return;
    } catch (SQLException error) {
      if (!FAILED_TRANSACTION.equals(error.getSQLState())) throw error;
      isUncertain = false;
      throw DrawnNumber.transactionLost(error);
    }
    isUncertain = false;
    lost = DrawnNumber.transactionLost(null);
    throw lost;
  }

  private void verify() throws SQLException {
    boolean isOneStatement = reserved.size() == 1 && table.checksInOne();
    try {
      if (lost == null && id != null && !isSameTransaction(isOneStatement)) lost = DrawnNumber.transactionLost(null);
    } catch (SQLException error) {
      // That is no mistake of the work, and programs reconnect after the driver's own error.
      if (NumberTable.isBroken(connection)) throw error;
      throw DrawnNumber.transactionLost(error);
    }
    if (lost != null) throw lost;
    for (DrawnNumber number : reserved) {
      if (number.transaction != null && !isOneStatement) number.kept = table.keepsRow(connection, number.reservation.row);
    }
  }

  /** @param isOneStatement it also notes whether the only number is kept */
  private boolean isSameTransaction(boolean isOneStatement) throws SQLException {
    if (!isOneStatement) return table.isSameTransaction(connection, id);
    DrawnNumber number = reserved.get(0);
    NumberTable.Kept kept = table.keepsRowIn(connection, id, number.reservation.row);
    if (kept != null) number.kept = kept;
    return kept != null;
  }

  /** After the end: whether a COMMIT that succeeded may have stored the number, or a document with it. */
  private boolean mayBeStored(DrawnNumber number) {
    if (hasCommitted) return number.kept != NumberTable.Kept.NO;
    return lost != null && id.equals(number.transaction);
  }

  private void rollback(Throwable cause) {
    try {
      if (mustReconnect() && table.dialect.name.startsWith("postgresql")) rollbackAndBegin();
      else connection.rollback();
      hasEnded = true;
      if (lost == null && id != null && table.wasRollbackIncomplete(connection)) lost = DrawnNumber.transactionLost(null);
    } catch (SQLException | RuntimeException error) {
      if (error != cause) cause.addSuppressed(error);
      abort(cause);
    }
  }

  /** In one call: some methods of PostgreSQL's driver send no BEGIN, so their late statement would commit without autocommit. */
  private void rollbackAndBegin() throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute("ROLLBACK; BEGIN");
    }
  }

  /** The work has got a number, and has failed. */
  private boolean mustReconnect() {
    return reconnectTo != null && id != null && !hasCommitted;
  }

  /** The server then ends the transaction. `close` would give it to the pool's next user, and some drivers commit there. */
  private void abort(Throwable cause) {
    try {
      connection.abort(Runnable::run);
    } catch (SQLException | RuntimeException | AbstractMethodError error) {
      if (error != cause) cause.addSuppressed(error);
    }
  }

  /** The result of the transaction stands, whatever fails here: the settler does the rest. */
  private void finish(boolean wasAutoCommit) {
    try {
      if (mustReconnect()) {
        Connections.discard(reconnectTo, connection, table);
        if (isUncertain) return;
        try (Connection other = reconnectTo.getConnection()) {
          decide(other);
        }
        return;
      }
      if (wasAutoCommit) connection.setAutoCommit(true);
      if (!isUncertain) decide(connection);
    } catch (SQLException | RuntimeException error) {
      for (DrawnNumber number : reserved) number.reservation.noteFailure(error, table.dialect);
      settler.log(error);
    }
  }

  /** Makes blocks of the single numbers whose rows the table lacks. */
  private void gatherAborted(Connection connection) throws SQLException {
    Map<Object, List<DrawnNumber>> singles = new HashMap<>();
    for (DrawnNumber number : reserved) {
      BoundReservation one = number.reservation;
      if (one.outcome != null || !one.isUncommitted() || !one.companions.isEmpty() || one.cause.isSuspect()) continue;
      singles.computeIfAbsent(one.row.get("counter"), counter -> new ArrayList<>()).add(number);
    }
    for (List<DrawnNumber> same : singles.values()) {
      for (int at = 0; at + BLOCK_MIN <= same.size(); at += BoundReservation.BLOCK_MAX) {
        List<DrawnNumber> group = new ArrayList<>(same.subList(at, Math.min(same.size(), at + BoundReservation.BLOCK_MAX)));
        List<Map<String, Object>> rows = new ArrayList<>();
        for (DrawnNumber number : group) rows.add(number.reservation.row);
        Set<Object> unused = table.guarded(connection, () -> {}, sql -> table.unusedOf(sql, rows));
        group.removeIf(number -> !unused.contains(number.value()));
        if (group.isEmpty()) continue;
        for (BoundReservation other : DrawnNumber.blockOf(group, reserved).reservation.companions) {
          other.outcome = NumberTable.Outcome.ABORTED;
        }
      }
    }
  }

  /** For the numbers that no COMMIT of ours has stored. One that needs a check of the table is left to the settler. */
  private void decide(Connection connection) throws SQLException {
    if (reserved.size() >= BLOCK_MIN) gatherAborted(connection);
    List<BoundReservation> missing = new ArrayList<>();
    for (DrawnNumber number : reserved) {
      if (number.reservation.outcome != null) continue;
      if (table.hasCommitted(connection, number.reservation.row)) number.reservation.outcome = NumberTable.Outcome.USED;
      else if (lost != null && id.equals(number.transaction)) doubtful.add(number);
      else if (number.reservation.isUncommitted()) missing.add(number.reservation);
    }
    if (missing.isEmpty()) return;
    table.guarded(connection, () -> {}, sql -> {
      for (BoundReservation number : missing) {
        number.outcome = table.decide(sql, number.row, true);
        if (number.outcome == NumberTable.Outcome.ABORTED) number.cause.find(sql, settler::log);
        // We are the holder, so no late row can come, and the tombstone is not needed.
        if (number.outcome != NumberTable.Outcome.USED && !table.dialect.isFile()) sql.execute("deleteRow", number.row);
      }
      return null;
    });
  }
}
