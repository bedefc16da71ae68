package tranca;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Settles the numbers of one database by what its table says. Its thread also settles those of lost holders, and prunes the
 * table. Every living client runs one.
 */
final class Settler {
  private static final long ROUND_NS = TimeUnit.SECONDS.toNanos(2);
  private static final long FIRST_PRUNE_NS = TimeUnit.HOURS.toNanos(1);
  private static final long PRUNE_NS = TimeUnit.DAYS.toNanos(1);
  /** A cluster that is restored from a backup asks again about reservations of that time. */
  private static final long KEPT_MS = TimeUnit.DAYS.toMillis(90);
  private static final int PAGE = 1_000;
  /** A number that does not fit goes into doubt with its time to live, and a round settles it. */
  private static final int WAITING_MAX = 1_000;
  /** Who settles, as the cluster's lists show it. */
  private static final String OWNER = "settler";

  private final Session session;
  private final NumberTable table;
  private final Consumer<Exception> onError;
  private final BlockingQueue<DrawnNumber> waiting = new LinkedBlockingQueue<>(WAITING_MAX);
  private volatile long pruneAtNs = System.nanoTime() + FIRST_PRUNE_NS;
  private volatile boolean isStopped;

  Settler(Session session, NumberTable table, Consumer<Exception> onError) {
    this.session = session;
    this.table = table;
    this.onError = onError;
  }

  void start() {
    Threads.start("tranca-settler", this::run);
  }

  void stop() {
    isStopped = true;
  }

  /**
   * The result is the database's word: if the cluster does not hear it now, a later round reports it.
   *
   * @param ended the connection on which the transaction has ended without an error; null: there is none
   */
  Settlement settle(BoundReservation number, Connection ended) {
    NumberTable.Outcome outcome = null;
    try {
      outcome = ended == null ? table.decide(number) : table.readEnded(ended, number);
      number.report(outcome, table.id);
    } catch (SQLException | RuntimeException error) {
      fail(error);
    }
    if (outcome == null) return Settlement.PENDING;
    return outcome == NumberTable.Outcome.USED ? Settlement.CONFIRMED : Settlement.RETURNED;
  }

  /** For a caller that still has its connection. It may be the last one of the pool, so the caller must not wait for another. */
  void settleSoon(DrawnNumber number) {
    waiting.offer(number);
  }

  /** Settles all doubts that can be settled now. Returns how many stay. */
  int round() {
    int left = 0;
    Map<String, Object> asked = new HashMap<>(Map.of("database", table.id, "limit", PAGE));
    Map<String, Object> page;
    do {
      page = session.request("sequence.inDoubt", asked);
      for (Object one : (List<?>) page.get("numbers")) {
        Map<String, Object> doubt = Fields.of(one);
        // A cluster before level 4 ignores the filter.
        if (!Long.valueOf(table.id).equals(doubt.get("database"))) continue;
        if (isStopped || settle(reservationOf(doubt), null) == Settlement.PENDING) left++;
      }
      asked.put("after", page.get("next"));
    } while (asked.get("after") != null);
    maybePrune((Long) page.get("settledBeforeMs"));
    return left;
  }

  private BoundReservation reservationOf(Map<String, Object> doubt) {
    Map<String, Object> fields = new HashMap<>(Map.of("owner", OWNER));
    for (String name : List.of("name", "scope", "value", "id")) fields.put(name, doubt.get(name));
    return new BoundReservation(session, fields, Fields.of(doubt.get("row")));
  }

  private void maybePrune(Long settledBeforeMs) {
    if (settledBeforeMs == null || System.nanoTime() - pruneAtNs < 0) return;
    pruneAtNs = System.nanoTime() + PRUNE_NS;
    try {
      table.prune(settledBeforeMs - KEPT_MS);
    } catch (SQLException error) {
      fail(error);
    }
  }

  private void run() {
    long roundAtNs = System.nanoTime();
    while (isRunning()) {
      try {
        if (System.nanoTime() - roundAtNs >= 0) {
          try {
            round();
          } finally {
            roundAtNs = System.nanoTime() + ROUND_NS;
          }
        }
        DrawnNumber number = waiting.poll(roundAtNs - System.nanoTime(), TimeUnit.NANOSECONDS);
        if (number != null && isRunning()) number.settle();
      } catch (RuntimeException error) {
        fail(error);
      } catch (InterruptedException error) {
        return;
      }
    }
  }

  private boolean isRunning() {
    return !isStopped && !session.hasEnded();
  }

  private void fail(Exception error) {
    if (isStopped || error instanceof ClosedException) return;
    try {
      onError.accept(error);
    } catch (RuntimeException ignored) {
      // A broken log must not fail a transaction that has committed.
    }
  }
}
