package tranca;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** A number whose row is in the application's transaction. See {@link Numbers}. */
public final class DrawnNumber {
  /** The time limit of a read on the caller's connection. After it, the settler asks the pool. */
  private static final int LOOK_S = 1;

  final BoundReservation reservation;
  /** The id of the transaction that has the row; null: the row was not written. */
  String transaction;
  /** In a transaction of the library: no savepoint can take the row back. */
  boolean isOutermost;
  /** A rollback to a savepoint has removed the row. */
  volatile boolean isTakenBack;
  /** Null: the library has begun the transaction, or the server has no epoch. */
  volatile Epoch epoch;
  /** Null: the library has begun the transaction, or the application never got the number. */
  volatile HeldConnection held;
  /** What was found just before the COMMIT. */
  volatile NumberTable.Kept kept = NumberTable.Kept.NO;
  /** Null: this rollback is not counted yet. */
  private volatile Boolean keepsFailing;
  /** The locks inside which the number was drawn. */
  private final List<Lock> blocks = Enclosing.blocks();
  final Numbers numbers;
  private final Connection connection;
  private final Map<String, Object> result;
  /** A document may have the number without its row, so the table cannot decide. */
  private volatile boolean isLeftInDoubt;
  /** True if `settleLater` has sent or queued the confirmation, and nobody has waited for the cluster's answer yet. */
  private volatile boolean isConfirmationUnanswered;

  /** `result`: of sequence.reserve. */
  DrawnNumber(Numbers numbers, Connection connection, BoundReservation reservation, Map<String, Object> result) {
    this.numbers = numbers;
    this.connection = connection;
    this.reservation = reservation;
    this.result = result;
  }

  /** What is printed: the prefix and the number. */
  public String text() {
    return result.get("prefix") + value();
  }

  /** The number without its prefix. */
  public String value() {
    return reservation.value;
  }

  /** The year, month or day of its counter; empty if the numbers never begin again. */
  public String period() {
    return (String) result.get("period");
  }

  /** The number was issued before and was returned, so larger numbers may be on documents already. */
  public boolean isReissued() {
    return Boolean.TRUE.equals(result.get("reissued"));
  }

  /**
   * Call it just before the COMMIT, on the thread of the transaction. The code
   * `transactionLost`: the transaction of the draw has ended or failed, so roll back. Do the same after `notHolder`: the lock of
   * an enclosing `withLock` is lost.
   */
  public void verify() {
    verifyRow();
    Lock.mustAllowCommit(blocks);
  }

  private void verifyRow() {
    kept = NumberTable.Kept.NO;
    if (isTakenBack) return;
    TrancaException lost = transactionLost(null);
    try {
      NumberTable table = numbers.table;
      NumberTable.Kept found = lookBeforeCommit(table);
      if (found != null) {
        kept = found == NumberTable.Kept.UNKNOWN && isOutsideSavepoints() ? NumberTable.Kept.YES : found;
        if (kept != NumberTable.Kept.NO) return;
        isTakenBack = table.hasTransactionIds() || table.hasLasted(table.on(connection), epoch);
        if (isTakenBack) return;
      }
      if (!table.on(connection).finds("hasRow", reservation.row)) leaveInDoubt(lost);
    } catch (SQLException error) {
      if (!DriverErrors.isTableTooNew(error, numbers.table.dialect)) throw transactionLost(error);
      kept = NumberTable.Kept.UNKNOWN;
      return;
    }
    throw lost;
  }

  /** Null: the connection is in another transaction. */
  private NumberTable.Kept lookBeforeCommit(NumberTable table) throws SQLException {
    if (table.checksInOne()) return table.keepsRowIn(connection, transaction, reservation.row);
    boolean isSame = !table.hasTransactionIds() || table.isSameTransaction(connection, transaction);
    return isSame ? table.keepsRow(connection, reservation.row) : null;
  }

  /**
   * Has the database asked what happened, and the cluster told. Call it after COMMIT or ROLLBACK, also if they failed. It waits
   * at most five seconds, and one if it needs the pool and that has no free connection. It never throws, and may be called again.
   * Without this call the number is settled about ten seconds after the draw.
   */
  public Settlement settle() {
    if (isConfirmationUnanswered) {
      isConfirmationUnanswered = false;
      // The caller expects that the cluster has the confirmation. Sending it a second time does no harm.
      numbers.settler.awaitReport(reservation);
    }
    ReportedCommit commit = reservation.commit;
    if (isOpen() && decideOnOwnConnection()) numbers.settler.awaitReport(reservation);
    else if (isOpen() || commit != null) numbers.settler.await(reservation, handOver());
    // The caller may hold the last connection of the pool. The settler still looks for the row.
    boolean isKnown = commit != null && commit.isCredible() && !commit.done.isDone();
    if (reservation.outcome == null) return isKnown ? Settlement.CONFIRMED : Settlement.PENDING;
    return reservation.outcome == NumberTable.Outcome.USED ? Settlement.CONFIRMED : Settlement.RETURNED;
  }

  /**
   * As {@link #settle()}. The argument says whether the outermost COMMIT has succeeded, whatever savepoints did. With true, the
   * number returns only if the table proves that its row was undone. With false, it returns even if the database may have lost a
   * COMMIT.
   */
  public Settlement settle(boolean committed) {
    if (note(committed)) numbers.settler.awaitReport(reservation);
    return settle();
  }

