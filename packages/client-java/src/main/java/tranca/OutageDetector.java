package tranca;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Decides for one session of a connector with `failFast` whether the cluster is known to be down. The cluster counts as down
 * once the opening of the session, or a probe (a test read), has had no answer for the connector's time limit `patience`. The
 * time that a call itself waits does not count, because the call may be waiting for a busy lock.
 */
final class OutageDetector {
  /** The interval at which a session with waiting calls checks that the cluster still answers. */
  static final long PROBE_NS = Countdown.READ_NS;
  /**
   * The shortest wait for the answer to a probe, which is a read that tests whether the cluster answers. A failover takes
   * less time, so it does not count as an outage even if the connector's time limit `patience` is short.
   */
  private static final long PROBE_WAIT_MIN_NS = TimeUnit.SECONDS.toNanos(3);

  private final LongSupplier clock;
  private final long patienceNs;
  private final CompletableFuture<?> opened;
  /** The latest wait for the cluster to open the session or to answer a probe (a test read). Null before the first wait. */
  private final AtomicReference<Awaited> latest = new AtomicReference<>();
  private final Set<Waiter> waiters = ConcurrentHashMap.newKeySet();
  /** The time of the next {@link #checkWaiting}. Only the session's thread uses it. */
  private long dueNs;

  /** A call that waits for its answer. */
  private static final class Waiter {
    final Pending pending;
    final long sinceNs;
    /** Completes with the request's answer, or with null if the call must fail because of an outage. */
    final CompletableFuture<Map<String, Object>> outcome;

    Waiter(Pending pending, long sinceNs) {
      this.pending = pending;
      this.sinceNs = sinceNs;
      this.outcome = pending.answer.copy();
    }
  }

  private static final class Awaited {
    final CompletableFuture<?> answer;
    final long sinceNs;
    /** The time until the cluster counts as down if it does not answer. */
    final Countdown untilDown;

    Awaited(CompletableFuture<?> answer, long sinceNs, Countdown untilDown) {
      this.answer = answer;
      this.sinceNs = sinceNs;
      this.untilDown = untilDown;
    }

    /** Returns true if the cluster has answered. A refusal counts too, because it shows that the cluster is up. */
    boolean isAnswered() {
      return answer.isDone() && answer.handle((result, error) -> !(error instanceof SessionLostException)).join();
    }
  }

  /**
   * Creates the outage detector of one session.
   *
   * @param before the detector of the previous session, or null. An outage that it has detected lasts until the new session
   *   opens.
   */
  OutageDetector(LongSupplier clock, long patienceNs, CompletableFuture<?> opened, OutageDetector before) {
    this.clock = clock;
    this.patienceNs = patienceNs;
    this.opened = opened;
    this.dueNs = clock.getAsLong() + PROBE_NS;
    Awaited unanswered = before == null ? null : before.latest.get();
    if (unanswered != null && !unanswered.isAnswered()) latest.set(new Awaited(opened, unanswered.sinceNs, unanswered.untilDown));
  }

  /**
   * Returns true if this request may fail at once while the cluster is down. A request that releases something that the
   * session holds may not: the session may outlive the outage, so the request must still be delivered.
   */
  static boolean mayFailFast(Pending pending) {
    return pending.operation.name.equals("seat.release") || !Undo.ALWAYS_FIT.contains(pending.operation.name);
  }

  /**
   * Returns true if the caller may stop waiting for this request, and fail, when the cluster is found to be down. The request
   * may already have been sent by then.
   */
  static boolean mayLeave(Pending pending) {
    // Never stop waiting for `lock.lease`. The cluster may have granted the lease, and an error would leave the lock held for
    // hours without the caller's knowledge.
    if (pending.answeredAs.name.equals("lock.lease")) return false;
    return mayFailFast(pending) && (pending.isDetached || pending.operation.name.startsWith("seat.") || !Undo.isFinal(pending));
  }

  boolean isDown() {
    Awaited awaited = latest.get();
    return awaited != null && !awaited.isAnswered() && awaited.untilDown.leftNs() == 0;
  }

  /**
   * Returns the time for which a call may wait for the session to open. The first such call starts the countdown after which
   * the cluster counts as down.
   */
  Countdown beginOpeningWait() {
    Countdown whole = new Countdown(clock, patienceNs);
    if (opened.isDone()) return whole;
    latest.compareAndSet(null, new Awaited(opened, clock.getAsLong(), whole));
    Countdown untilDown = latest.get().untilDown;
    return untilDown.leftNs() > patienceNs ? whole : untilDown;
  }

  /**
   * Waits for the answer to a request, and returns null if an outage ends the wait. The calling thread sleeps the whole
   * time, because the session's thread watches the cluster for all waiting calls in {@link #checkWaiting}.
   */
  Map<String, Object> await(Pending pending, Wait wait)
      throws ExecutionException, InterruptedException, TimeoutException {
    Waiter waiter = new Waiter(pending, clock.getAsLong());
    waiters.add(waiter);
    try {
      return wait.on(waiter.outcome);
    } finally {
      waiters.remove(waiter);
    }
  }

  /** Probes the cluster if a call has waited for {@link #PROBE_NS}, and ends the waits if the cluster is down. */
  void checkWaiting(long session, Consumer<Pending> submit) {
    long nowNs = clock.getAsLong();
    if (nowNs < dueNs) return;
    long oldestNs = nowNs;
    for (Waiter waiter : waiters) oldestNs = Math.min(oldestNs, waiter.sinceNs);
    dueNs = oldestNs + PROBE_NS;
    if (nowNs < dueNs) return;
    maybeProbe(session, submit);
    dueNs = clock.getAsLong() + PROBE_NS;
    if (!isDown()) return;
    for (Waiter waiter : waiters) {
      if (mayLeave(waiter.pending)) waiter.outcome.complete(null);
    }
  }

  /** Returns the time at which {@link #checkWaiting} next has work. */
  long dueNs() {
    return dueNs;
  }

  /**
   * Sends a probe in `session`, unless one is in flight or was sent a moment ago. A probe is a read that tests the cluster:
   * only a leader with a majority answers it.
   */
  void maybeProbe(long session, Consumer<Pending> submit) {
    Awaited last = latest.get();
    long nowNs = clock.getAsLong();
    if (last != null && (!last.isAnswered() || nowNs - last.sinceNs < PROBE_NS)) return;
    Pending probe = new Pending("session.get", Map.of("session", session));
    Countdown untilDown = new Countdown(clock, Math.max(patienceNs, PROBE_WAIT_MIN_NS));
    if (latest.compareAndSet(last, new Awaited(probe.answer, nowNs, untilDown))) submit.accept(probe);
  }
}
