package tranca;

import java.sql.Connection;
import java.util.Map;

/** A number whose row is in the application's transaction. See {@link Numbers}. */
public final class DrawnNumber {
  final BoundReservation reservation;
  private final Settler settler;
  private final Map<String, Object> result;
  private volatile Settlement settlement = Settlement.PENDING;

  /** `result`: of sequence.reserve. */
  DrawnNumber(Settler settler, BoundReservation reservation, Map<String, Object> result) {
    this.settler = settler;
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
   * Asks the database what happened, and reports it to the cluster. Call it after COMMIT or ROLLBACK, also if they failed. It
   * takes a connection from the pool, so give yours back first. It never throws, and may be called again. Without this call
   * the number is settled about ten seconds after the draw.
   */
  public Settlement settle() {
    return settle(null);
  }

  /** @param ended the connection on which the transaction has ended without an error; null: there is none */
  Settlement settle(Connection ended) {
    if (settlement != Settlement.PENDING) return settlement;
    Settlement found = settler.settle(reservation, ended);
    if (found != Settlement.PENDING) settlement = found;
    return found;
  }
}