  /** As {@link #settle(boolean)}, without a wait for the pool or the cluster. */
  public void settleLater(boolean committed) {
    if (note(committed)) {
      isConfirmationUnanswered = true;
      numbers.settler.send(reservation);
    }
    settleLater();
  }

  /** As {@link #settle()}, without a wait for the pool or the cluster: for a hook that runs while the connection is still taken. */
  public void settleLater() {
    if (!isOpen()) return;
    if (isAwaited() && decideOnOwnConnection()) numbers.settler.startReport(reservation);
    else handOver();
  }

  /**
   * Just after a ROLLBACK that succeeded.
   *
   * @param idle its connection; null leaves the number to the settler
   */
  void settleAfterRollback(Connection idle) {
    note(false);
    if (!isOpen()) return;
    if (idle != null && isAwaited() && decideOn(idle)) numbers.settler.startReport(reservation);
    else handOver();
  }

  private CompletableFuture<Void> handOver() {
    CompletableFuture<Void> done = numbers.settler.settleLater(reservation);
    if (transaction != null && isAwaited()) numbers.settler.noteReturn(reservation, done);
    return done;
  }

  /** Whether the next draw should get this number. If no draw could overtake one that keeps failing, its counter would stand still. */
  private boolean isAwaited() {
    if (!reservation.isUncommitted()) return false;
    if (keepsFailing == null) keepsFailing = numbers.settler.keepsFailing(reservation);
    return !keepsFailing;
  }

  private boolean decideOnOwnConnection() {
    Connection idle = held == null ? null : held.take(numbers.table);
    return idle != null && decideOn(idle);
  }

  /** Asks a connection of the caller that is in no transaction, and leaves it so. False: the settler must decide. */
  private boolean decideOn(Connection idle) {
    NumberTable table = numbers.table;
    try {
      if (!reservation.isUncommitted()) {
        table.notePresent(table.on(idle).within(LOOK_S).alone(), List.of(reservation));
        return reservation.outcome != null;
      }
      return table.guarded(idle, () -> {}, sql -> {
        NumberTable.Outcome outcome = table.decide(sql, reservation.row, true);
        if (outcome == NumberTable.Outcome.ABORTED) reservation.cause.find(sql, numbers.settler::log);
        reservation.outcome = outcome;
        return true;
      });
    } catch (SQLException error) {
      // On PostgreSQL, a statement that has failed would fail the caller's next transaction too.
      Connections.quietly(idle::rollback);
      return false;
    } catch (RuntimeException error) {
      // The settler asks again, and logs its error.
      return false;
    }
  }

  /** Makes the others the companions of the last number, and gives that one. Only that one stays in `reserved`. */
  static DrawnNumber blockOf(List<DrawnNumber> numbers, List<DrawnNumber> reserved) {
    List<DrawnNumber> others = numbers.subList(0, numbers.size() - 1);
    List<BoundReservation> companions = new ArrayList<>();
    for (DrawnNumber other : others) companions.add(other.reservation);
    reserved.removeAll(new HashSet<>(others));
    DrawnNumber last = numbers.get(others.size());
    last.reservation.companions = companions;
    return last;
  }

  /** Just after a COMMIT that succeeded. It asks only that connection: another one may lead to a standby without the row. */
  boolean wasStored() {
    if (kept != NumberTable.Kept.UNKNOWN) return kept == NumberTable.Kept.YES;
    try {
      return numbers.table.hasCommitted(connection, reservation.row);
    } catch (SQLException error) {
      // The COMMIT is the last thing that is known.
      return true;
    }
  }

  /** Just after a COMMIT that succeeded. No savepoint can come between it and `verify`, so the table needs no second look. */
  void settleAfterCommit() {
    if (isOpen() && wasStored()) {
      reservation.outcome = NumberTable.Outcome.USED;
      numbers.settler.send(reservation);
    }
    settleLater(true);
  }

  /** Nothing takes the report of a COMMIT back. True: the number is used without a look, and the caller must confirm it. */
  private boolean note(boolean committed) {
    if (reservation.commit != null) return false;
    if (!committed || isTakenBack) {
      reservation.noteNoCommit();
      return false;
    }
    if (!isOpen()) return false;
    boolean isVerified = kept != NumberTable.Kept.NO;
    // Even after `verify`, the program may have rolled back to a savepoint that it set before the draw.
    boolean isProven = isVerified && isOutsideSavepoints();
    if (isProven) reservation.outcome = NumberTable.Outcome.USED;
    else reservation.commit = new ReportedCommit(numbers.settler, reservation, epoch, isVerified);
    return isProven;
  }

  private boolean isOutsideSavepoints() {
    return epoch != null && epoch.isOutermost;
  }

  private boolean isOpen() {
    return reservation.outcome == null && !isLeftInDoubt;
  }

  /** @param lost gets the error if the cluster does not keep the number */
  void leaveInDoubt(TrancaException lost) {
    try {
      reservation.leaveInDoubt("transactionLost");
      isLeftInDoubt = true;
    } catch (TrancaException error) {
      lost.addSuppressed(error);
    }
  }

  /** @param cause why the transaction does not answer; null: it is another one */
  static TrancaException transactionLost(SQLException cause) {
    if (cause == null) return Mistake.of("transactionLost");
    return (TrancaException) Mistake.of("transactionFailed", cause.getMessage()).initCause(cause);
  }
}
