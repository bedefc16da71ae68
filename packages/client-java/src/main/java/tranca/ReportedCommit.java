package tranca;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A number whose caller says that COMMIT has succeeded. If its row is missing, a savepoint has undone it or the database has lost
 * it. Only an unchanged epoch proves the first.
 */
final class ReportedCommit {
  private static final long CLOSE_NS = TimeUnit.SECONDS.toNanos(2);
  private static final Set<ReportedCommit> OPEN = ConcurrentHashMap.newKeySet();

  /** The cluster has been told. */
  final CompletableFuture<Void> done = new CompletableFuture<>();
  /** The settler has got the number. */
  final AtomicBoolean isHandedOver = new AtomicBoolean();
  /** A read after the COMMIT has not found the row. */
  volatile boolean isRowMissing;
  /** `verify` has passed, and has not missed the row. */
  private final boolean isVerified;
  private final Settler settler;
  private final BoundReservation number;
  private final Epoch epoch;
  private final AtomicBoolean isDecided = new AtomicBoolean();

  /** @param epoch of the server, at the draw; null: not known */
  ReportedCommit(Settler settler, BoundReservation number, Epoch epoch, boolean isVerified) {
    this.settler = settler;
    this.number = number;
    this.epoch = epoch;
    this.isVerified = isVerified;
    OPEN.add(this);
    done.thenRun(() -> OPEN.remove(this));
  }

  /** @param holder a settler or its session */
  static List<ReportedCommit> openOf(Object holder) {
    return OPEN.stream().filter(one -> one.settler == holder || one.settler.session == holder).collect(Collectors.toList());
  }

  /** Before a settler or its session closes, the table and then the cluster get a moment. */
  static void finish(Object holder) {
    List<ReportedCommit> open = openOf(holder);
    for (ReportedCommit one : open) one.settler.lookNow();
    if (open.isEmpty() || await(open)) return;
    Threads.runListener(() -> open.forEach(ReportedCommit::reportUnproven));
    await(open);
  }

  private static boolean await(List<ReportedCommit> open) {
    try {
      Wait.UNINTERRUPTIBLE.atMost(CLOSE_NS).on(CompletableFuture.allOf(open.stream().map(one -> one.done).toArray(CompletableFuture<?>[]::new)));
      return true;
    } catch (TimeoutException | ExecutionException | InterruptedException error) {
      return false;
    }
  }

  /** Whether the caller's report is enough to confirm the number if the table gives no answer. */
  boolean isCredible() {
    return !isRowMissing && (isVerified || (epoch != null && epoch.isOutermost));
  }

  /**
   * The table has a tombstone in place of the row. True: the caller must return the number.
   *
   * @param hasLostNothing see {@link NumberTable#hasLostNothing}
   */
  boolean decideUndone(Predicate<Epoch> hasLostNothing) {
    return epoch != null && hasLostNothing.test(epoch) && isDecided.compareAndSet(false, true);
  }

  /** Unless the table has decided. Other clients know nothing of the COMMIT, so they would return the number. */
  void reportUnproven() {
    if (number.outcome != null || !isDecided.compareAndSet(false, true)) return;
    if (isVerified || isCredible()) {
      number.outcome = NumberTable.Outcome.USED;
      settler.report(List.of(number));
    } else {
      settler.logging(() -> number.leaveInDoubt("commitUnproven"));
    }
    done.complete(null);
  }
}
