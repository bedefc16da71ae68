package tranca;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;

/** A number whose row is in the application's transaction. See {@link Numbers}. */
public final class DrawnNumber {
  final BoundReservation reservation;
  /** The id of the transaction that has the row; null: the row was not written. */
  String transaction;
  /** No savepoint can take the row back. */
  boolean isOutermost;
  /** A rollback to a savepoint has removed the row. */
  volatile boolean isTakenBack;
  /** {@link NumberTable#epoch} at the draw. */
  volatile List<String> epoch;
  /** What was found just before the COMMIT. */
  volatile NumberTable.Kept kept = NumberTable.Kept.NO;
  private final Numbers numbers;
  private final Connection connection;
  private final Map<String, Object> result;
  /** A document may have the number without its row, so the table cannot decide. */
  private volatile boolean isLeftInDoubt;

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
   * `transactionLost`: the transaction of the draw has ended or failed, so roll back.
   */
  public void verify() {
    kept = NumberTable.Kept.NO;
    if (isTakenBack) return;
    TrancaException lost = transactionLost(null);
    try {
      NumberTable table = numbers.table;
      if (!table.hasTransactionIds() || table.isSameTransaction(connection, transaction)) {
        kept = table.keepsRow(connection, reservation.row);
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

  /**
   * Has the database asked what happened, and the cluster told. Call it after COMMIT or ROLLBACK, also if they failed. It waits
   * at most five seconds, and one if the pool has no free connection. It never throws, and may be called again. Without this
   * call the number is settled about ten seconds after the draw.
   */
  public Settlement settle() {
    ReportedCommit commit = reservation.commit;
    if (isOpen() || commit != null) numbers.settler.settle(reservation);
    // The caller may hold the last connection of the pool. The settler still looks for the row.
    boolean isKnown = commit != null && commit.isVerified && !commit.done.isDone();
    if (reservation.outcome == null) return isKnown ? Settlement.CONFIRMED : Settlement.PENDING;
    return reservation.outcome == NumberTable.Outcome.USED ? Settlement.CONFIRMED : Settlement.RETURNED;
  }

  /**
   * As {@link #settle()}. The argument says whether the outermost COMMIT has succeeded, whatever savepoints did. The row in the
   * table decides. The argument matters only if the database may have lost a COMMIT: with true the number is then never issued
   * again, and with false it returns.
   */
  public Settlement settle(boolean committed) {
    note(committed);
    return settle();
  }

  /** As {@link #settle(boolean)}, without a wait. */
  public void settleLater(boolean committed) {
    note(committed);
    settleLater();
  }

  /** As {@link #settle()}, without a wait: for a hook that runs while the connection is still taken. */
  public void settleLater() {
    if (isOpen()) numbers.settler.settleLater(reservation);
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

  /** Nothing takes the report of a COMMIT back. */
  private void note(boolean committed) {
    if (reservation.commit != null) return;
    if (!committed || isTakenBack) reservation.noteNoCommit();
    else if (isOpen()) numbers.settler.settleCommit(reservation, epoch == null ? null : epoch.get(0), kept != NumberTable.Kept.NO);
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
