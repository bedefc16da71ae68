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
  /** The SQL state with which PostgreSQL refuses all statements of a transaction after one has failed. */
  private static final String FAILED_TRANSACTION = "25P02";

  private final Numbers numbers;
  private final NumberTable table;
  private final Settler settler;
  private final Connection connection;
  /** True if the library has taken the connection from the pool. */
  private final boolean isPooled;
  /** The locks inside which the transaction has begun. It does not commit if one of them is lost. */
  private final List<Lock> blocks = Enclosing.blocks();
  /** Serializes the draws, because the work may draw from several threads. A monitor would pin virtual threads. */
  private final ReentrantLock guard = new ReentrantLock();
  /** All numbers that must be settled, including those that a draw has skipped. */
  private final List<DrawnNumber> reserved = new ArrayList<>();
  /** The database's id of the transaction at the first draw, or null before it. */
  private String id;
  private boolean isOpen = true;
  /** True once a COMMIT or ROLLBACK has succeeded. */
  private boolean hasEnded;
  /** True if a COMMIT has failed. It may still take effect, even if the driver has reconnected for the ROLLBACK. */
  private boolean isUncertain;
  private boolean hasCommitted;
  /**
   * The error to throw if the transaction of a draw has ended unexpectedly, or its rollback was incomplete. Otherwise
   * null.
   */
  private TrancaException lost;
  /** The numbers of a lost transaction. A document may have them although their rows are missing. */
  private final List<DrawnNumber> doubtful = new ArrayList<>();
  /**
   * The pool that gives a new connection for settling the numbers of a failed work. Null to settle them on the work's
   * connection.
   */
  private DataSource reconnectTo;

  NumberTransaction(Numbers numbers, Connection connection, boolean isPooled) {
    this.numbers = numbers;
    this.table = numbers.table;
    this.settler = numbers.settler;
    this.connection = connection;
    this.isPooled = isPooled;
  }

  /**
   * Makes a failure of the work destroy its connection, so that no late statement can commit. This is for a connection
   * that has no {@link GuardedConnection} around it.
   */
  void reconnectAfterFailure(DataSource source) {
    reconnectTo = source;
  }

  /**
   * Runs the work in a transaction, and finds the outcomes of its numbers. The caller must call {@link #report}
   * afterwards.
   */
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
      // Restore autocommit only after the transaction has ended, because turning it on would commit an open
      // transaction.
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

  /** Reports the outcomes of the numbers to the cluster. It may wait, so return a pooled connection first. */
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
    // The combined check and COMMIT bypasses `Connection.commit`. So it is not used on a framework's proxy, which may
    // have work to do before the COMMIT.
    boolean isOneTrip = reconnectTo != null && id != null && lost == null && reserved.stream().allMatch(number -> number.isOutermost);
    if (!isOneTrip) verify();
    Lock.mustAllowCommit(blocks);
    if (isOneTrip) verifyAndCommit();
    isUncertain = true;
    // If `verifyAndCommit` has already committed, this call only tells the pool that the transaction has ended.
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
    // If the connection is already closed, no COMMIT can reach the server, so the outcome is certain.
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
      // A broken connection keeps the driver's own error, because programs recognize that one and reconnect.
      if (NumberTable.isBroken(connection)) throw error;
      throw DrawnNumber.transactionLost(error);
    }
    if (lost != null) throw lost;
    for (DrawnNumber number : reserved) {
      if (number.transaction != null && !isOneStatement) number.kept = table.keepsRow(connection, number.reservation.row);
    }
  }

  /** @param isOneStatement true to check in the same statement whether the only number still has its row */
  private boolean isSameTransaction(boolean isOneStatement) throws SQLException {
    if (!isOneStatement) return table.isSameTransaction(connection, id);
    DrawnNumber number = reserved.get(0);
    NumberTable.Kept kept = table.keepsRowIn(connection, id, number.reservation.row);
    if (kept != null) number.kept = kept;
    return kept != null;
  }

  /** Returns true if the ended transaction may have stored the number, or a document that has it. */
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

  /**
   * Rolls back and begins a new transaction in one call. Some methods of PostgreSQL's driver send no BEGIN, so their
   * late statement would otherwise commit although autocommit is off.
   */
  private void rollbackAndBegin() throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute("ROLLBACK; BEGIN");
    }
  }

  /** Returns true if the work has failed after a draw, so that its connection must be destroyed. */
  private boolean mustReconnect() {
    return reconnectTo != null && id != null && !hasCommitted;
  }

  /**
   * Aborts the connection, which makes the server roll back. A `close` would pass the open transaction to the pool's
   * next user, and some drivers would commit it.
   */
  private void abort(Throwable cause) {
    try {
      connection.abort(Runnable::run);
    } catch (SQLException | RuntimeException | AbstractMethodError error) {
      if (error != cause) cause.addSuppressed(error);
    }
  }

  /**
   * Restores the connection, and finds the outcomes that are still unknown. Errors are only logged, because the
   * transaction has ended and the settler finishes the work.
   */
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

  /** Joins the rolled-back numbers of each counter into blocks, so that they need fewer statements and requests. */
  private void gatherAborted(Connection connection) throws SQLException {
    Map<Object, List<DrawnNumber>> singles = new HashMap<>();
    for (DrawnNumber number : reserved) {
      BoundReservation one = number.reservation;
      if (one.outcome != null || !one.isUncommitted() || !one.companions.isEmpty() || one.cause.isSuspect()) continue;
      singles.computeIfAbsent(one.row.get("counter"), counter -> new ArrayList<>()).add(number);
    }
    for (List<DrawnNumber> same : singles.values()) {
      for (int at = 0; at + Tuning.BLOCK_MIN <= same.size(); at += Tuning.NUMBERS_PER_REQUEST_MAX) {
        List<DrawnNumber> group = new ArrayList<>(same.subList(at, Math.min(same.size(), at + Tuning.NUMBERS_PER_REQUEST_MAX)));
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

  /**
   * Finds the outcomes of the numbers that are not known to be committed. A number that needs a check of the table is
   * left to the settler.
   */
  private void decide(Connection connection) throws SQLException {
    if (reserved.size() >= Tuning.BLOCK_MIN) gatherAborted(connection);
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
        // This process drew the number and will never write its row, so the tombstone can be deleted.
        if (number.outcome != NumberTable.Outcome.USED && !table.dialect.isFile()) sql.execute("deleteRow", number.row);
      }
      return null;
    });
  }
}
